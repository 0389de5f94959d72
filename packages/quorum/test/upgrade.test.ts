/** Rolling upgrades from the release that has only format version 1. `npm run sim -- quorum-upgrades` covers many more orders. */
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { expect, test } from 'vitest';
import { RUN } from '../sim/cluster.ts';
import { system } from '../sim/quorum-upgrades.system.ts';
import { mockUpgrade, needsNewer } from '../src/entry-points/upgrade-testing.ts';
import { readDisk } from '../src/index.ts';
import { PreEpochHarness } from './harness.ts';

const { older, newer } = mockUpgrade({ cluster: 'test', nodes: ['n1', 'n2', 'n3'].map((id) => ({ id })) });

/** Returns a cluster, and a way to get the format versions of the messages sent since the last check. */
function storeOf() {
  const store = new PreEpochHarness();
  const sent = new Set();
  const noting = (release) => ({
    ...release,
    encodeMessage(message) {
      const bytes = release.encodeMessage(message);
      sent.add(bytes[0]);
      return bytes;
    },
  });
  const restart = (id, release) => {
    store.releases.set(id, noting(release));
    store.restart(id);
    store.settle();
  };
  /** A write and a read by each node. */
  const use = (name) => {
    sent.clear();
    for (const id of ['n1', 'n2', 'n3']) {
      const { seen } = store.read(id, 'x', { r: 2 });
      expect(store.write(id, 'x', `${name} ${id}`, { w: 3, context: seen })).toBe('stored');
    }
    expect(store.read('n1', 'x', { r: 3 }).values).toEqual([`${name} n3`]);
    return [...sent].sort();
  };
  const recordsOf = (id) => store.nodes.get(id).disk.load().records;
  return { store, restart, use, recordsOf };
}

test('nodes of two releases serve clients together, and switch versions once all have upgraded', () => {
  const { store, restart, use, recordsOf } = storeOf();
  for (const id of ['n1', 'n2']) {
    restart(id, newer);
    expect(use(id)).toEqual([1]);
    expect(needsNewer(recordsOf(id))).toBe(false);
  }
  restart('n2', older);
  expect(use('back')).toEqual([1]);
  for (const id of ['n2', 'n3']) restart(id, newer);
  store.pass(1_000);
  expect(use('all')).toEqual([2]);
  expect(['n1', 'n2', 'n3'].every((id) => needsNewer(recordsOf(id)))).toBe(true);
});

test('a node can be rolled back until the last member has upgraded, even if that member is down', () => {
  const { store, restart, use, recordsOf } = storeOf();
  const disk = store.stop('n3');
  for (const id of ['n1', 'n2']) restart(id, newer);
  store.pass(10_000);
  expect(store.write('n1', 'y', 'one', { w: 2 })).toBe('stored');
  expect(['n1', 'n2'].map((id) => needsNewer(recordsOf(id)))).toEqual([false, false]);
  restart('n2', older);
  store.start('n3', disk);
  expect(use('back')).toEqual([1]);
});

test('the store keeps serving if one node is rolled back just before the last one upgrades', () => {
  const { store, restart, use } = storeOf();
  for (const id of ['n1', 'n2']) restart(id, newer);
  store.pass(3_000);
  restart('n2', older);
  restart('n3', newer);
  store.pass(10_000);
  use('mixed');
  restart('n2', newer);
  store.pass(3_000);
  expect(use('all')).toEqual([2]);
});

test('the older release rejects storage that has an epoch, and the error gives the remedy', () => {
  const { store, restart, recordsOf } = storeOf();
  for (const id of ['n1', 'n2', 'n3']) restart(id, newer);
  store.pass(1_000);
  const message = expect.stringContaining('Start the node with the newer release');
  expect(() => restart('n1', older)).toThrow(expect.objectContaining({ code: 'quorum-newer-disk', message }));
  expect(readDisk(recordsOf('n2'))).toMatchObject({ identity: { id: 'n2' } });
});

test('nodes join and leave while some run the older release', { tags: 'extended' }, () => {
  const { failure, totals } = runSeeds(system, { ...RUN, operations: 200, recoveryUs: 800_000 }, 7, 1);
  expect(failure).toBeNull();
  expect(totals.sometimes['a message of version 2 is delivered']).toBeGreaterThan(0);
});
