import { test } from 'vitest';
import { range, trySeeds } from './seeds.ts';

const scale = Number(process.env['DSYS_SCALE'] ?? 1);

// Different seeds from the short run, in ten batches so that progress is visible.
test.each(Array.from({ length: 10 }, (_, lot) => lot))('two thousand more seeds: batch %i', (lot) => {
  trySeeds(range(1_001 + lot * 200 * scale, 200 * scale));
});
