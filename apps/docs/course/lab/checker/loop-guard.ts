import { ViolationError } from './properties.ts';

const MAX_ITERATIONS = 100_000;

/** Stops an endless loop within one call of the reader's code. */
export class LoopGuard {
  iterations = 0;
  /** The iterations by line, counted only in the second half of the allowance. */
  private readonly byLine = new Map<number, number>();

  reset(): void {
    this.iterations = 0;
    if (this.byLine.size > 0) this.byLine.clear();
  }

  count(line: number): void {
    if (++this.iterations < MAX_ITERATIONS / 2) return;
    this.byLine.set(line, (this.byLine.get(line) ?? 0) + 1);
    if (this.iterations < MAX_ITERATIONS) return;

    // The loops around the endless one no longer iterate, and those within it iterate more often.
    const [endless] = [...this.byLine].sort((a, b) => a[1] - b[1])[0]!;
    const text = `A loop is still running after ${MAX_ITERATIONS.toLocaleString('en')} iterations.`;
    throw new ViolationError('Termination', text, endless);
  }
}
