import { backupOf, inChunks } from '@dsys/machine-kit';
import { bytesOf } from '@dsys/scenario-kit';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { ruleOf } from '../../src/configuration/prefix-config.ts';
import { restoreStore } from '../../src/driver/index.ts';
import { openStoreBackup } from '../../src/index.ts';
import { REPLACED, replacingAt } from '../topology/faults.ts';
import { FOUR, THREE } from '../topology/fixtures.ts';
import { Nodes } from '../topology/nodes.ts';
import { CHANGED, keysOf, OTHER_CHANGE, Store } from '../topology/store.ts';

const IN_USE = { outcome: 'prefix-in-use' };
const rulesOf = (store, key) => new Set([...store.nodes.keys()].map((id) => ruleOf(store.state(id).placement, key)));

test('an unused prefix gets its rule on all nodes, including restarted, replaced and joining ones', () => {
  const store = new Store();
  store.fill(['a', 'b/1']);
  expect(store.finish(store.addPrefix('n2', 'a/', 'newest'))).toEqual(CHANGED);
  for (const value of ['one', 'two']) store.write('n1', 'a/1', value, { w: 3 });
  store.restart('n1');
  store.wipe('n3', 'n4');
  store.finish(store.change('n2', FOUR));
  store.settleOn(FOUR);
  expect(rulesOf(store, 'a/1')).toEqual(new Set(['newest']));
  expect(store.read('n4', 'a/1', { r: 3 }).values).toEqual(['two']);
});

test('a prefix can have a lower replication factor', () => {
  const store = new Store();
  store.finish(store.addPrefix('n1', 'a/', 'siblings', 1));
  store.settle();
  expect(store.holders(store.fill(['a/1'])[0])).toHaveLength(1);
});

test.each(THREE)('a prefix is in use if only %s has a key under it, and then stays writable', (id) => {
  const store = new Store();
  store.partition(id);
  store.write(id, 'a/1', 'value');
  store.heal();
  expect(store.finish(store.addPrefix('n2', 'a/', 'set'))).toEqual(IN_USE);
  store.settle();
  expect(rulesOf(store, 'a/1')).toEqual(new Set(['siblings']));
  expect(store.write('n1', 'a/2', 'value', { w: 3 })).toBe('stored');
  expect(store.finish(store.addPrefix('n2', 'b/', 'set'))).toEqual(CHANGED);
});

test('a prefix is in use until its tombstones are collected', () => {
  const store = new Store(THREE, {}, { tombstoneGcIntervalMs: 1_000 });
  store.remove('n1', store.fill(['a/1'])[0]);
  expect(store.finish(store.addPrefix('n1', 'a/', 'set'))).toEqual(IN_USE);
  store.pass(2_000);
  expect(store.finish(store.addPrefix('n1', 'a/', 'set'))).toEqual(CHANGED);
});

test('keys under a longer prefix do not count, and those under a shorter one do', () => {
  const store = new Store(THREE, { prefixes: { 'a/b/': 'newest' } });
  store.fill(['a/b/c/1']);
  expect(store.finish(store.addPrefix('n1', 'a/', 'set'))).toEqual(CHANGED);
  expect(store.finish(store.addPrefix('n1', '', 'newest'))).toEqual(CHANGED);
  expect(store.finish(store.addPrefix('n1', 'a/b/c/', 'set'))).toEqual(IN_USE);
});

test('while a node is down, the prefix stays reserved, and only its writes and other prefixes are refused', () => {
  const store = new Store();
  const disk = store.stop('n3');
  const answer = store.addPrefix('n1', 'a/', 'set');
  store.pass(1_000);
  expect([answer(), store.status('n1').ring.waitingFor]).toEqual([null, ['n3']]);
  expect(store.put('n2', 'a/1', 'value')()).toEqual({ outcome: 'unavailable', reason: 'prefix-reserved' });
  expect(store.write('n2', 'b/1', 'value', { w: 2 })).toBe('stored');
  expect(store.finish(store.addPrefix('n2', 'b/', 'set'))).toEqual(OTHER_CHANGE);
  store.start('n3', disk);
  expect(store.finish(answer)).toEqual(CHANGED);
});

test.each(['before', 'after'])('a write that arrives %s the reservation is durable is not stored', (moment) => {
  const store = new Store(THREE, { prefixes: { '': 'newest' } });
  store.put('n3', 'a/1', 'value');
  const [delayed] = store.take({ type: 'store', to: 'n2' });
  store.restart('n3');
  store.drop();
  const answer = store.addPrefix('n1', 'a/', 'set');
  store.until(
    () => store.state('n2')[moment === 'before' ? 'latestMembership' : 'durableMembership'].topology.reserved !== null,
  );
  store.inject(delayed);
  expect(store.finish(answer)).toEqual(CHANGED);
  store.settle();
  store.inject(delayed);
  store.settle();
  expect(store.holders('a/1')).toEqual([]);
});

