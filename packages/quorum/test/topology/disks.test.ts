/** Empty, corrupted, outdated and superseded disks. */
import { MemoryDisk } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { diskOf } from '../../src/topology/topology.ts';
import { FIVE, FOUR, THREE } from './fixtures.ts';
import { keysOf, Store } from './store.ts';

const LOCKS = { prefixes: { 'lock/': 'linearizable' } };
const lossesOn = (store, id) => store.events(id).flatMap(({ type, reason }) => (type === 'forgot' ? [reason] : []));

/** Returns a store that stays in the epoch in which the new disk of n3 has this state. */
function replacedUntil(state) {
  const store = new Store(THREE, LOCKS);
  const keys = store.fill([...keysOf(6), 'lock/1']);
  store.wipe('n3');
  store.until(
    () => store.topology('n3') !== null && store.diskState('n3', 'n3') === state && store.standing('n3') === 'member',
  );
  store.isCut = ({ message }) => message.type === 'progress';
  store.settle();
  return { store, keys };
}

describe('a replaced disk', () => {
  test('is fenced, refilled and filled, in one epoch each', () => {
    const store = new Store();
    const keys = store.fill(keysOf(6));
    store.wipe('n3');
    const seen = new Set();
    store.until(() => {
      seen.add(`${store.topology('n1').epoch} ${store.diskState('n1', 'n3')}`);
      return store.topology('n1').epoch === 4;
    });
    expect([...seen]).toEqual(['1 filled', '2 fencing', '3 refilling', '4 filled']);
    expect(store.misplaced('n1', keys)).toEqual([]);
    expect(lossesOn(store, 'n3')).toEqual(['replaced']);
    expect(lossesOn(store, 'n1')).toEqual([]);
  });

  test('is reported once if it has a higher incarnation', () => {
    const store = new Store();
    store.boot('n3', { incarnation: 9 });
    store.settleOn(THREE);
    expect(lossesOn(store, 'n3')).toEqual(['replaced']);
    expect(store.state('n3').incarnation).toBe(9);
    store.restart('n3', { incarnation: 9 });
    expect(lossesOn(store, 'n3')).toEqual([]);
  });

  test('receives no keys until every node rejects its predecessor', () => {
    const store = new Store(FIVE);
    store.fill(keysOf(12));
    store.partition('n5');
    store.wipe('n3');
    store.pass(12_000);
    expect(store.status('n1').ring).toMatchObject({ refilling: ['n3'], waitingFor: ['n5'] });
    expect([store.diskState('n3', 'n3'), store.keysOn('n3')]).toEqual(['fencing', []]);
  });

  test.each(['fencing', 'refilling'])('acknowledges writes but serves no reads while it is %s', (state) => {
    const { store } = replacedUntil(state);
    expect(store.write('n1', 'new', 'value', { w: 3 })).toBe('stored');
    store.partition('n2');
    const reads = [store.get('n1', 'key/0', { r: 2 }), store.get('n1', 'lock/1'), store.list('n1')];
    store.pass(2_000);
    expect(reads.map((read) => read().outcome)).toEqual(Array(3).fill('unavailable'));
    expect(store.status('n3').countsForLinearizable).toBe(false);
  });

  test('serves a pending read once it is filled, without a timeout', () => {
    const { store } = replacedUntil('refilling');
    const read = store.get('n1', 'key/0', { r: 3 });
    store.settle();
    store.isCut = null;
    expect(store.finish(read).outcome).toBe('found');
    expect(store.now).toBeLessThan(1_000);
  });

  test.each(['fencing', 'refilling'])('finishes its refill after a restart while it is %s', (state) => {
    const { store, keys } = replacedUntil(state);
    store.restart('n3');
    store.isCut = null;
    store.settleOn(THREE);
    expect(store.misplaced('n1', keys)).toEqual([]);
  });

  test('gets a write that only one other replica has', () => {
    const store = new Store();
    store.partition('n1');
    store.write('n3', 'rare', 'value', { w: 2 });
    store.heal();
    store.wipe('n3');
    store.settleOn(THREE);
    expect(store.keysOn('n3')).toEqual(['rare']);
  });

  test('gets only the keys that it replicates, including those that other nodes hold as hints', () => {
    const store = new Store(FOUR, { n: 1 }, { handoffIntervalMs: 60_000 });
    store.stop('n3');
    store.pass(5_000);
    const keys = keysOf(20, 'hinted/');
    for (const key of keys) store.write('n1', key, 'value', { standIns: true });
    const stored = keys.filter((key) => store.holders(key).length > 0);
    store.wipe('n3');
    store.settleOn(FOUR);
    expect(store.misplaced('n1', stored)).toEqual([]);
  });

  test("does not inherit its predecessor's acknowledgement of a pending write", () => {
    const store = new Store();
    store.isCut = ({ to, message }) => to === 'n2' && message.type === 'store';
    const write = store.put('n1', 'key', 'value', { w: 3 });
    store.settle();
    store.wipe('n3');
    store.isCut = ({ to, message }) => to === 'n3' && message.type === 'store';
    store.pass(5_000);
    expect(write()).toEqual({ outcome: 'unknown' });
  });

  test('does not vote, and is not admitted without a majority of the old disks', () => {
    const store = new Store();
    store.partition('n2');
    store.wipe('n3');
    store.pass(5_000);
    expect([store.standing('n3'), store.topology('n1').epoch]).toEqual(['new', 1]);
    expect(store.state('n3').durableMembership.promised).toBeNull();
    expect(store.status('n1').ring.waitingFor).toEqual(['n2']);
  });

  test('ignores a write that was sent before its admission', () => {
    const store = new Store();
    store.put('n1', 'key', 'value');
    const delayed = store.runUntil({ type: 'store', to: 'n3' });
    store.wipe('n3');
    store.settleOn(THREE);
    store.inject({ ...delayed, message: { ...delayed.message, key: 'other' } });
    store.settle();
    expect(store.keysOn('n3')).toEqual(['key']);
  });

  test('is not evicted by a delayed report of an earlier candidate', () => {
    const store = new Store();
    store.wipe('n3');
    store.until(() => store.waiting({ type: 'progress', to: 'n1' }).some(({ message }) => message.candidate > 0));
    const delayed = store.take({ from: 'n3' });
    store.wipe('n3');
    store.settleOn(THREE);
    const { epoch } = store.topology('n1');
    for (const envelope of delayed) store.inject(envelope);
    store.pass(1_000);
    expect(store.topology('n1').epoch).toBe(epoch);
  });
});

