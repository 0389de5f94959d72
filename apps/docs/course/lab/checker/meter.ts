import type { Progress } from '../model.ts';

/** Counts the work of a check. All budgets are counts and not times, so a verdict depends on the code alone. */
export class Meter {
  /** The cost so far, in ordinary calls of the reader's code. */
  spent = 0;
  phase: Progress['phase'] = 'searching';
  private readonly onSpend: () => void;
  private limit: { readonly end: number; readonly controller: AbortController } | null = null;

  constructor(onSpend: () => void) {
    this.onSpend = onSpend;
  }

  spend(cost: number): void {
    this.spent += cost;
    if (this.limit !== null && this.spent > this.limit.end) this.limit.controller.abort();
    this.onSpend();
  }

  /** Returns a signal that aborts once this much more has been spent. It replaces the previous signal. */
  signalAfter(cost: number): AbortSignal {
    this.limit = { end: this.spent + cost, controller: new AbortController() };
    return this.limit.controller.signal;
  }
}
