import { describe, expect, test } from 'vitest';
import { ringHashOf } from '../../src/configuration/cluster.ts';
import { KNOWN, NEW, REST, STEPS } from '../../src/rebalancing/ring-transition.ts';
import {
  awaitedIn,
  compareEpochs,
  diskOf,
  idsOf,
  isAdmitted,
  isSameMembers,
  isSettled,
} from '../../src/topology/topology.ts';
import { initialTopology, MAX_ADDED_PREFIXES, transition } from '../../src/topology/transition.ts';
import { ADVANCE, admit, advances, after, change, FOUR, firstTopology, membersOf, THREE, TWO } from './fixtures.ts';

const FIRST = firstTopology(THREE);
const REPLACED = ['n2', 'n3', 'n4'];

/** Returns the epoch in which n4 replaces n1, at this step. */
const replacingAt = (step) => after(FIRST, change(REPLACED), admit('n4', 4), ...advances(STEPS.indexOf(step) - KNOWN));

describe('a change', () => {
  test('takes one epoch per step, and ends with the target as its ring', () => {
    let topology = after(FIRST, change(REPLACED));
    const steps = [];
    for (; !isSettled(topology); topology = after(topology, ADVANCE))
      steps.push(`${topology.epoch} ${topology.isCleaning ? 'cleaning' : STEPS[topology.step]}`);
    expect(steps).toEqual(['2 known', '3 both', '4 moving', '5 moved', '6 new', '7 cleaning']);
    expect(topology.now).toEqual({ version: 2, follows: ringHashOf(FIRST.now), members: membersOf(REPLACED) });
    expect(topology).toMatchObject({ epoch: 8, next: null, draining: [], isCleaning: false });
    expect(idsOf(topology.disks)).toEqual(['n2', 'n3']);
  });

  test.each([
    ['a request for the current members', FIRST, change(THREE)],
    ['a repeated request', replacingAt('moving'), change(REPLACED)],
    ['a lost node that is not a member', FIRST, change(THREE, { lost: ['n9'] })],
    ['an advance without a change', FIRST, ADVANCE],
    ['the admission of an admitted disk', FIRST, admit('n1', 1)],
    ['the admission of a node that is not a member', FIRST, admit('n4', 4)],
    ['the admission of a lost node', after(FIRST, change(TWO, { lost: ['n3'] })), admit('n3', 33)],
  ])('needs no epoch for %s', (_, topology, command) => {
    expect(transition(topology, command)).toBe(topology);
  });

  test.each(['known', 'both', 'moving', 'moved'])('refuses another change at the step %s', (step) => {
    expect(transition(replacingAt(step), change(FOUR))).toBe('other-change');
    expect(transition(replacingAt(step), change(FOUR, { lost: ['n9'] }))).toBe('other-change');
  });

  test('queues one more change from the step new on', () => {
    const queued = after(replacingAt('new'), change(FOUR));
    expect(queued).toMatchObject({ step: NEW, next: { members: membersOf(REPLACED) }, target: membersOf(FOUR) });
    expect(transition(queued, change(TWO))).toBe('other-change');
    const between = after(queued, ...advances(2));
    expect(between).toMatchObject({ step: REST, draining: membersOf(['n1']) });
    expect(transition(between, change(TWO))).toBe('other-change');
    expect(after(between, ADVANCE)).toMatchObject({ step: KNOWN, next: { members: membersOf(FOUR) } });
  });

  test('is refused if all requested members are lost', () => {
    expect(transition(after(FIRST, change(TWO, { lost: ['n3'] })), change(['n3'], { replace: true }))).toBe(
      'other-change',
    );
  });

  test('is cancelled or redirected at the step known without a transfer', () => {
    const cancelled = after(replacingAt('known'), change(THREE, { replace: true }));
    expect(cancelled).toEqual({ ...FIRST, epoch: 4 });
    const redirected = after(replacingAt('known'), change(FOUR, { replace: true }));
    expect(redirected).toMatchObject({ step: KNOWN, next: { version: 2, members: membersOf(FOUR) } });
  });

  test.each(['both', 'moving', 'moved'])('is rolled back from the step %s to a ring of the old members', (step) => {
    const rolledBack = after(replacingAt(step), change(THREE, { replace: true }));
    expect(rolledBack).toMatchObject({ step: NEW, next: { version: 2, members: membersOf(THREE) }, draining: [] });
    expect(idsOf(rolledBack.disks)).toEqual(THREE);
  });

  test('keeps a joining node as draining after a rollback if it is still wanted', () => {
    const rolledBack = after(replacingAt('moved'), change(FOUR, { replace: true }));
    expect(rolledBack).toMatchObject({ next: { members: membersOf(THREE) }, draining: membersOf(['n4']) });
    expect(awaitedIn(rolledBack)).toEqual(FOUR);
  });

  test('gives the old members their addresses in a rollback of the first change', () => {
    const members = FOUR.map((id) => ({ id, address: `${id}:1`, url: `http://${id}` }));
    const both = after(FIRST, { ...change([]), members: members.slice(1) }, ADVANCE);
    const { next } = after(both, change(THREE, { replace: true }));
    expect(next.members).toStrictEqual([{ id: 'n1' }, members[1], members[2]]);
  });

  test('keeps the addresses of a later ring in a rollback', () => {
    const at = (port) => THREE.map((id) => ({ id, address: `${id}:${port}` }));
    const second = after(FIRST, { ...change([]), members: at(1) }, ...advances(6));
    const both = after(second, { ...change([]), members: at(2) }, ADVANCE);
    expect(after(both, change(TWO, { replace: true })).next.members).toEqual(at(1));
  });

  test('continues if a leaving node is lost', () => {
    const topology = after(replacingAt('moving'), change(REPLACED, { lost: ['n1'] }));
    expect(topology).toMatchObject({ step: STEPS.indexOf('moving'), lost: ['n1'] });
    expect(awaitedIn(topology)).toEqual(REPLACED);
  });

  test('finishes from the step new if a joining node is lost, and keeps the old replicas until that node is removed', () => {
    const finished = after(replacingAt('new'), change(['n2', 'n3'], { lost: ['n4'] }), ...advances(2));
    expect(finished).toMatchObject({
      now: { members: membersOf(REPLACED) },
      draining: membersOf(['n1']),
      lost: ['n4'],
    });
    expect(after(finished, ...advances(7))).toMatchObject({ step: REST, draining: [], lost: [] });
  });
});

