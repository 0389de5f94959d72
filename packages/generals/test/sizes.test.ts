/** The largest allowed sizes either finish quickly or fail with a specific error. */
import { expect, test } from 'vitest';
import { bounds, exploreAll, oralMessages, phaseKing, run } from '../src/index.ts';

test('too many sets of traitors are rejected before they are enumerated', () => {
  expect(() => exploreAll(phaseKing({ traitors: 1 }), { nodes: 64, traitors: 32 })).toThrow(
    expect.objectContaining({ code: 'too-many-executions' }),
  );
});

test('an oversized OM(m) is rejected with the maximum number of generals', () => {
  expect(() => run(oralMessages({ traitors: 4 }), { nodes: 64, input: 'attack' })).toThrow(
    expect.objectContaining({
      code: 'bad-option',
      message: expect.stringMatching(/^nodes must be an integer 1\.\.16, got 64/),
    }),
  );
});

test('the signature chains of ten traitors are capped', { tags: 'extended' }, () => {
  const { works } = bounds({ model: 'synchronous', fault: 'signed-byzantine', faults: 10 });
  const { agreement, validity, said } = works();
  expect([agreement, validity]).toEqual([true, true]);
  expect(said.length).toBeLessThan(20_000);
});