describe('a corrupted log', () => {
  test.each([0, 2, 14])('with %i readable records counts as a new disk, and is refilled', (kept) => {
    const store = new Store(THREE, LOCKS);
    const keys = store.fill([...keysOf(6), 'lock/1']);
    const before = diskOf(store.topology('n1'), 'n3');
    store.corrupt('n3', kept);
    expect(store.health('n3').ready).toBe(false);
    store.settleOn(THREE);
    expect(diskOf(store.topology('n1'), 'n3').diskId).not.toBe(before.diskId);
    expect(store.misplaced('n1', keys)).toEqual([]);
    expect(lossesOn(store, 'n3')).toEqual(['damaged']);
    store.restart('n3');
    expect([store.status('n3').countsForLinearizable, lossesOn(store, 'n3')]).toEqual([true, []]);
  });
});

test('an old copy of a disk is admitted and refilled again once a record proves its age', () => {
  const store = new Store();
  const copy = store.node('n3').records.map(({ bytes }) => bytes);
  const keys = store.fill(keysOf(4), 'n3');
  store.nodes.delete('n3');
  store.start('n3', diskWith(copy));
  store.get('n1', keys[0], { r: 3 });
  store.until(() => store.events('n3').length > 0);
  expect(lossesOn(store, 'n3')).toEqual(['outdated']);
  expect(store.status('n3').countsForLinearizable).toBe(false);
  store.until(() => store.topology('n1').epoch > 1);
  store.settleOn(THREE);
  expect(store.misplaced('n1', keys)).toEqual([]);
  expect(store.status('n3').countsForLinearizable).toBe(true);
});

