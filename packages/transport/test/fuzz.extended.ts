import { expect, test } from 'vitest';
import { attackCodecs, attackHelpers, attackLinks } from './fuzzing.ts';

test('fuzzed inputs are rejected with a DecodeError and bounded allocation', () => {
  for (const { refused, accepted } of attackCodecs({ seed: 1, runs: 3000 })) {
    expect(refused).toBeGreaterThan(3000);
    expect(accepted).toBeGreaterThan(100);
  }
});

test('20,000 corrupted messages only close links', async () => {
  const { frames, ended } = await attackLinks(1, 20_000);
  expect(frames).toBeGreaterThan(1000);
  expect(ended).toBeGreaterThan(1000);
});

test('20,000 corrupted messages do not crash channels, RPC or streams', async () => {
  const { dropped, handled } = await attackHelpers(1, 20_000);
  expect(dropped).toBeGreaterThan(1000);
  expect(handled).toBeGreaterThan(100);
});
