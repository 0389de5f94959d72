import { BloomFilter } from '@dsys/bloom';
import { CountMinSketch } from '@dsys/cms';
import { Ring } from '@dsys/hashring';
import { HyperLogLog } from '@dsys/hll';
import { afterEach, expect, test, vi } from 'vitest';
import { captureConsole } from '../runner/worker/console.ts';

afterEach(() => void vi.unstubAllGlobals());

test('the runner prints a ring and sketches as summaries', () => {
  const printed: string[] = [];
  vi.stubGlobal('console', {});
  captureConsole((text) => printed.push(text.replace(/\s+/g, ' ')));

  console.log(Ring.of(['a', 'b', 'c'], { pointsPerNode: 10 }));
  for (const sketch of [
    BloomFilter.create({ layout: 'classic', bitCount: 1024, hashCount: 7 }),
    CountMinSketch.create({ width: 100, depth: 3 }),
    HyperLogLog.create(),
  ]) {
    sketch.add('ada');
    console.log(sketch);
  }

  expect(printed).toEqual([
    expect.stringMatching(/^Ring \{ nodes: \[ 'a', 'b', 'c' \], pointCount: 30, dialect: '\S+' \}$/),
    "BloomFilter { layout: 'classic', bitCount: 1024, hashCount: 7, estimatedCount: 1 }",
    'CountMinSketch { width: 100, depth: 3, total: 1 }',
    "HyperLogLog { precision: 14, representation: 'exact', estimate: 1 }",
  ]);
});
