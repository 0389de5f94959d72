import { expect, test } from 'vitest';
import { exploreAll, phaseKing, run } from '../src/index.ts';

test.each([
  [2, 5, 4],
  [3, 4, 3],
])('with %i rounds per phase, one traitor is tolerated among %i nodes but not among %i', (rounds, n, fewer) => {
  const protocol = phaseKing({ traitors: 1, roundsPerPhase: rounds });
  const enough = exploreAll(protocol, { nodes: n, traitors: 1 });
  expect(enough).toMatchObject({ agreementViolations: 0, validityViolations: 0, example: null });
  expect(enough.executions).toBeGreaterThan(100_000);
  const short = exploreAll(protocol, { nodes: fewer, traitors: 1 });
  expect(short.agreementViolations + short.validityViolations).toBeGreaterThan(0);
  expect(short.example).toMatchObject({ nodes: fewer });
  expect(short.example.agreement && short.example.validity).toBe(false);
});

test('merged states keep their execution counts', () => {
  // Three loyal generals start with one bit each. The traitor sends 0, 1 or nothing to each of them in four rounds, and
  // in a fifth round if it is a king. Two of the four generals are kings.
  const { executions } = exploreAll(phaseKing({ traitors: 1 }), { nodes: 4, traitors: 1 });
  expect(executions).toBe(2 ** 3 * (2 * 27 ** 4 + 2 * 27 ** 5));
});

test('two traitors among nine or seven generals are withstood under random lies', () => {
  for (const [roundsPerPhase, nodes] of [
    [2, 9],
    [3, 7],
  ])
    for (let seed = 1; seed <= 30; seed++) {
      const input = Array.from({ length: nodes }, (_, i) => (seed >> (i % 5)) & 1);
      const traitors = [seed % nodes, (seed + 1 + (seed % 3)) % nodes];
      const { agreement, validity } = run(phaseKing({ traitors: 2, roundsPerPhase }), { nodes, input, traitors, seed });
      expect([seed, agreement, validity]).toEqual([seed, true, true]);
    }
});

test('messages grow with the square of the generals, not exponentially', () => {
  const messages = (nodes) => run(phaseKing({ traitors: 1, roundsPerPhase: 2 }), { nodes, input: 1 }).said.length;
  expect([messages(5), messages(10), messages(20)]).toEqual([5, 10, 20].map((n) => 2 * (n * (n - 1) + (n - 1))));
});
