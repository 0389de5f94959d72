/** The placements, members and transfer targets that follow from an epoch. */
import { expect, test } from 'vitest';
import { checkCluster, isSameLayout, withPrefixes } from '../../src/configuration/cluster.ts';
import { ruleOf } from '../../src/configuration/prefix-config.ts';
import { nodesOf } from '../../src/rebalancing/ring-transition.ts';
import { hasWork, targetsOf } from '../../src/rebalancing/transfer-plan.ts';
import { usePlacement } from '../../src/storage/store.ts';
import { ringsOf } from '../../src/topology/adoption.ts';
import { isPolling, peersOf } from '../../src/topology/barrier.ts';
import { isSettled } from '../../src/topology/topology.ts';
import { admit, advances, after, change, FOUR, firstTopology, membersOf, THREE, TWO } from './fixtures.ts';

const initialPlacement = checkCluster({ cluster: 'test', nodes: membersOf(THREE) });
const FIRST = firstTopology(THREE);

/** Returns the parts of a node's state that derive from its epoch. The disk of `nX` has the ID X. */
function nodeIn(topology, id = 'n1', { hasLeft = false, known } = {}) {
  const stored = { diskId: Number(id.slice(1)), topology, hasLeft };
  const rings = ringsOf(id, initialPlacement, stored, known);
  return { id, initialPlacement, durableMembership: stored, rings, placement: rings.now };
}

test('an added prefix applies to the placement, which is otherwise reused', () => {
  expect(withPrefixes(initialPlacement, [])).toBe(initialPlacement);
  expect(ruleOf(withPrefixes(initialPlacement, [['a/', 'set']]), 'a/1')).toBe('set');
  const known = nodeIn(FIRST).rings;
  expect(nodeIn({ ...FIRST, epoch: 2 }, 'n1', { known }).rings.now).toBe(known.now);
  expect(ruleOf(nodeIn({ ...FIRST, prefixes: [['a/', 'set']] }, 'n1', { known }).placement, 'a/1')).toBe('set');
});

test.each([
  [[{ id: 'n1', address: 'a', weight: 1 }], true],
  [[{ id: 'n2' }], false],
  [[{ id: 'n1', zone: 'a' }], false],
  [[{ id: 'n1', weight: 2 }], false],
  [membersOf(TWO), false],
])(
  'whether %j has the layout of n1 alone is %s, and only another layout empties the Merkle tree',
  (members, isSame) => {
    const tree = {};
    const state = {
      placement: { members: membersOf(['n1']) },
      merkleTree: tree,
      tables: new Map(),
    };
    expect(isSameLayout(state.placement, { members })).toBe(isSame);
    usePlacement(state, { members }, 0);
    expect(state.merkleTree === tree).toBe(isSame);
  },
);

test('the nodes of an epoch include the joining and the draining ones', () => {
  expect(nodesOf(nodeIn(FIRST).rings)).toEqual(THREE);
  expect(nodesOf(nodeIn(after(FIRST, change(FOUR))).rings)).toEqual(FOUR);
  expect(nodesOf(nodeIn({ ...FIRST, draining: membersOf(['n4']) }).rings)).toEqual(FOUR);
});

test('only a node that is not admitted contacts configured members that have left', () => {
  const shrunk = after(FIRST, change(TWO), ...advances(6));
  expect(['n1', 'n4'].map((id) => peersOf(nodeIn(shrunk, id)))).toEqual([['n2'], THREE]);
});

test('a node polls during a change if it is a member or about to be admitted, and not once it has left', () => {
  const joining = after(FIRST, change(FOUR));
  const nodes = [
    nodeIn(joining),
    nodeIn(joining, 'n4'),
    nodeIn(joining, 'n5'),
    nodeIn(joining, 'n1', { hasLeft: true }),
  ];
  expect([...nodes, nodeIn(FIRST)].map(isPolling)).toEqual([true, true, false, false, false]);
});

test('during a refill, a key is offered only to the refilling disk', () => {
  const fencing = after(FIRST, admit('n3', 33));
  expect([fencing, after(fencing, ...advances(1))].map((each) => targetsOf(nodeIn(each), 'n1', 'key'))).toEqual([
    [],
    ['n3'],
  ]);
});

test('a change has work only at the step moving and while cleaning, and a rollback is not settled', () => {
  const epochs = [0, 1, 2, 3, 4, 5, 6].map((count) => after(FIRST, change(TWO), ...advances(count)));
  expect(epochs.map(hasWork)).toEqual([false, false, true, false, false, true, false]);
  expect(isSettled(after(epochs[2], change(THREE, { replace: true })))).toBe(false);
});
