import { BrandedError } from '@dsys/codec';

/**
 * The cause of a {@link ChaosError}.
 *
 * @category Errors
 */
export type ChaosErrorCode =
  /** A node exited or timed out before it was ready. Read its log, and check its command and its readiness check. */
  | 'not-ready'
  /**
   * Traffic between two nodes would escape a network fault. Make each node connect to its peers at the proxy addresses
   * that it is given.
   */
  | 'proxy-bypassed'
  /**
   * The operating system or an external node does not support the fault. Leave that fault out, or provide what the
   * message names.
   */
  | 'unsupported'
  /** The system held data before the workload wrote any. Use a new cluster or other keys. */
  | 'not-empty'
  /** A condition did not hold in time. Check the nodes' logs, and raise the timeout if the system is only slow. */
  | 'timeout'
  /** The cluster was closed before the call ended. Await all calls before `close()`, or start a new cluster. */
  | 'closed';

/**
 * The test could not be carried out. An anomaly in the system under test is a verdict, not an error.
 *
 * @example
 * ```ts
 * import { ChaosError, cluster } from '@dsys/chaos';
 *
 * await cluster({ nodes: { db: { command: () => ['false'] } } }).catch((error) => {
 *   if (error instanceof ChaosError) console.log(error.code); // → not-ready
 * });
 * ```
 * @category Errors
 */
export class ChaosError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/chaos ChaosError';
  override readonly name: string = 'ChaosError';
  readonly code: ChaosErrorCode;

  constructor(code: ChaosErrorCode, message: string) {
    super(printable(message));
    this.code = code;
  }
}

/** Replaces control characters, so that a node's log cannot send commands to a terminal. */
export const printable = (text: string): string => text.replace(/\r\n/g, '\n').replace(/[^\P{Cc}\n\t]/gu, '\uFFFD');

/** Returns the message of anything that was thrown, with its cause, where `fetch` puts the details. */
export function messageOf(error: unknown): string {
  const { message = error, cause } = Object(error) as { message?: unknown; cause?: { message?: string } };
  return (cause?.message ? `${String(message)}: ${cause.message}` : String(message)).slice(0, 500);
}

/** Returns the message of an error, with the first place in its stack that is not in a library. */
export function messageWithPlace(error: Error): string {
  const frames = error.stack?.match(/(?<=^\s+)at .*:\d+.*/gm) ?? [];
  const place = frames.find((frame) => !/node_modules|\bnode:/.test(frame));
  return place === undefined ? messageOf(error) : `${messageOf(error)} (${place})`;
}

/** Formats the end of a node's log for an error message. */
export function logExcerpt(log: string): string {
  return log === '' ? 'Its log is empty.' : `Its log ends with:\n${log.slice(-2000).trimEnd()}`;
}
