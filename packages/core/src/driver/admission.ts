import { wrongType } from '@dsys/codec';
import type { CheckedLimits } from './limits.js';
import type { Outstanding } from './outstanding.js';

/**
 * The node is at its limits: too many requests wait, or the state machine is too far behind. Nothing was proposed. Try
 * again later, or wait for `waitForCapacity()`.
 */
export interface Busy {
  readonly outcome: 'busy';
}

/** The only value of `Busy`. */
export const BUSY: Busy = { outcome: 'busy' };

/** How something is asked. */
export interface CallOptions {
  /** An abort answers `unknown`: the request may take effect all the same. */
  readonly signal?: AbortSignal;
}

/** How an input of the protocol is asked. */
export interface InputOptions extends CallOptions {
  /** The size of what it holds in memory until it is answered: it counts towards `limits.outstandingBytes`. Default 0. */
  readonly bytes?: number;
}

/** Refuses a value that is no signal: an `AbortController` in its place is an easy slip. */
export function checkSignal(signal: AbortSignal | undefined): void {
  if (signal !== undefined && typeof signal?.addEventListener !== 'function')
    throw wrongType('signal', 'an AbortSignal', signal);
}

/** An input for the core, checked: the core would throw at another value, and the node would end. */
export function checkedInput<I extends { readonly type: string }>(argument: string, input: I): I {
  if (input?.type === undefined) throw wrongType(argument, 'an input with a type', input);
  return input;
}

/** How far a state machine is behind. */
export interface Lag {
  readonly entries: number;
  readonly bytes: number;
}

/**
 * Decides whether a request is let in. A node bounds its memory by refusing, at the door, requests that it can't serve
 * soon.
 */
export class Admission {
  /** The state machine's lag at the end of the last turn. */
  lag: Lag = { entries: 0, bytes: 0 };
  private readonly outstanding: Pick<Outstanding<never>, 'count' | 'bytes'>;
  private readonly limits: CheckedLimits;
  private waiters: { readonly resolve: () => void; readonly isFree: () => boolean }[] = [];

  constructor(outstanding: Pick<Outstanding<never>, 'count' | 'bytes'>, limits: CheckedLimits) {
    this.outstanding = outstanding;
    this.limits = limits;
  }

  /** As many requests wait for an answer as the limits allow. */
  get isOverloaded(): boolean {
    const { count, bytes } = this.outstanding;
    return count >= this.limits.outstanding || bytes >= this.limits.outstandingBytes;
  }

  /** The state machine is further behind than it may be. */
  get isLagging(): boolean {
    return this.lag.entries > this.limits.lagEntries || this.lag.bytes > this.limits.lagBytes;
  }

  /** Resolves once half of each limit is free, and `isFree` says the same of the protocol's own limits. */
  waitForCapacity(isFree: () => boolean): Promise<void> {
    if (this.hasRoom && isFree()) return Promise.resolve();
    return new Promise((resolve) => this.waiters.push({ resolve, isFree }));
  }

  /** A turn has ended. */
  afterTurn(lag: Lag): void {
    this.lag = lag;
    if (this.waiters.length > 0 && this.hasRoom) this.wake(({ isFree }) => isFree());
  }

  /** The node has ended: all calls of `waitForCapacity` resolve. */
  wakeAll(): void {
    this.wake(() => true);
  }

  private wake(which: (waiter: Admission['waiters'][number]) => boolean): void {
    this.waiters = this.waiters.filter((waiter) => {
      if (!which(waiter)) return true;
      waiter.resolve();
      return false;
    });
  }

  private get hasRoom(): boolean {
    const { count, bytes } = this.outstanding;
    const { limits, lag } = this;
    return (
      count * 2 <= limits.outstanding &&
      bytes * 2 <= limits.outstandingBytes &&
      lag.entries * 2 <= limits.lagEntries &&
      lag.bytes * 2 <= limits.lagBytes
    );
  }
}
