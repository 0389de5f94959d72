import { expect, test } from 'vitest';
import { overlappingRoundAt } from '../../src/index.ts';

const roundsAt = (...times: number[]) => times.map((since) => ({ since }));
const NEVER = Number.POSITIVE_INFINITY;

test('a round may start readOverlapMs after the latest one, but never without the option or a known round', () => {
  expect(overlappingRoundAt(roundsAt(100, 110), 4)).toBe(114);
  expect(overlappingRoundAt(roundsAt(100, 110), null)).toBe(NEVER);
  expect(overlappingRoundAt([], 4)).toBe(NEVER);
});

test('rounds are spread over a long round trip', () => {
  expect(overlappingRoundAt(roundsAt(100, 400), 4)).toBe(425);
});

test('without acknowledgements, reads start 16 rounds', () => {
  const rounds = roundsAt(0);
  while (rounds.length < 100 && overlappingRoundAt(rounds, 4) < NEVER) {
    rounds.push({ since: overlappingRoundAt(rounds, 4) });
  }
  expect(rounds).toHaveLength(16);
});
