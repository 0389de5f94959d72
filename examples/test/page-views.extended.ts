import { expect, test } from 'vitest';
import { analytics, emptySketches, mergeInto } from '../services/page-views/analytics.ts';
import { PAGES, SUBSCRIBERS, Traffic } from '../services/page-views/traffic.ts';
import { run } from './example.ts';

/** The figures of one process that sees all views. */
function undistributed(): string[] {
  const [traffic, sketches] = [new Traffic(), emptySketches()];
  // A HyperLogLog uses another estimator after a merge, so this process merges too.
  for (const views of [traffic.next(15_000), traffic.next(15_000)]) {
    const half = emptySketches();
    half.views.addMany(views.map(({ page }) => page));
    for (const sketch of [half.visitors, half.seen]) sketch.addMany(views.map(({ visitor }) => visitor));
    mergeInto(sketches, half);
  }
  return traffic
    .compare(analytics.queries.report(sketches, PAGES, SUBSCRIBERS))
    .map(({ label, sketch, estimate, exact }) => `${label}: ${estimate} (${sketch}), exactly ${exact}`);
}

test.each(['raft', 'paxos', 'pbft'])(
  'page-views on %s: after two kills, the estimates equal those of a single process',
  { timeout: 300_000 },
  async (protocol) => {
    const lines = await run('services/page-views/main.ts', '--protocol', protocol);
    expect(lines[0]).toMatch(/^merged 10000 views: \d{4} from c1, \d{4} from c2, \d{4} from c3$/);
    expect(lines[3]).toBe('All views: 30000 (count-min total), exactly 30000');
    expect(lines.slice(3)).toEqual(undistributed());
  },
);
