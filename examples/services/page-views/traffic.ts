/** Synthetic page views, and their exact counts to compare the estimates with. */
import { nextUint32, seededRandom } from '@dsys/codec/random';
import type { analytics } from './analytics.ts';
import type { PageView } from './collector.ts';

export type Report = ReturnType<typeof analytics.queries.report>;

/** The arguments of the report. Half of the subscribers never visit. */
export const PAGES = ['/post/1', '/post/10', '/post/100'];
export const SUBSCRIBERS = Array.from({ length: 500 }, (_, i) => `visitor-${20 * i}`);
const VISITOR_COUNT = 5_000;
const PAGE_COUNT = 2_000;

export class Traffic {
  private readonly random = seededRandom(1);
  private readonly visitors = new Set<string>();
  private readonly views = new Map<string, number>();
  private total = 0;

  /** Returns further views. A page's popularity is inversely proportional to its number (Zipf's law). */
  next(count: number): PageView[] {
    this.total += count;
    return Array.from({ length: count }, () => {
      const page = `/post/${Math.floor(PAGE_COUNT ** (nextUint32(this.random) / 2 ** 32))}`;
      const visitor = `visitor-${nextUint32(this.random) % VISITOR_COUNT}`;
      this.views.set(page, (this.views.get(page) ?? 0) + 1);
      this.visitors.add(visitor);
      return { page, visitor };
    });
  }

  /** Pairs each figure of a report with its true value. */
  compare({ total, visitors, views, seen }: Report) {
    const subscribers = SUBSCRIBERS.filter((id) => this.visitors.has(id)).length;
    return [
      { label: 'All views', sketch: 'count-min total', estimate: total, exact: this.total },
      ...PAGES.map((page, i) => ({
        label: `Views of ${page}`,
        sketch: 'count-min',
        estimate: views[i] ?? 0,
        exact: this.views.get(page) ?? 0,
      })),
      { label: 'Distinct visitors', sketch: 'HyperLogLog', estimate: visitors, exact: this.visitors.size },
      { label: 'Subscribers seen', sketch: 'Bloom filter', estimate: seen, exact: subscribers },
    ];
  }
}