function diskWith(records) {
  const disk = new MemoryDisk();
  disk.open();
  disk.load();
  disk.append(records, { essential: true });
  if (disk.flush()) disk.flushed();
  return disk;
}

test.each([0, 4])('a superseded disk with %i keys leaves, and its messages are ignored', (count) => {
  const store = new Store();
  store.fill(keysOf(count));
  const old = store.stop('n3');
  store.wipe('n3');
  store.settleOn(THREE);
  const { epoch } = store.topology('n1');
  store.start('n3', old);
  const write = store.put('n3', 'from the old disk', 'value', { w: 2 });
  store.pass(5_000);
  expect([store.standing('n3'), write().outcome]).toEqual(['left', 'unknown']);
  expect(store.keysOn('n1')).toHaveLength(count);
  expect(store.topology('n1').epoch).toBe(epoch);
});

describe('a node on an empty disk', () => {
  test('holds requests until it is admitted, and then serves them', () => {
    const store = new Store();
    store.write('n1', 'key', 'old', { w: 3 });
    store.wipe('n1');
    const answers = [store.put('n1', 'key', 'new', { w: 2 }), store.get('n1', 'key', { r: 2 }), store.list('n1')];
    expect(store.mail.filter(({ message }) => ['update', 'store', 'read', 'list'].includes(message.type))).toEqual([]);
    expect(answers.map((answer) => store.finish(answer).outcome)).toEqual(['stored', 'found', 'listed']);
    expect(store.now).toBeLessThan(1_000);
    expect(store.read('n2', 'key', { r: 2 }).values).toEqual(['new', 'old']);
  });

  test('is not ready while it persists the epoch that it has learned', () => {
    const store = new Store();
    store.wipe('n1');
    store.flush('n1');
    store.inject({ from: 'n2', to: 'n1', message: { type: 'decided', topology: store.topology('n2') } });
    store.wake('n2', store.state('n2').heartbeatAt);
    store.deliver({ from: 'n2', to: 'n1', type: 'progress' });
    expect(store.health('n1').ready).toBe(false);
  });

  test('serves held requests after half a timeout without its peers, under a unique actor ID', () => {
    const store = new Store();
    store.write('n1', 'key', 'old', { w: 3 });
    store.partition('n1');
    store.wipe('n1');
    const write = store.put('n1', 'key', 'new');
    store.pass(999);
    expect([write(), store.health('n1').ready]).toEqual([null, false]);
    store.pass(1);
    expect(write()).toEqual({ outcome: 'stored' });
    store.heal();
    store.settleOn(THREE);
    expect(store.read('n2', 'key', { r: 3 }).values).toEqual(['new', 'old']);
  });

  test('hands over the keys that it accepted before it knew the ring', () => {
    const store = new Store(THREE, { n: 1 });
    store.wipe('n4');
    store.finish(store.change('n1', FOUR));
    store.partition('n1');
    store.wipe('n1');
    const keys = keysOf(40).filter((key) => store.replicas('n1', key)[0] === 'n1');
    for (const key of keys) store.put('n1', key, 'value');
    store.pass(1_000);
    expect(keys.some((key) => store.replicas('n2', key)[0] === 'n4')).toBe(true);
    store.heal();
    store.settleOn(FOUR);
    expect(store.misplaced('n2', keys)).toEqual([]);
  });

  test('rejects held requests after half a timeout if it is not admitted', () => {
    const store = new Store();
    store.partition('n2');
    store.wipe('n1');
    const write = store.put('n1', 'key', 'value');
    store.pass(1_000);
    expect(write()).toEqual({ outcome: 'unavailable' });
  });
});
