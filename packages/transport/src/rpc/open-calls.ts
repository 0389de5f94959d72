import type { NodeId } from '../transport.ts';
import { CallError } from './failure.ts';

interface OpenCall {
  readonly to: NodeId;
  settle(reply: Uint8Array): void;
  fail(error: unknown): void;
}

/** Pending requests, by sequence number. */
export class OpenCalls {
  private readonly max: number;
  /** The tables that a busy `Map` outgrows would keep finished requests alive until a full garbage collection. */
  private readonly calls: Record<number, OpenCall> = Object.create(null);
  private size = 0;
  /** Requests may share a signal, which then has one listener for all of them. */
  private readonly signals = new Map<AbortSignal, { readonly numbers: Set<number>; readonly onAbort: () => void }>();
  private latest = 0;

  constructor(max: number) {
    this.max = max;
  }

  get count(): number {
    return this.size;
  }

  has(number: number): boolean {
    return this.calls[number] !== undefined;
  }

  /**
   * Registers a request under the next sequence number. It fails when the signal aborts. Throws `too-many` at the
   * limit.
   */
  open(to: NodeId, signal: AbortSignal): { readonly number: number; readonly reply: Promise<Uint8Array> } {
    if (this.size >= this.max) {
      throw new CallError('too-many', `${this.max} requests are already in flight; wait, or raise maxOutstanding`);
    }

    const number = ++this.latest;
    const reply = new Promise<Uint8Array>((resolve, reject) => {
      this.listen(signal, number);

      const end = (): void => {
        delete this.calls[number];
        this.size--;
        this.unlisten(signal, number);
      };

      this.size++;
      this.calls[number] = {
        to,
        settle(bytes) {
          end();
          resolve(bytes);
        },
        fail(error) {
          end();
          reject(error);
        },
      };
    });
    return { number, reply };
  }

  /** Resolves a request. Returns `false` if it is not pending or was sent to a different node. */
  settle(from: NodeId, number: number, reply: Uint8Array): boolean {
    const call = this.calls[number];
    if (call?.to !== from) return false;
    call.settle(reply);
    return true;
  }

  failFrom(from: NodeId, number: number, error: unknown): boolean {
    const call = this.calls[number];
    if (call?.to !== from) return false;
    call.fail(error);
    return true;
  }

  fail(number: number, error: unknown): void {
    this.calls[number]?.fail(error);
  }

  failPeer(to: NodeId, error: unknown): void {
    for (const call of Object.values(this.calls)) if (call.to === to) call.fail(error);
  }

  failAll(error: unknown): void {
    for (const call of Object.values(this.calls)) call.fail(error);
  }

  private listen(signal: AbortSignal, number: number): void {
    let entry = this.signals.get(signal);
    if (entry === undefined) {
      const numbers = new Set<number>();
      const onAbort = (): void => {
        for (const one of [...numbers]) this.fail(one, signal.reason);
      };
      entry = { numbers, onAbort };
      this.signals.set(signal, entry);
      signal.addEventListener('abort', onAbort);
    }
    entry.numbers.add(number);
  }

  private unlisten(signal: AbortSignal, number: number): void {
    const entry = this.signals.get(signal);
    if (entry === undefined) return;
    entry.numbers.delete(number);
    if (entry.numbers.size > 0) return;
    this.signals.delete(signal);
    signal.removeEventListener('abort', entry.onAbort);
  }
}
