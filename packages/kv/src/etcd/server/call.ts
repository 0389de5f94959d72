import { Cancellation } from '@dsys/core/clients';
import type { Call } from './handlers.js';

/** Most calls never need their signal, and an `AbortController` costs more than decoding a put. */
export class LazyCall extends Cancellation implements Call {
  readonly timeoutMs: number | undefined;
  readonly wantsImplicitLease: boolean;

  constructor(timeoutMs: number | undefined, wantsImplicitLease = false) {
    super();
    this.timeoutMs = timeoutMs;
    this.wantsImplicitLease = wantsImplicitLease;
  }

  get hasEnded(): boolean {
    return this.aborted;
  }
}
