import { Cancellation } from '@dsys/core/clients';
import type { Call } from './handlers.js';

/** Most calls never need their signal, and an `AbortController` costs more than decoding a put. */
export class LazyCall extends Cancellation implements Call {
  readonly timeoutMs: number | undefined;
  readonly metadata: Call['metadata'];

  constructor(timeoutMs: number | undefined, metadata?: Call['metadata']) {
    super();
    this.timeoutMs = timeoutMs;
    this.metadata = metadata;
  }

  get hasEnded(): boolean {
    return this.aborted;
  }
}