test('a pending write under the old rule fails once the prefix is added', () => {
  const store = new Store(FOUR, { prefixes: { '': 'newest' } });
  const key = keysOf(50, 'a/').find((each) => !store.replicas('n1', each).includes('n1'));
  const write = store.put('n1', key, 'value');
  store.drop();
  store.finish(store.addPrefix('n1', 'a/', 'set'));
  expect(write()).toEqual({ outcome: 'unknown' });
});

test.each([
  ['set', 'linearizable', 'unavailable'],
  ['set', 'siblings', 'unavailable'],
  ['linearizable', 'set', 'unavailable'],
  ['newest', 'linearizable', 'unknown'],
])('a pending sloppy write under %s does not continue under an added rule %s', (before, added, outcome) => {
  const store = new Store(FOUR, { prefixes: { '': before } });
  const key = keysOf(50, 'a/').find((each) => !store.replicas('n1', each).includes('n1'));
  const write = store.put('n1', key, 'value', { standIns: true });
  const unaffected = [store.get('n1', key), store.put('n1', 'b', 'value', { w: 3 })];
  store.drop();
  store.finish(store.addPrefix('n1', 'a/', added));
  store.settle();
  expect([write(), store.holders(key)]).toEqual([{ outcome }, []]);
  expect(unaffected.map((answer) => answer().outcome)).toEqual(['found', 'stored']);
});

test('a CRDT handle is refused once an added prefix has changed the rule of its key', async () => {
  const nodes = await Nodes.of(THREE, { prefixes: { '': 'counter' } });
  const counter = nodes.get('n1').getCounter('a/1');
  await nodes.during(nodes.get('n1').addPrefix('a/', 'set'));
  await expect(counter.add(1)).rejects.toThrow('a/1 (set)');
  await expect(counter.read()).rejects.toThrow('a/1 (set)');
});

test('a prefix can be added during a membership change', () => {
  const { store, keys, answer } = replacingAt('moving');
  expect([store.finish(store.addPrefix('n2', 'a/', 'set')), store.finish(answer)]).toEqual([CHANGED, CHANGED]);
  store.settleOn(REPLACED);
  expect(store.misplaced('n1', keys)).toEqual([]);
});

test('QuorumNode.addPrefix enables a CRDT, is idempotent, and validates its arguments', async () => {
  const nodes = await Nodes.of(THREE, { prefixes: { 'old/': 'set' } });
  const node = nodes.get('n1');
  expect(() => node.getCounter('hits/1')).toThrow(RangeError);
  for (let i = 0; i < 2; i++) expect(await nodes.during(node.addPrefix('hits/', 'counter'))).toEqual(CHANGED);
  expect(await nodes.during(node.getCounter('hits/1').add(2))).toEqual({ outcome: 'stored' });
  for (const [prefix, config] of [
    ['hits/', 'set'],
    ['old/', 'map'],
    ['a/', 'unknown'],
    ['a/', { n: 4 }],
    ['x'.repeat(257), 'set'],
  ])
    await expect(node.addPrefix(prefix, config), prefix).rejects.toThrow(RangeError);
  await expect(node.addPrefix(1, 'set')).rejects.toThrow(TypeError);
});

test('a backup is restored with the added prefixes in the configuration', async () => {
  const old = await Nodes.of(['n1']);
  await old.during(old.get('n1').addPrefix('tags/', 'set'));
  await old.during(old.get('n1').getSet('tags/1').add(bytesOf('red')));
  const backup = await openStoreBackup(inChunks(await backupOf([old.get('n1')]), 1_000));

  const nodes = new Nodes(['n1'], { cluster: 'restored' });
  nodes.disks.set('n1', new MemoryDisk());
  const storage = openMemory(nodes.disks.get('n1'));
  await restoreStore(storage, { cluster: 'restored', member: { id: 'n1' } }, backup);
  await storage.close();
  await expect(nodes.start('restart', 'n1')).rejects.toMatchObject({ code: 'other-ring' });
  nodes.options.prefixes = { 'tags/': 'set' };
  const node = await nodes.start('restart', 'n1');
  expect((await nodes.during(node.getSet('tags/1').read())).elements).toEqual([bytesOf('red')]);
});
