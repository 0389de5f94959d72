/** Scenarios in which the membership changes of format version 1 lost writes, hung, or misled the operator. */
import { expect, test } from 'vitest';
import { SCAN_RECORDS } from '../../src/storage/store.ts';
import { FIVE, FOUR, THREE, TWO } from './fixtures.ts';
import { CHANGED, keysOf, Store } from './store.ts';

test('a node that has not heard of a pending change reports its cancellation only once it is in effect', () => {
  const store = new Store();
  const disk = store.stop('n2');
  store.change('n1', FOUR);
  store.pass(1_000);
  store.start('n2', disk);
  expect(store.finish(store.change('n2', THREE, { lost: ['n4'] }))).toEqual(CHANGED);
  store.settle();
  expect(THREE.map((id) => store.status(id).ring)).toMatchObject(Array(3).fill({ epoch: 3, step: 'rest' }));
});

test.each(['known', 'moved'])('two joining nodes that die at the step %s cost no copy', (step) => {
  const store = new Store();
  const keys = store.fill(keysOf(20));
  store.wipe('n4', 'n5');
  store.change('n1', FIVE);
  store.reach('n1', step);
  for (const id of ['n4', 'n5']) store.stop(id);
  const answer = store.change('n1', THREE, { lost: ['n4', 'n5'] });
  store.until(() => {
    expect(THREE.map((id) => store.keysOn(id).length)).toEqual(Array(3).fill(keys.length));
    return answer() !== null;
  });
  expect(answer()).toEqual(CHANGED);
});

test('two operators who each declare one joining node lost lose no key', () => {
  const store = new Store(FOUR, { n: 2 });
  const keys = store.fill(keysOf(30));
  store.change('n3', ['n3', 'n4', 'n5', 'n6']);
  store.pass(500);
  store.change('n3', ['n3', 'n4', 'n6'], { lost: ['n5'] });
  store.change('n4', ['n3', 'n4', 'n5'], { lost: ['n6'] });
  store.pass(3_000);
  expect(store.misplaced('n3', keys)).toEqual([]);
  store.change('n3', ['n3', 'n4'], { lost: ['n5', 'n6'], instead: true });
  store.settleOn(['n3', 'n4']);
  expect(store.misplaced('n3', keys)).toEqual([]);
});

test('a leaving node that dies can be declared lost by a request for other members', () => {
  const store = new Store(FOUR);
  const keys = store.fill(keysOf(10));
  store.change('n1', THREE);
  store.reach('n4', 'both');
  store.stop('n4');
  store.wipe('n5');
  expect(store.finish(store.change('n1', [...THREE, 'n5'], { lost: ['n4'] }))).toEqual(CHANGED);
  expect(store.misplaced('n1', keys)).toEqual([]);
});

test.each(['stopped', 'unreachable'])(
  'a change can be replaced after its proposer is %s and only the joining node knows the latest step',
  (fault) => {
    const store = new Store();
    store.fill(['key']);
    store.wipe('n4');
    store.change('n1', ['n1', 'n2', 'n4']);
    store.isCut = ({ to, message }) => to !== 'n4' && message.type === 'decided' && message.topology.step > 1;
    store.reach('n4', 'both');
    store.partition('n1', 'n4');
    if (fault === 'stopped') store.stop('n1');
    store.isCut = null;
    const answer = store.change('n2', ['n2', 'n3'], { lost: ['n1'], instead: true });
    store.pass(1_000);
    store.heal();
    expect(store.finish(answer)).toEqual(CHANGED);
    store.settleOn(['n2', 'n3']);
    expect(store.read('n3', 'key', { r: 2 }).values).toEqual(['value']);
  },
);

test('an empty disk that reaches only a lost node does not resurrect deleted values', () => {
  const store = new Store(THREE, { prefixes: { 'lock/': 'linearizable' } }, { tombstoneGcIntervalMs: 500 });
  const keys = store.fill(['cart/1', 'lock/1']);
  const members = ['n1', 'n2', 'n4'];
  store.partition('n3');
  store.wipe('n4');
  store.finish(store.change('n1', members, { lost: ['n3'] }));
  for (const key of keys) store.remove('n1', key);
  store.until(() => members.every((id) => store.keysOn(id).length === 0));

  store.partition('n2', 'n3');
  store.wipe('n2');
  store.pass(12_000);
  expect([store.standing('n2'), store.keysOn('n2')]).toEqual(['new', []]);
  store.heal();
  store.settleOn(members);
  store.pass(12_000);
  expect(members.flatMap(store.keysOn)).toEqual([]);
});

