import { BloomFilter } from '@dsys/bloom';
import { CountMinSketch, SpaceSaving, WindowedCountMin } from '@dsys/cms';
import { xxh64 } from '@dsys/hash';
import { HyperLogLog } from '@dsys/hll';
import { forEachKey, type Row } from '../row.ts';

function trackedPages(capacity: number): SpaceSaving {
  const pages = SpaceSaving.create({ capacity });
  for (let i = 0; i < capacity; i++) pages.add(`/page/${i}`, 1 + ((i * i) % 97));
  return pages;
}

export const SKETCH_ROWS: readonly Row[] = [
  {
    operation: 'hash: xxh64',
    quantity: 'bytes',
    n: 10_000,
    expected: 'linear',
    setUp(n) {
      const bytes = new Uint8Array(n);
      return { run: () => xxh64(bytes) };
    },
  },
  {
    operation: 'bloom: add and has',
    quantity: 'expected items',
    n: 100_000,
    expected: 'flat',
    setUp(expected) {
      const filter = BloomFilter.forItems({ expected, falsePositiveRate: 0.01 });
      return forEachKey((key) => [filter.add(key), filter.has(key)]);
    },
  },
  {
    operation: 'hll: add',
    quantity: 'distinct keys',
    n: 50_000,
    expected: 'flat',
    setUp(n) {
      const visitors = HyperLogLog.create({ precision: 14 });
      for (let i = 0; i < n; i++) visitors.add(i);
      return forEachKey((key) => visitors.add(key));
    },
  },
  {
    operation: 'cms: add and estimate',
    quantity: 'counters per row',
    n: 2_000,
    expected: 'flat',
    setUp(width) {
      const sketch = CountMinSketch.create({ width, depth: 5 });
      return forEachKey((key) => [sketch.add(key), sketch.estimate(key)]);
    },
  },
  {
    operation: 'cms: add to a window',
    quantity: 'panes',
    n: 60,
    expected: 'flat',
    setUp(panes) {
      const window = WindowedCountMin.create({ width: 272, depth: 5, panes });
      for (let pane = 0; pane < panes; pane++) {
        window.advanceTo(pane);
        window.add('key');
      }
      return forEachKey((key) => window.add(key));
    },
  },
  {
    operation: 'cms: top(10)',
    quantity: 'tracked keys',
    n: 50_000,
    expected: {
      atMost: 0.1,
      times: 'top()',
      setUp(n) {
        const pages = trackedPages(n);
        return { run: () => pages.top() };
      },
    },
    setUp(n) {
      const pages = trackedPages(n);
      return { run: () => pages.top(10) };
    },
  },
];
