import type { Attributes } from '../../driver/telemetry/metrics.ts';
import type { Sample } from './prometheus-text.ts';

/** The distribution of one series of a histogram. */
export class Buckets {
  private readonly bounds: readonly number[];
  private readonly labels: Attributes;
  /** One count per bound, and one for larger values. */
  private readonly counts: Float64Array;
  private sum = 0;

  constructor(bounds: readonly number[], labels: Attributes) {
    this.bounds = bounds;
    this.labels = labels;
    this.counts = new Float64Array(bounds.length + 1);
  }

  record(value: number): void {
    const { bounds } = this;
    let i = 0;
    while (i < bounds.length && value > bounds[i]!) i++;
    this.counts[i]!++;
    this.sum += value;
  }

  /** Returns cumulative buckets, the sum and the count. */
  samples(): Sample[] {
    const { labels } = this;
    let total = 0;
    const buckets = Array.from(this.counts, (count, i) => {
      total += count;
      return { suffix: '_bucket', labels: { ...labels, le: String(this.bounds[i] ?? '+Inf') }, value: total };
    });
    return [...buckets, { suffix: '_sum', labels, value: this.sum }, { suffix: '_count', labels, value: total }];
  }
}
