import { BrandedError } from '@dsys/codec';

/** The stable code of a {@link PoolError}. It describes the last attempt, which was sent only if it is `timeout`. */
export type PoolErrorCode =
  /** The call did not end in time. The server may have executed it, or may still do so. */
  | 'timeout'
  /** The key's owner is ejected or not ready, and the call could not fail over. */
  | 'node-down'
  /** The node list is empty or has not arrived, or every node is ejected. */
  | 'no-node-up'
  /** The pool is closed. */
  | 'closed';

/**
 * A call timed out, or could not be sent. Errors of your client library are passed on unchanged instead.
 *
 * @example
 * ```ts
 * import { PoolError } from '@dsys/hashring/pool';
 *
 * const httpStatusOf = (error: unknown) => (error instanceof PoolError && error.code === 'timeout' ? 504 : 502);
 * ```
 */
export class PoolError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/hashring PoolError';
  override readonly name: string = 'PoolError';
  /** Identifies the kind of error. */
  readonly code: PoolErrorCode;

  constructor(code: PoolErrorCode, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
  }
}

/** Node.js system errors, and those in `lib/core/errors.js` of undici 7, which also implements `fetch`. */
const CODES =
  /^(ECONN(REFUSED|RESET|ABORTED)|E(HOST|NET)(UNREACH|DOWN)|EPIPE|ETIMEDOUT|ENOTFOUND|EAI_AGAIN|UND_ERR_(SOCKET|\w+_TIMEOUT))$/;
/** These clients' errors have no code. */
const MESSAGE_PREFIXES = [
  // ioredis 5: `Redis.js`, `Command.js` and `errors/MaxRetriesPerRequestError.js`.
  'Connection is closed',
  "Stream isn't writeable",
  'Reached the max retries per request limit',
  'Command timed out',
  'Socket timeout',
  // node-redis 6: `lib/errors.js`.
  'Socket closed unexpectedly',
  'Connection timeout',
  'The client is offline',
  'The client is closed',
  // memjs 1: `lib/memjs/server.js`.
  'socket timed out',
];
const MAX_CAUSES = 4;

/**
 * Returns whether an error, or its `cause`, is a connection error or socket timeout of Node.js, `fetch`, undici,
 * ioredis, node-redis or memjs. This is the default of {@link PoolOptions.isFailure}.
 *
 * @example
 * ```ts
 * import { isConnectionError } from '@dsys/hashring/pool';
 *
 * const isFailure = (error: unknown) => isConnectionError(error) || String(error).includes('LOADING');
 * ```
 */
export function isConnectionError(error: unknown): boolean {
  let current = error;
  for (let depth = 0; depth <= MAX_CAUSES && typeof current === 'object' && current !== null; depth++) {
    // A call that uses a second pool must not eject its own node for that pool's failure.
    if (current instanceof PoolError) return false;
    const { code, message, cause } = current as Record<string, unknown>;
    if (typeof code === 'string' && CODES.test(code)) return true;
    if (typeof message === 'string' && MESSAGE_PREFIXES.some((prefix) => message.startsWith(prefix))) return true;
    current = cause;
  }
  return false;
}

/** Returns whether an error is a timeout of the pool, or the reason of `AbortSignal.timeout`. */
export function isTimeout(error: unknown): boolean {
  if (error instanceof PoolError) return error.code === 'timeout';
  return (error as Error | undefined)?.name === 'TimeoutError';
}

/** Returns the text of an error, for a status or a message. */
export function describeError(error: unknown): string {
  return String(error);
}
