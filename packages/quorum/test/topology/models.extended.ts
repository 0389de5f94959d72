/** Model checks with small bounds, and controls that show that each search finds a removed rule. See `models.long.ts`. */
import { describe, expect, test } from 'vitest';
import { checkCluster, preferenceListOf } from '../../src/configuration/cluster.ts';
import { MOVED, MOVING } from '../../src/rebalancing/ring-transition.ts';
import { mayRelease } from '../../src/rebalancing/transfer-plan.ts';
import { quorumAfter } from '../../src/topology/agreement.ts';
import { transition } from '../../src/topology/transition.ts';
import { checkAgreement } from './agreement-model.ts';
import { firstTopology, membersOf, THREE, TWO } from './fixtures.ts';
import { keysOf } from './store.ts';
import { checkTransition } from './transition-model.ts';

describe('transition', () => {
  const targets = [['n2', 'n3', 'n4'], THREE];
  const [next, now] = targets.map((ids) => checkCluster({ cluster: 'test', nodes: membersOf(ids), n: 2 }));
  const key = keysOf(50).find(
    (each) => preferenceListOf(now, each).includes('n1') && preferenceListOf(next, each).includes('n4'),
  );
  const bounds = { members: THREE, targets, n: 2, key, requests: 2, losses: 1, wipes: 0 };
  const edited = (edit) => ({
    transition(at, command) {
      const after = transition(at, command);
      return after === at || after === 'other-change' ? after : edit(after, at);
    },
  });

  test.each([
    { requests: 2, losses: 1, wipes: 0 },
    { requests: 1, losses: 0, wipes: 1 },
  ])('keeps its invariants with %j', (faults) => {
    expect(checkTransition({ ...bounds, ...faults }).violation).toBeNull();
  });

  test.each([
    [
      'a node deletes its copy although a replica is lost',
      { mayRelease: (s, home, key) => mayRelease({ ...s, rings: { ...s.rings, lost: [] } }, home, key) },
      'a copy is deleted only once all replicas have it',
    ],
    [
      'a change skips the step moving',
      edited((after) => (after.step === MOVING ? { ...after, step: MOVED } : after)),
      'a replica that serves reads has the key',
    ],
    [
      'a change never starts cleaning',
      edited((after) => ({ ...after, isCleaning: false })),
      'the nodes reach the target',
    ],
    [
      'the disks are not sorted',
      edited((after) => ({ ...after, disks: after.disks.toReversed() })),
      'every epoch is well-formed',
    ],
  ])('breaks an invariant if %s', (_, rules, invariant) => {
    expect(checkTransition({ ...bounds, rules }).violation?.invariant).toBe(invariant);
  });
});

describe('the agreement', () => {
  const bounds = { base: firstTopology(THREE), proposers: TWO, lost: ['n2'], wipes: ['n3'] };

  test('keeps its invariants for three nodes', () => {
    const { violation, decisions } = checkAgreement(bounds);
    expect(violation).toBeNull();
    expect([...decisions]).toEqual(expect.arrayContaining(['majority,majority', 'forced,majority']));
  });

  test('keeps its invariants for two nodes that declare each other lost', () => {
    const { violation, decisions } = checkAgreement({ ...bounds, base: firstTopology(TWO), lost: TWO, wipes: ['n2'] });
    expect(violation).toBeNull();
    expect(decisions).toContain('forced,forced');
  });

  test.each([
    ['an emptied disk votes', { isAdmitted: () => true }, 'majorities choose one value'],
    ['a proposer ignores earlier votes', { earlierValueOf: () => null }, 'majorities choose one value'],
    [
      'a minority is a quorum',
      { quorumAfter: (base, gone) => ({ ...quorumAfter(base, gone), size: 1 }) },
      'majorities choose one value',
    ],
    [
      'a forced value is not marked',
      { withValue: (proposal, _, value) => ({ ...proposal, value }) },
      'a forced epoch takes precedence',
    ],
  ])('breaks an invariant if %s', (_, rules, invariant) => {
    expect(checkAgreement({ ...bounds, rules }).violation?.invariant).toBe(invariant);
  });
});
