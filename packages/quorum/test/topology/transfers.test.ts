/** The transfers of one epoch: their targets, window, retries and scans. */
import { expect, test } from 'vitest';
import { preferenceListOf, ringAfter } from '../../src/configuration/cluster.ts';
import { readDisk } from '../../src/index.ts';
import { transferDeadline } from '../../src/rebalancing/rebalance.ts';
import { nodesOf } from '../../src/rebalancing/ring-transition.ts';
import { mayRelease, targetsOf } from '../../src/rebalancing/transfer-plan.ts';
import { SHARDS } from '../../src/storage/shards.ts';
import { usePlacement } from '../../src/storage/store.ts';
import { REPLACED, replacingAt } from './faults.ts';
import { FOUR, THREE, TWO } from './fixtures.ts';
import { keysOf, Store } from './store.ts';

/** Returns a store of two in which n2 is leaving, and the offers that n2 sends at the step moving. */
function offering(keys, value = '') {
  const store = new Store(['n2'], { n: 1, prefixes: { '': 'newest' } });
  for (const key of keys) store.put('n2', key, value);
  store.settle();
  store.wipe('n1');
  store.change('n2', ['n1']);
  store.isCut = ({ message }) => message.type === 'offer';
  store.reach('n2', 'moving');
  const offers = store.take({ type: 'offer' });
  store.settle();
  store.isCut = null;
  return { store, offers };
}

test.each([
  ['512 small records', 600, '', 512],
  ['64 KiB of large records at first', 40, 'x'.repeat(16 << 10), 4],
])('at most %s are in flight, and an offer has at most 64 keys', (_, count, value, inFlight) => {
  const { store, offers } = offering(keysOf(count), value);
  expect(offers.map(({ message }) => message.keys.length).sort((a, b) => b - a)[0]).toBe(Math.min(count, 64));
  expect(offers).toHaveLength(Math.ceil(count / 64));
  store.wake('n2', 2_000);
  store.deliver({ type: 'offer' });
  store.deliver({ type: 'lacks' });
  expect(store.waiting({ type: 'move' })).toHaveLength(inFlight);
});

test('the window grows while large records are acknowledged in time, and shrinks when they expire', () => {
  const { store } = offering(keysOf(150), 'x'.repeat(64 << 10));
  store.wake('n2', 2_000);
  store.deliver({ type: 'offer' });
  const inFlight = [];
  for (let round = 0; round < 9; round++) {
    store.deliver({ type: 'move' });
    store.flush('n1');
    store.deliver({ type: 'lacks' });
    inFlight.push(store.waiting({ type: 'move' }).length);
  }
  expect(inFlight).toEqual([1, 2, 3, 4, 6, 9, 14, 21, 31]);
  store.take({ type: 'move' });
  store.wake('n2', 10_000);
  expect(store.waiting({ type: 'move' })).toHaveLength(16);
});

test('a lost offer is repeated after one timeout, and not for a repeated report', () => {
  const { store } = offering(['key']);
  store.pass(1_999);
  expect(store.keysOn('n1')).toEqual([]);
  store.pass(1);
  expect(store.keysOn('n1')).toEqual(['key']);
});

test('an offer is repeated at once when its receiver reaches the epoch, and only to that receiver', () => {
  const { store } = replacingAt('both');
  store.isCut = ({ to, message }) =>
    message.type === 'offer' || (to === 'n4' && message.type === 'decided' && message.topology.step > 2);
  store.settle();
  expect(FOUR.map(store.stepOf)).toEqual(['moving', 'moving', 'moving', 'both']);
  store.isCut = null;
  store.inject({ from: 'n1', to: 'n4', message: { type: 'decided', topology: store.topology('n1') } });
  store.flush('n4');
  store.deliver({ from: 'n4' });
  expect(new Set(store.waiting({ type: 'offer' }).map(({ to }) => to))).toEqual(new Set(['n4']));
});

