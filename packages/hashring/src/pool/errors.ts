import { BrandedError, describeCauses } from '@dsys/codec';
import { withoutCredentials } from './passwords.ts';

/** The stable code of a {@link PoolError}. It describes the last attempt, which was sent only if it is `timeout`. */
export type PoolErrorCode =
  /**
   * The call did not end in time. The server may have executed it, or may still do so. Repeat it only if it is
   * idempotent, and raise `timeoutMs` if the server is only slow.
   */
  | 'timeout'
  /**
   * The key's owner is ejected or not ready, and the call could not fail over. Check that server and the error's
   * `cause`. Allow `failover` if another node can serve the key.
   */
  | 'node-down'
  /**
   * The node list is empty or has not arrived, or every node is ejected. Await `pool.ready` before the first call, and
   * check the node source and the servers.
   */
  | 'no-node-up'
  /** The pool is closed. Stop making calls before you close it, or open a new pool. */
  | 'closed';

/**
 * A call timed out, or could not be sent. Errors of your client library are passed on by `run` instead.
 *
 * @example
 * ```ts
 * import { openPool, PoolError } from '@dsys/hashring/pool';
 *
 * const pool = openPool({ nodes: ['cache-1'], open: () => new Map<string, string>() });
 * await pool.close();
 * try {
 *   await pool.run('user:42', (client) => client.get('user:42'));
 * } catch (error) {
 *   if (!(error instanceof PoolError)) throw error;
 *   console.log(error.code); // → closed
 * }
 * ```
 */
export class PoolError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/hashring PoolError';
  override readonly name: string = 'PoolError';
  /** Identifies the kind of error. */
  readonly code: PoolErrorCode;

  constructor(code: PoolErrorCode, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause: withoutCredentials(cause) });
    this.code = code;
  }
}

/** Returns the text of an error, followed by those of its causes. The outer message is often just "fetch failed". */
export function describeError(error: unknown): string {
  return describeCauses(error, (value, isOutermost) => {
    const { message, cause, errors } = Object(value) as Record<string, unknown>;
    const showsName = isOutermost && value instanceof Error;
    return { text: typeof message === 'string' && !showsName ? message : textOf(value), errors, cause };
  });
}

function textOf(value: unknown): string {
  try {
    return String(value);
  } catch {
    return 'a value that cannot be converted to a string';
  }
}
