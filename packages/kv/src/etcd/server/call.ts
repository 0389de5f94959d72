import type { Call } from './handlers.ts';

/** Most calls never need their signal, and an `AbortController` costs more than decoding a put. */
export class LazyCall implements Call {
  readonly timeoutMs: number | undefined;
  readonly metadata: Call['metadata'];
  hasEnded = false;
  private controller: AbortController | null = null;

  constructor(timeoutMs: number | undefined, metadata?: Call['metadata']) {
    this.timeoutMs = timeoutMs;
    this.metadata = metadata;
  }

  get signal(): AbortSignal {
    this.controller ??= new AbortController();
    if (this.hasEnded) this.abort();
    return this.controller.signal;
  }

  abort(): void {
    this.hasEnded = true;
    this.controller?.abort(ENDED);
  }
}

const ENDED = new Error('the request has completed or was cancelled');
