import { expect, test } from 'vitest';
import { checkCodec } from '../src/testing/index.ts';
import { messages, stored } from './good-codecs.ts';

const scale = Number(process.env['DSYS_SCALE'] ?? 1);

for (let seed = 1; seed <= Math.ceil(scale); seed++) {
  test(`a million fuzzed inputs cause no crash, hang or excessive allocation (seed ${seed})`, () => {
    const tally = checkCodec(messages, { seed, runs: 500_000, sampleCount: 200 });
    expect(tally.refused).toBeGreaterThan(500_000);
    expect(tally.accepted).toBeGreaterThan(50_000);
  });

  test(`fuzzed payloads with a valid checksum cause none either (seed ${seed})`, () => {
    const tally = checkCodec(stored, { seed, runs: 100_000 });
    expect(tally.refused).toBeGreaterThan(200_000);
  });
}