describe('a disk', () => {
  test('of a joining node is filled at once', () => {
    const topology = after(FIRST, change(FOUR), admit('n4', 4));
    expect(diskOf(topology, 'n4')).toEqual({ id: 'n4', diskId: 4, incarnation: 3, since: 3, state: 'filled' });
  });

  test('that replaces another is fenced and refilled, while a change pauses', () => {
    const admitted = after(replacingAt('moving'), admit('n2', 22));
    const epochs = [0, 1, 2, 3].map((count) => after(admitted, ...advances(count)));
    expect(epochs.map((each) => `${diskOf(each, 'n2').state} ${STEPS[each.step]}`)).toEqual([
      'fencing moving',
      'refilling moving',
      'filled moving',
      'filled moved',
    ]);
    expect([isAdmitted(admitted, 'n2', 2), isAdmitted(admitted, 'n2', 22)]).toEqual([false, true]);
  });

  test('gets an incarnation above that of its predecessor, or the configured one if that is higher', () => {
    const configured = after(FIRST, admit('n1', 11, 50));
    expect(diskOf(configured, 'n1').incarnation).toBe(50);
    expect(diskOf(after(configured, admit('n1', 12)), 'n1').incarnation).toBe(51);
  });

  test('is refilled without a joining node that has not started', () => {
    const joining = after(FIRST, change(FOUR));
    expect(awaitedIn(joining)).toEqual(FOUR);
    expect(awaitedIn(after(joining, admit('n1', 11)))).toEqual(THREE);
  });

  test('is not admitted without an ID or an epoch', () => {
    expect([isAdmitted(FIRST, 'n4', undefined), isAdmitted(null, 'n1', 1)]).toEqual([false, false]);
  });
});

describe('a prefix', () => {
  const add = (...range) => ({ type: 'addPrefix', range });
  const reserved = after(FIRST, add('a/', 'set'));

  test('is added after its reservation, unless it is in use', () => {
    expect(after(reserved, ADVANCE)).toMatchObject({ reserved: null, prefixes: [['a/', 'set']] });
    expect(after(reserved, { ...ADVANCE, isPrefixUsed: true })).toMatchObject({ reserved: null, prefixes: [] });
  });

  test.each([
    ['reserved', reserved],
    ['added', after(reserved, ADVANCE)],
  ])('that is %s can be requested again only with the same configuration', (_, topology) => {
    expect(transition(topology, add('a/', 'set'))).toBe(topology);
    expect(transition(topology, add('a/', 'map'))).toBe('other-change');
    expect(transition(topology, add('a/', 'set', 2))).toBe('other-change');
  });

  test('is refused while another one is reserved', () => {
    expect(transition(reserved, add('b/', 'set'))).toBe('other-change');
  });

  test('is refused beyond the maximum number', () => {
    const commands = Array.from({ length: MAX_ADDED_PREFIXES }, (_, i) => [add(`${i}/`, 'set'), ADVANCE]);
    const full = after(FIRST, ...commands.flat());
    expect(full.prefixes).toHaveLength(MAX_ADDED_PREFIXES);
    expect(transition(full, add('a/', 'set'))).toBe('other-change');
  });

  test('does not wait for a joining node that has not started', () => {
    expect(awaitedIn(after(reserved, change(FOUR)))).toEqual(THREE);
  });
});

test('the first topology omits the addresses of the first ring only, and targets the members that are not lost', () => {
  const members = THREE.map((id) => ({ id, address: `${id}:1` }));
  const of = (version) => initialTopology({ version, follows: 0n, members }, { ...FIRST, lost: ['n3'] });
  expect(of(1)).toMatchObject({ target: membersOf(TWO), lost: ['n3'], disks: FIRST.disks.slice(0, 2) });
  expect(of(1).now.members).toEqual(membersOf(THREE));
  expect(of(2).now.members).toEqual(members);
});

test.each([{ id: 'n2' }, { zone: 'b' }, { weight: 2 }, { address: 'b' }, { url: 'b' }])(
  'member lists differ if a member has %j',
  (difference) => {
    const member = { id: 'n1', zone: 'a', address: 'a', url: 'a' };
    expect(isSameMembers([member], [{ ...member, weight: 1 }])).toBe(true);
    expect(isSameMembers([member], [{ ...member, ...difference }])).toBe(false);
  },
);

test('a forced epoch follows every epoch with fewer forced predecessors', () => {
  expect(compareEpochs({ epoch: 2, forced: 1 }, { epoch: 9, forced: 0 })).toBeGreaterThan(0);
  expect(compareEpochs({ epoch: 2, forced: 1 }, { epoch: 3, forced: 1 })).toBeLessThan(0);
});
