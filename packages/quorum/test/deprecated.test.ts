import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, expect, test, vi } from 'vitest';
import * as clients from '../src/clients/index.js';
import { withDefaults } from '../src/configuration/options.js';
import * as driver from '../src/driver/index.js';
import { twoReleases } from '../src/entry-points/rehearsal.js';
import { mockUpgrade } from '../src/entry-points/upgrade-testing.js';
import * as main from '../src/index.js';

const { QuorumNode } = driver;
const VALUE = Uint8Array.of(1);
const open = [];
afterEach(async () => {
  vi.restoreAllMocks();
  for (const node of open.splice(0)) await node.close();
});

async function start(options = {}, how = 'bootstrap', disk = new MemoryDisk(), network = memoryNetwork()) {
  const { id = 'n1' } = options;
  const resources = { transport: network.join(id), storage: openMemory(disk) };
  const node = await QuorumNode[how]({ cluster: 'c', nodes: [{ id: 'n1' }], id, ...resources, ...options });
  open.push(node);
  return node;
}

test('deprecated exports are aliases', () => {
  expect(main.OtherRing).toBe(main.ClusterConfigMismatch);
  expect(main.WrongStoreBackup).toBe(main.InvalidBackup);
  expect(new main.InvalidBackup('x').name).toBe('WrongStoreBackup');
  expect(driver.foundStore).toBe(driver.restoreStore);
  expect(clients.forClients).toBe(clients.clientAdapter);
  expect(twoReleases).toBe(mockUpgrade);
});

test.each([
  ['patienceMs', 'requestTimeoutMs'],
  ['compareMs', 'antiEntropyIntervalMs'],
  ['handOffMs', 'handoffIntervalMs'],
  ['collectMs', 'tombstoneGcIntervalMs'],
  ['valueBytes', 'maxValueBytes'],
  ['siblings', 'maxSiblings'],
  ['hints', 'maxHints'],
])('the option %s sets %s', async (old, current) => {
  expect(withDefaults({ [old]: 7 })[current]).toBe(7);
  expect((await start({ [old]: 7 })).core.state.settings[current]).toBe(7);
  await expect(start({ [old]: -1 })).rejects.toMatchObject({ option: old, message: expect.stringContaining(current) });
  await expect(start({ [old]: 7, [current]: 8 })).rejects.toThrow(RangeError);
});

test('storage written with ranges and newest restarts with prefixes and last-write-wins', async () => {
  const disk = new MemoryDisk();
  const before = await start({ ranges: { a: 'newest', b: { rule: 'newest' } } }, 'bootstrap', disk);
  await before.put('a', VALUE, { timeMs: 5, standIns: true });
  await before.close();
  const after = await start({ prefixes: { a: 'last-write-wins', b: { rule: 'last-write-wins' } } }, 'restart', disk);
  expect((await after.get('a')).values).toEqual([VALUE]);
});

test('error.option is the name that the caller wrote', async () => {
  const node = await start({ ranges: { c: 'counter' } });
  await expect(start({ ranges: { a: 'oldest' } })).rejects.toMatchObject({ option: 'ranges["a"]' });
  await expect(node.put('a', VALUE, { timeMs: -1 })).rejects.toMatchObject({ option: 'timeMs' });
  await expect(node.put('a', VALUE, { standIns: 1 })).rejects.toMatchObject({ option: 'standIns' });
  await expect(node.counterAt('c').add(1, { standIns: 1 })).rejects.toMatchObject({ option: 'standIns' });
  await expect(node.changeNodes([{ id: 'n1' }], { instead: 1 })).rejects.toMatchObject({ option: 'instead' });
  for (const option of ['tryMs', 'patienceMs'])
    expect(() => clients.openStore({ nodes: {}, [option]: 0 })).toThrow(expect.objectContaining({ option }));
});

test('deprecated methods, events and status fields work', async () => {
  const network = memoryNetwork();
  const ranges = { c: 'counter', s: 'set', m: 'map' };
  const node = await start({ ranges }, 'bootstrap', new MemoryDisk(), network);
  await start({ ranges, id: 'n2' }, 'join', new MemoryDisk(), network);
  const writes = [node.counterAt('c').add(2), node.setAt('s').add(VALUE), node.mapAt('m').set('f', VALUE)];
  for (const write of writes) expect(await write).toEqual({ outcome: 'stored' });
  await node.room();

  const [old, current] = [[], []];
  node.on('ring', (event) => old.push(event));
  node.on('ringChange', (event) => current.push(event));
  expect(await node.changeNodes([{ id: 'n1' }, { id: 'n2' }])).toEqual({ outcome: 'changed' });
  expect(old[0].type).toBe('ring');
  expect(current).toEqual(old.map((event) => ({ ...event, type: 'ringChange' })));

  const status = node.status();
  expect(status).toMatchObject({ versionName: status.actorId, isTrusted: true, countsForLinearizable: true });
  expect(status.ring).toMatchObject({ standing: 'member', membership: 'member', toMove: 0, pendingTransfers: 0 });
});

test('openStore accepts a transport under either name, but not two different ones', async () => {
  const send = vi.fn(async () => ({ type: 'lost', reason: 'test' }));
  const transport = { isAuthenticated: false, request: send };
  const line = { isAuthenticated: false, ask: send };
  for (const options of [{ transport }, { line }]) {
    const store = clients.openStore({ nodes: { n1: '' }, ...options });
    expect(await store.put('a', VALUE)).toEqual({ outcome: 'unknown', cause: 'n1: test' });
    store.close();
  }
  expect(send).toHaveBeenCalledTimes(2);
  expect(() => clients.openStore({ nodes: { n1: '' }, transport, line })).toThrow(RangeError);
});

test('an unknown option prints one warning with a suggestion', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const node = await start({ replicationFactor: 1 });
  await node.put('a', VALUE, { writeQuorum: 1 });
  expect(warn.mock.calls.flat()).toEqual([
    'QuorumNode: unknown option "replicationFactor" is ignored. Did you mean "n"?',
    'QuorumNode.put: unknown option "writeQuorum" is ignored. Did you mean "w"?',
  ]);
});
