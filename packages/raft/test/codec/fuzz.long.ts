import { expect, test } from 'vitest';
import { fuzz } from './fuzz.ts';

const scale = Number(process.env['DSYS_SCALE'] ?? 1);

test('a million inputs, times DSYS_SCALE, each throw DecodeError or are canonical encodings', () => {
  for (let seed = 1; seed <= Math.ceil(10 * scale); seed++) expect(fuzz(100_000, seed).taken).toBeGreaterThan(1000);
}, 1_800_000);
