/**
 * The error budget of an experiment. Requests are sent in pairs, and only the pairs in which the two instances differ
 * count, as in a sign test. A stall or an outage that affects both therefore spends nothing.
 */
import type { Sample } from './report/summary.ts';

/** The allowance for chance, in standard deviations. */
const DEVIATIONS = 4;

export class Budget {
  /** The numbers of pairs in which the experiment instance did worse, and better, than the control. */
  private worse = 0;
  private better = 0;
  private readonly limit: number;
  private readonly maxSlowdownMs: number;

  constructor(limit: number, maxSlowdownMs: number) {
    this.limit = limit;
    this.maxSlowdownMs = maxSlowdownMs;
  }

  add(control: Sample, experiment: Sample): void {
    if (this.isWorse(experiment, control)) this.worse++;
    if (this.isWorse(control, experiment)) this.better++;
  }

  /**
   * If the fault has no effect, `worse − better` is a random walk of about `2 × better` steps, which would exceed any
   * fixed limit in time. The limit therefore grows with its standard deviation. It is exact if the control never fails.
   */
  get isSpent(): boolean {
    return this.worse - this.better > this.limit + DEVIATIONS * Math.sqrt(2 * this.better);
  }

  status(): string {
    const { worse, better, limit } = this;
    return `${worse} requests did worse than on the control and ${better} did better, with a budget of ${limit}`;
  }

  private isWorse(sample: Sample, other: Sample): boolean {
    if (other.outcome !== 'ok') return false;
    return sample.outcome !== 'ok' || sample.latencyMs - other.latencyMs > this.maxSlowdownMs;
  }
}