test('at the step moving, a node offers the keys whose replicas change, its hints and its surplus keys', () => {
  const { store } = replacingAt('moving');
  const state = store.state('n1');
  const keyOn = (now, next) =>
    keysOf(200).find(
      (key) =>
        `${[state.rings.now, state.rings.next].map((ring) => preferenceListOf(ring, key).toSorted())}` ===
        `${[now, next]}`,
    );
  const targets = (home, key) => targetsOf(state, home, key).toSorted();
  expect(targets('n1', keyOn(TWO, TWO))).toEqual([]);
  expect(targets('n1', keyOn(['n1', 'n3'], ['n1', 'n4']))).toEqual(['n4']);
  expect(targets('n2', keyOn(TWO, TWO))).toEqual(TWO);
  expect(mayRelease(state, 'n2', keyOn(TWO, TWO))).toBe(false);
  expect(targetsOf({ ...state, id: 'n3' }, 'n3', keyOn(TWO, TWO)).toSorted()).toEqual(TWO);
});

test('a key that gains a replica without losing one is offered', () => {
  const store = new Store(TWO);
  store.wipe('n3');
  store.change('n1', THREE);
  store.reach('n1', 'moving');
  expect(targetsOf(store.state('n1'), 'n1', 'key').toSorted()).toEqual(['n2', 'n3']);
});

test('a refill during a change leaves the copies for the next ring in place', () => {
  const { store } = replacingAt('moved');
  const received = store.keysOn('n4');
  store.wipe('n2');
  store.until(() => store.diskState('n4', 'n2') === 'refilling');
  expect(received.filter((key) => mayRelease(store.state('n4'), 'n4', key))).toEqual([]);
});

test('an epoch without transfers starts no scan', () => {
  const { store } = replacingAt('known');
  store.restart('n1');
  expect(store.state('n1').rebalance).toBeNull();
});

test.each([
  ['an offer scan', {}, null, 5],
  ['an offer scan on a full disk', {}, 100, 5],
  ['a release scan', { phase: 'release' }, null, 5],
  ['a release scan on a full disk', { phase: 'release' }, 100, 9],
  ['a finished scan', { shard: SHARDS }, null, 9],
  ['a scan with a full queue', { tasks: Array(64) }, null, 9],
  ['a scan without sent tasks', { sent: new Map() }, null, 5],
])('the deadline of %s is that of the scan only if it can continue', (_, fields, writeRetryAt, deadline) => {
  const moving = { phase: 'offer', shard: 0, scanAt: 5, tasks: [], sent: new Map([[1, { at: 9 }]]), ...fields };
  expect(transferDeadline({ rebalance: moving, writeRetryAt: writeRetryAt })).toBe(deadline);
});

test('a draining node takes part between two changes', () => {
  const { store } = replacingAt('new');
  store.change('n1', FOUR);
  store.reach('n1', 'rest');
  expect(nodesOf(store.state('n1').rings)).toEqual([...REPLACED, 'n3']);
});

test('the Merkle tree is rebuilt only for a ring that places keys differently', () => {
  const store = new Store(TWO);
  store.fill(['key']);
  const treeOf = () => store.state('n1').merkleTree;
  const rebuildsFor = (nodes) => {
    const before = treeOf();
    store.finish(store.ask('n1', { type: 'changeNodes', nodes, lost: [], instead: false }));
    return treeOf() !== before;
  };
  expect(rebuildsFor(TWO.map((id) => ({ id, url: `http://${id}` })))).toBe(false);
  expect(rebuildsFor(TWO.map((id) => ({ id, zone: id })))).toBe(true);
  expect(rebuildsFor(TWO.map((id) => ({ id, zone: id, weight: 2 })))).toBe(true);
  store.wipe('n3');
  expect(rebuildsFor(['n1', 'n3'].map((id) => ({ id, zone: id === 'n1' ? id : 'n2', weight: 2 })))).toBe(true);
});

test('hints count neither as keys on the disk nor in the rebuilt Merkle tree', () => {
  const store = new Store(TWO, { n: 1, prefixes: { '': 'newest' } });
  store.stop('n2');
  store.pass(5_000);
  const key = keysOf(20).find((each) => store.replicas('n1', each)[0] === 'n2');
  store.write('n1', key, 'value', { standIns: true });
  expect(readDisk(store.node('n1').records)).toMatchObject({ keys: 0, hints: 1 });
  const { state } = store.core('n1');
  usePlacement(state, ringAfter(state.placement, [{ id: 'n1' }]), store.now);
  expect(state.merkleTree.heads).toEqual([]);
});
