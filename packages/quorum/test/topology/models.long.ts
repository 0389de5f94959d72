/** Model checks for three and four nodes, with two operators, one lost node and one emptied disk. */
import { describe, expect, test } from 'vitest';
import { checkAgreement } from './agreement-model.ts';
import { admit, after, change, FOUR, firstTopology, THREE, TWO } from './fixtures.ts';
import { checkTransition, distinctKeys, targetsFor } from './transition-model.ts';

function expectNoViolation(title, results) {
  console.log(`${title}: ${results.reduce((sum, { states }) => sum + states, 0)} states`);
  for (const { violation } of results) expect(violation).toBeNull();
}

describe.each([
  { members: THREE, joining: 'n4', n: 2 },
  { members: THREE, joining: 'n4', n: 3 },
  { members: FOUR, joining: 'n5', n: 3 },
])('transition, for $members with N = $n', ({ members, joining, n }) => {
  const targets = targetsFor(members, joining);
  const keys = distinctKeys({ targets, n });
  const title = `transition, ${members.length} nodes, N = ${n}`;

  test('keeps its invariants with a lost node and an emptied disk, for the key that moves most', () => {
    const bounds = { members, targets, n, key: keys[0], requests: 2, losses: 1, wipes: 1 };
    expectNoViolation(title, [checkTransition(bounds)]);
  });

  test('keeps its invariants with a lost node, for every placement of a key', () => {
    const results = keys.map((key) => checkTransition({ members, targets, n, key, requests: 2, losses: 1, wipes: 0 }));
    expectNoViolation(`${title}, ${keys.length} keys`, results);
  });
});

test('transition keeps its invariants if both of two joining nodes can be lost', () => {
  const targets = [[...THREE, 'n4', 'n5'], ['n3', 'n4', 'n5'], THREE];
  const [key] = distinctKeys({ targets, n: 2 });
  const bounds = { members: THREE, targets, n: 2, key, requests: 3, losses: 2, wipes: 0 };
  expectNoViolation('transition, two joining nodes', [checkTransition(bounds)]);
});

const JOINING = after(firstTopology(THREE), change(FOUR), admit('n4', 4));

test.each([
  ['2 nodes, 3 ballots', firstTopology(TWO), ['n1', 'n2', 'n1'], TWO, TWO],
  ['3 nodes, 2 ballots, any fault', firstTopology(THREE), TWO, THREE, THREE],
  ['3 nodes, 3 ballots', firstTopology(THREE), ['n1', 'n2', 'n1'], ['n2'], ['n3']],
  ['3 nodes and a joining one, 2 ballots', JOINING, ['n4', 'n1'], ['n2'], THREE],
  ['4 nodes, 2 ballots, a lost proposer', firstTopology(FOUR), TWO, ['n2'], ['n1', 'n3']],
  ['4 nodes, 2 ballots, a lost acceptor', firstTopology(FOUR), TWO, ['n4'], ['n1', 'n2', 'n3']],
])('the agreement keeps its invariants for %s', (title, base, proposers, lost, wipes) => {
  const result = checkAgreement({ base, proposers, lost, wipes });
  expectNoViolation(`agreement, ${title}`, [result]);
  expect(result.decisions).toContain('forced');
});
