/** A service with all three sketches in its state. */
import { BloomFilter } from '@dsys/bloom';
import { CountMinSketch } from '@dsys/cms';
import { HyperLogLog } from '@dsys/hll';
import { defineService } from '@dsys/raft/service';

export const pageViews = defineService({
  types: { bloom: BloomFilter, cms: CountMinSketch, hll: { class: HyperLogLog, maxArgumentBytes: 2_048 } },
  state: {
    seen: BloomFilter.forItems({ expected: 2_000, falsePositiveRate: 0.01 }),
    hits: CountMinSketch.create({ width: 256, depth: 4 }),
    visitors: new Map<string, HyperLogLog>(),
  },
  commands: {
    view({ seen, hits, visitors }, page: string, user: string) {
      seen.add(user);
      hits.add(page);
      if (!visitors.has(page)) visitors.set(page, HyperLogLog.create({ precision: 10 }));
      visitors.get(page)!.add(user);
    },
    merge({ visitors }, page: string, more: HyperLogLog) {
      visitors.get(page)?.merge(more);
      return visitors.get(page);
    },
  },
  queries: {
    all: (state) => state,
    visitors: ({ visitors }, page: string) => visitors.get(page),
    precisionOf: (_, sketch: HyperLogLog) => sketch.precision,
    estimate: ({ visitors }, page: string) => visitors.get(page)?.estimate() ?? 0,
  },
});

export function visitorsOf(...users: string[]): HyperLogLog {
  const sketch = HyperLogLog.create({ precision: 10 });
  sketch.addMany(users);
  return sketch;
}

export const bytesOf = ({ seen, hits, visitors }: typeof pageViews.state): string[] =>
  [seen, hits, ...visitors.values()].map((sketch) => Buffer.from(sketch.toBytes()).toString('base64'));
