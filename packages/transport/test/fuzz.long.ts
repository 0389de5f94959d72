import { expect, test } from 'vitest';
import { attackCodecs, attackHelpers, attackLinks } from './fuzzing.ts';

const scale = Number(process.env['DSYS_SCALE'] ?? 1);

for (let seed = 1; seed <= Math.ceil(scale); seed++) {
  test(`a million fuzzed inputs cause no crash, hang or excessive allocation (seed ${seed})`, () => {
    for (const { refused } of attackCodecs({ seed, runs: 170_000 })) expect(refused).toBeGreaterThan(170_000);
  });

  test(`a million corrupted messages only close links (seed ${seed})`, async () => {
    const { frames, ended } = await attackLinks(seed, 1_000_000);
    expect(frames).toBeGreaterThan(50_000);
    expect(ended).toBeGreaterThan(50_000);
  });

  test(`a million corrupted messages do not crash channels, RPC or streams (seed ${seed})`, async () => {
    const { dropped, handled } = await attackHelpers(seed, 1_000_000);
    expect(dropped).toBeGreaterThan(50_000);
    expect(handled).toBeGreaterThan(5000);
  });
}
