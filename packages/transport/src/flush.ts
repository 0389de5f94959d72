import { wrongType } from '@dsys/codec';
import { checkOptionNames } from './options.ts';
import type { Transport } from './transport.ts';

/** Options of `flushAndClose`. */
export interface FlushOptions {
  /** The deadline, for example `AbortSignal.timeout(5000)`. It is required because a peer may never read. */
  readonly signal: AbortSignal;
}

/** A transport that can deliver its queued frames before it closes. All five built-in transports can. */
export interface Flushable {
  /**
   * Waits until the peers have received the queued frames or the signal aborts, and then closes the transport.
   * Meanwhile, `send` returns `closed`.
   *
   * @returns `true` if every frame sent on the current connections has reached the peer's transport. `false` if that is
   * not confirmed, or if frames were dropped for a peer that is still disconnected.
   */
  flushAndClose(options: FlushOptions): Promise<boolean>;
}

/** Implements `flushAndClose`. `flush` stops `send`, and returns whether each queue was delivered. */
export async function closeAfterFlush(
  transport: Pick<Transport, 'close'>,
  options: FlushOptions,
  flush: () => readonly (boolean | Promise<boolean>)[],
): Promise<boolean> {
  checkOptionNames('flushAndClose', options, { signal: true }, { timeoutMs: 'signal' });
  const signal = options?.signal;
  if (typeof signal?.aborted !== 'boolean') throw wrongType('signal', 'an AbortSignal', signal);

  const flushed = Promise.all(flush());
  // Closing drops the queues, which ends the flush.
  const onAbort = (): void => void transport.close();
  if (signal.aborted) onAbort();
  signal.addEventListener('abort', onAbort);

  const results = await flushed;
  signal.removeEventListener('abort', onAbort);
  await transport.close();
  return !results.includes(false);
}
