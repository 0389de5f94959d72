import { assert } from '@dsys/codec';
import type { Ref } from '../../protocol/input.ts';
import type { Answer, Unknown } from '../../protocol/output.ts';
import type { ProtocolTypes } from '../../protocol/protocol-types.ts';
import { RequestTable } from './request-table.ts';

/** The request may have taken effect, or may take effect later. */
export const UNKNOWN: Unknown = { outcome: 'unknown' };

interface Waiter<V extends ProtocolTypes> {
  /** `null` once the caller has aborted. The core must still respond. */
  resolve: ((answer: Answer<V>) => void) | null;
  readonly ref: Ref;
  readonly bytes: number;
  readonly since: number;
  readonly listener: AbortListener | null;
}

/**
 * One listener for consecutive requests with the same signal, such as a client's batch. Adding a listener takes time
 * in proportion to the number that the signal already has.
 */
interface AbortListener {
  readonly signal: AbortSignal;
  readonly onAbort: () => void;
  readonly refs: Ref[];
  /** The number of `refs` that are still pending. */
  pending: number;
}

/** Bounds the memory of a listener whose signal is in use all the time. */
const MAX_REFS_PER_LISTENER = 128;

/** Called with the outcome of each ref, for metrics. */
export type OnAnswered = (outcome: string, durationMs: number) => void;

/** Pending requests, by ref. Each one resolves exactly once, even if the node stops. */
export class Outstanding<V extends ProtocolTypes> {
  private readonly waiters = new RequestTable<Waiter<V>>();
  private readonly now: () => number;
  private readonly onAnswered: OnAnswered;
  private lastRef: Ref = 0;
  private waitingBytes = 0;
  private isEnded = false;
  private lastListener: AbortListener | null = null;
  /**
   * The `resolve` of the latest promise. One shared executor function captures it, which avoids a closure per request.
   */
  private latest: (answer: Answer<V>) => void = () => undefined;
  private readonly keepResolve = (resolve: (answer: Answer<V>) => void): void => {
    this.latest = resolve;
  };

  constructor(now: () => number, onAnswered: OnAnswered) {
    this.now = now;
    this.onAnswered = onAnswered;
  }

  get count(): number {
    return this.waiters.size;
  }

  get bytes(): number {
    return this.waitingBytes;
  }

  /** Allocates a ref and the promise of its response. If `signal` aborts, the promise resolves with `unknown`. */
  open(bytes: number, signal: AbortSignal | undefined): { readonly ref: Ref; readonly answer: Promise<Answer<V>> } {
    const ref = ++this.lastRef;
    const answer = new Promise<Answer<V>>(this.keepResolve);
    const listener = signal === undefined ? null : this.listen(ref, signal);
    this.waiters.add(ref, { ref, resolve: this.latest, bytes, since: this.now(), listener });
    this.waitingBytes += bytes;
    return { ref, answer };
  }

  /** Delivers the core's response. A second response to the same ref is a bug in the core. */
  answer(ref: Ref, answer: Answer<V>): void {
    if (this.isEnded) return;
    const waiter = this.waiters.get(ref);
    assert(waiter !== undefined, 'a core must respond to each ref once, and only to refs that it received');
    this.close(ref, waiter);
    this.settle(waiter, answer);
  }

  /** Returns whether the caller has aborted. If so, the ref is released and its input can be skipped. */
  withdrawn(ref: Ref): boolean {
    const waiter = this.waiters.get(ref);
    if (waiter === undefined || waiter.resolve !== null) return false;
    this.close(ref, waiter);
    return true;
  }

  /** Resolves all pending requests with `unknown`, because the node has stopped. */
  answerAll(): void {
    this.isEnded = true;
    for (const waiter of this.waiters.values()) {
      this.close(waiter.ref, waiter);
      this.settle(waiter, UNKNOWN);
    }
  }

  /** Resolves all pending requests with `unknown`, as if their callers had aborted. */
  giveUpAll(): void {
    for (const { ref } of this.waiters.values()) this.giveUp(ref);
  }

  private listen(ref: Ref, signal: AbortSignal): AbortListener {
    let listener = this.lastListener;
    if (listener?.signal !== signal || listener.refs.length === MAX_REFS_PER_LISTENER) {
      const refs: Ref[] = [];
      const onAbort = (): void => {
        for (const each of refs) this.giveUp(each);
      };
      signal.addEventListener('abort', onAbort, { once: true });
      listener = { signal, onAbort, refs, pending: 0 };
      this.lastListener = listener;
    }

    listener.refs.push(ref);
    listener.pending++;
    return listener;
  }

  private stopListening(listener: AbortListener): void {
    listener.pending--;
    if (listener.pending > 0) return;
    listener.signal.removeEventListener('abort', listener.onAbort);
    if (listener === this.lastListener) this.lastListener = null;
  }

  private giveUp(ref: Ref): void {
    const waiter = this.waiters.get(ref);
    if (waiter !== undefined) this.settle(waiter, UNKNOWN);
  }

  private close(ref: Ref, waiter: Waiter<V>): void {
    this.waiters.delete(ref);
    this.waitingBytes -= waiter.bytes;
    if (waiter.listener !== null) this.stopListening(waiter.listener);
  }

  private settle(waiter: Waiter<V>, answer: Answer<V>): void {
    if (waiter.resolve === null) return;
    this.onAnswered(answer.outcome, this.now() - waiter.since);
    waiter.resolve(answer);
    waiter.resolve = null;
  }
}