test('a removed node that was down at the end of the change is not ready, and leaves without its peers', () => {
  const store = new Store(FOUR);
  store.fill(keysOf(10));
  const answer = store.change('n1', THREE);
  store.isCut = ({ to, message }) => to === 'n4' && message.type === 'decided' && message.topology.next === null;
  expect(store.finish(answer)).toEqual(CHANGED);
  store.partition('n4');
  store.restart('n4');
  expect(store.health('n4').ready).toBe(false);
  store.pass(25_000);
  expect(store.standing('n4')).toBe('left');
});

test('replacing each disk as soon as the previous one is ready loses no key, and keeps linearizable keys available', {
  tags: 'extended',
}, () => {
  const store = new Store(THREE, { prefixes: { 'lock/': 'linearizable' } });
  const keys = store.fill([...keysOf(100), 'lock/1']);
  for (const id of THREE) {
    store.wipe(id);
    store.until(() => store.health(id).ready);
    expect(store.keysOn(id)).toHaveLength(keys.length);
  }
  store.stop('n1');
  expect(store.read('n2', 'lock/1').values).toEqual(['value']);
  expect(store.write('n3', 'lock/1', 'next')).toBe('stored');
});

test('a write on a wiped disk with the same incarnation is not mistaken for an earlier one', () => {
  const store = new Store();
  store.write('n1', 'cart', 'milk', { w: 3 });
  store.wipe('n1');
  expect(store.finish(store.put('n1', 'cart', 'bread', { w: 2 }))).toEqual({ outcome: 'stored' });
  store.settleOn(THREE);
  for (const id of THREE) expect(store.read(id, 'cart', { r: 2 }).values).toEqual(['bread', 'milk']);
});

test('no step of a membership change visits more than a bounded number of keys', { tags: 'extended' }, () => {
  const store = new Store(['n1'], { n: 1 });
  const keys = keysOf(2.5 * SCAN_RECORDS);
  for (const key of keys) store.put('n1', key, '');
  store.settle();

  let visits = 0;
  const { index } = store.state('n1').tables.get('n1');
  const slotsIn = index.slotsIn.bind(index);
  index.slotsIn = (shard) => {
    const slots = slotsIn(shard);
    visits += slots.length;
    return slots;
  };
  const visitsPerStep = [];
  store.watch = () => {
    visitsPerStep.push(visits);
    visits = 0;
  };
  store.wipe('n2');
  const nodes = [{ id: 'n1' }, { id: 'n2', weight: 0.02 }];
  store.ask('n1', { type: 'changeNodes', nodes, lost: [], instead: false });
  store.settleOn(TWO);

  expect(store.misplaced('n1', keys)).toEqual([]);
  expect(visitsPerStep.reduce((sum, count) => sum + count)).toBeGreaterThan(3 * keys.length);
  // One step can continue both the transfer and the rebuild of the Merkle tree.
  expect(Math.max(...visitsPerStep)).toBeLessThan(2.1 * SCAN_RECORDS);
});

test.each(['siblings', 'newest', 'set'])('a stored value under the rule %s does not retain its frame', (rule) => {
  const store = new Store(THREE, { prefixes: { '': rule } });
  const socketBuffer = new Uint8Array(64 << 10);
  let offset = 0;
  const frameOf = store.frameOf.bind(store);
  store.frameOf = (envelope) => {
    const frame = frameOf(envelope);
    socketBuffer.set(frame, offset);
    offset += frame.length;
    return socketBuffer.subarray(offset - frame.length, offset);
  };
  store.write('n1', 'key', '\x01small', { w: 3 });
  for (const record of store.copies('key'))
    expect((record.siblings?.[0] ?? record).value.buffer.byteLength).toBeLessThan(socketBuffer.length);
});

test('a lost node that meets two empty disks, one after the other, does not force an epoch', () => {
  const store = new Store();
  const members = ['n2', 'n3', 'n4'];
  store.partition('n1');
  store.wipe('n4');
  store.finish(store.change('n2', members, { lost: ['n1'] }));
  for (const id of ['n2', 'n3']) {
    store.pass(5_000);
    store.partition('n1', id);
    store.wipe(id);
    store.pass(1_000);
    expect(store.topology('n1').epoch).toBe(1);
    store.partition('n1');
    store.settleOn(members);
  }
});
