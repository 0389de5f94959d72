import { bytesOf } from '@dsys/scenario-kit';
import { expect, test } from 'vitest';
import { exceedsQuota } from '../../src/storage/quota.ts';
import { THREE, TWO } from '../topology/fixtures.ts';
import { Nodes } from '../topology/nodes.ts';
import { keysOf, Store } from '../topology/store.ts';

const PREFIXES = { prefixes: { 'new/': 'newest' } };
const REFUSED = { outcome: 'unavailable', reason: 'quota-exceeded' };

/** Returns a store in which the given nodes have exactly reached their quota. */
function atQuota(ids = THREE) {
  const store = new Store(THREE, PREFIXES);
  store.fill([...keysOf(4), ...keysOf(4, 'new/')]);
  for (const id of ids) store.restart(id, { quotaBytes: store.status(id).heapBytes });
  store.settle();
  return store;
}

test('a growing node warns, then refuses new keys, restarts, and accepts them again after deletes', async () => {
  const nodes = await Nodes.of(['n1'], { quotaBytes: 20_000, tombstoneGcIntervalMs: 20 });
  const seen = new Set();
  for (const key of keysOf(30)) {
    const { outcome, reason } = await nodes.during(nodes.get('n1').put(key, bytesOf('value')));
    seen.add(
      [
        reason ?? outcome,
        ...nodes
          .get('n1')
          .health()
          .warnings.map(({ code }) => code),
      ].join(),
    );
  }
  expect([...seen]).toEqual(['stored', 'stored,quota', 'quota-exceeded,quota']);

  await nodes.stop(nodes.get('n1'));
  const node = await nodes.start('restart', 'n1');
  expect(node.health()).toMatchObject({
    ready: true,
    warnings: [{ detail: expect.stringContaining('The node refuses') }],
  });
  for (const key of [...node.keys()]) {
    const { context } = await nodes.during(node.get(key));
    expect(await nodes.during(node.delete(key, { context }))).toEqual({ outcome: 'stored' });
  }
  await nodes.until(() => node.status().heapBytes === 0);
  expect(await nodes.during(node.put('again', bytesOf('value')))).toEqual({ outcome: 'stored' });
});

test('the default quota of a QuorumNode is finite', async () => {
  const nodes = await Nodes.of(['n1']);
  expect(nodes.get('n1').status().quotaBytes).toBeLessThan(2 ** 40);
});

test.each([
  ['a new key', 'key/9'],
  ['another sibling', 'key/0'],
  ['a new last-write-wins key', 'new/9'],
])('at the quota, %s is refused without a timeout', (_, key) => {
  const store = atQuota();
  const answer = store.put('n1', key, 'other', { w: 2 });
  store.settle();
  expect(answer()).toEqual(REFUSED);
});

test('at the quota, overwrites and deletes are accepted', () => {
  const store = atQuota();
  expect(store.write('n1', 'new/0', 'other', { w: 3, timeMs: 5 })).toBe('stored');
  expect(store.write('n1', 'key/0', 'other', { w: 3, context: store.read('n1', 'key/0').seen })).toBe('stored');
  expect(store.write('n1', 'new/absent', null, { w: 3 })).toBe('stored');
  for (const key of ['key/1', 'new/1']) expect(store.remove('n1', key)).toBe('stored');
});

test('far above the quota, a delete is accepted only if the key exists', () => {
  const store = atQuota();
  for (const id of THREE) store.restart(id, { quotaBytes: 1 });
  expect(store.remove('n1', 'key/1')).toBe('stored');
  expect(store.finish(store.put('n1', 'new/absent', null))).toEqual(REFUSED);
});

test.each(['key/9', 'new/9'])('a write of %s succeeds if a quorum has room', (key) => {
  expect(atQuota(['n1']).write('n1', key, 'value', { w: 2 })).toBe('stored');
});

test.each(['key/9', 'new/9'])(
  'a write of %s that only a minority has stored ends as unknown, with the reason',
  (key) => {
    const store = atQuota(TWO);
    expect(store.finish(store.put('n1', key, 'value', { w: 2 }))).toEqual({ ...REFUSED, outcome: 'unknown' });
  },
);

test('a refused write ends as unknown if it was sent twice', () => {
  const store = atQuota();
  const answer = store.put('n1', 'new/9', 'value');
  store.drop();
  expect(store.finish(answer)).toEqual({ ...REFUSED, outcome: 'unknown' });
});

test('repairs may exceed the quota by a quarter', () => {
  const store = atQuota(['n3']);
  const keys = keysOf(6, 'new/more');
  for (const key of keys) store.write('n1', key, 'value', { w: 2 });
  expect(store.keysOn('n3')).toHaveLength(8);
  for (const key of keys) store.read('n1', key, { r: 3 });
  const { heapBytes, quotaBytes } = store.status('n3');
  expect(heapBytes / quotaBytes).toBeGreaterThanOrEqual(1.25);
  expect(heapBytes / quotaBytes).toBeLessThan(1.4);
});

test('the estimate grows with siblings, and is the same after a restart', () => {
  const store = new Store();
  const sizes = THREE.map((id) => {
    store.write(id, 'key', id, { w: 3 });
    return store.status('n1').heapBytes;
  });
  expect(sizes[1] - sizes[0]).toBeGreaterThan(300);
  store.restart('n1');
  expect(store.status('n1').heapBytes).toBe(sizes[2]);
});

test.each([
  ['another value', ['a'], ['a', 'b'], true],
  ['a replaced value', ['a'], ['b'], false],
  ['a concurrent tombstone', [null], [null, null], false],
])('far above the quota, a record is refused only if it gains a value: %s', (_, before, after, isRefused) => {
  const recordOf = (values) => ({ type: 'versions', seen: [], siblings: values.map((value) => ({ value })) });
  const state = { heapBytes: 2, settings: { quotaBytes: 1 } };
  expect(exceedsQuota(state, recordOf(before), recordOf(after), 'client')).toBe(isRefused);
});
