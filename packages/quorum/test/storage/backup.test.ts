import { backupOf, inChunks } from '@dsys/machine-kit';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, expect, test } from 'vitest';
import { QuorumNode, restoreStore } from '../../src/driver/index.ts';
import { InvalidBackup, openStoreBackup } from '../../src/index.ts';
import { mergeRecords, valuesOf } from '../../src/records/record.ts';
import { withWrite } from '../../src/records/version-vector.ts';
import { inNewStore } from '../../src/storage/backup.ts';
import frozen from '../codec/frozen-v1.json' with { type: 'json' };

const RULES = {
  n: 3,
  prefixes: { 'time/': 'newest', 'lock/': 'linearizable', 'hits/': 'counter', 'tags/': 'set', 'map/': 'map' },
};
const bytes = (text) => new TextEncoder().encode(text);
const texts = (values) => values.map((value) => new TextDecoder().decode(value));

const running = [];
afterEach(async () => {
  for (const node of running.splice(0)) await node.close();
});

async function start(network, id, how, options) {
  const storage = options.storage ?? openMemory();
  const node = await QuorumNode[how]({
    ...RULES,
    id,
    transport: network.join(id),
    requestTimeoutMs: 200,
    ...options,
    storage,
  });
  running.push(node);
  return node;
}

async function threeNodes() {
  const network = memoryNetwork();
  const options = { cluster: 'old', nodes: ['n1', 'n2', 'n3'].map((id) => ({ id })) };
  return Promise.all(options.nodes.map(({ id }) => start(network, id, 'bootstrap', options)));
}

test('a restored cluster has all old values, accepts writes, and transfers its keys to joining nodes', {
  tags: 'extended',
}, async () => {
  const [a, b, c] = await threeNodes();
  await a.put('cart/1', bytes('milk'));
  await b.put('cart/1', bytes('bread'));
  await a.put('gone/1', bytes('old'));
  await b.delete('gone/1', { context: (await b.get('gone/1')).context });
  await a.put('time/1', bytes('now'));
  await a.put('lock/1', bytes('mine'));
  await a.getCounter('hits/1').add(3);
  await b.getCounter('hits/1').add(4);
  await c.getSet('tags/1').add(bytes('red'));
  await c.getMap('map/1').set('name', bytes('Ada'));
  await Promise.all(Array.from({ length: 500 }, (_, i) => a.put(`many/${i}`, new Uint8Array(500).fill(i))));

  const all = await backupOf([a, b, c]);
  const backup = await openStoreBackup(inChunks(all, 10_007));
  expect(backup).toMatchObject({ cluster: 'old', nodes: ['n1', 'n2', 'n3'], from: ['n1', 'n2', 'n3'], keys: 506 });

  const storage = openMemory();
  await restoreStore(storage, { cluster: 'new', member: { id: 'n1' } }, backup);
  const network = memoryNetwork();
  const founder = { cluster: 'new', nodes: [{ id: 'n1' }] };
  const node = await start(network, 'n1', 'restart', { ...founder, storage });
  await Promise.all(['n2', 'n3'].map((id) => start(network, id, 'join', founder)));
  expect(await node.changeMembers([{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }])).toEqual({ outcome: 'changed' });

  const [, other] = running.slice(-2);
  const cart = await other.get('cart/1', { r: 3 });
  expect(texts(cart.values).sort()).toEqual(['bread', 'milk']);
  expect((await other.get('gone/1')).values).toEqual([]);
  expect(texts((await other.get('time/1')).values)).toEqual(['now']);
  expect(texts((await other.get('lock/1')).values)).toEqual(['mine']);
  expect((await other.get('many/77')).values).toEqual([new Uint8Array(500).fill(77)]);

  // The nodes reuse the old IDs, but their writes must not be mistaken for old ones.
  for (const each of [node, other]) {
    const { context } = await each.get('cart/1');
    expect(await each.put('cart/1', bytes(each.id), { context })).toEqual({ outcome: 'stored' });
    expect(texts((await node.get('cart/1', { r: 3 })).values)).toEqual([each.id]);
    await each.getCounter('hits/1').add(1);
  }
  expect((await other.getCounter('hits/1').read()).count).toBe(9);
  await other.getSet('tags/1').remove(bytes('red'));
  await other.getMap('map/1').set('age', bytes('36'));
  expect((await node.getSet('tags/1').read()).elements).toEqual([]);
  expect((await node.getMap('map/1').read()).fields.size).toBe(2);
  await other.put('lock/1', bytes('yours'));
  expect(texts((await node.get('lock/1')).values)).toEqual(['yours']);
});

test('Q1: writes in a restored cluster do not reuse the dots of the old cluster', async () => {
  const nodes = await threeNodes();
  for (const node of nodes) await node.put('k', bytes(`old ${node.id}`));
  const backup = await openStoreBackup(inChunks(await backupOf(nodes), 100));
  const record = inNewStore(backup.records.get('k'), 'n1');
  // A node with a reused ID applies a write before it has received the key's record.
  for (const { by } of backup.records.get('k').seen) {
    const write = withWrite(null, { by, context: [], value: bytes('new') });
    const values = texts(valuesOf(mergeRecords(write, record))).sort();
    expect(values, by).toEqual(['new', 'old n1', 'old n2', 'old n3']);
  }
});

test('a write in a restored cluster never has the same timestamp as an old write', async () => {
  const nodes = ['n1', 'n2'].map((id) => ({ id }));
  const keys = Array.from({ length: 20 }, (_, i) => `time/${i}`);
  const network = memoryNetwork();
  const old = await Promise.all(
    nodes.map(({ id }) => start(network, id, 'bootstrap', { cluster: 'old', nodes, n: 1 })),
  );
  for (const key of keys) await old[1].put(key, bytes('old'), { timestampMs: 7 });
  const storage = openMemory();
  const backup = await openStoreBackup(inChunks(await backupOf(old), 1_000));
  await restoreStore(storage, { cluster: 'new', member: { id: 'n1' } }, backup);

  const founder = { cluster: 'new', nodes: [{ id: 'n1' }], n: 1 };
  const others = memoryNetwork();
  const node = await start(others, 'n1', 'restart', { ...founder, storage });
  const other = await start(others, 'n2', 'join', founder);
  expect(await node.changeMembers(nodes)).toEqual({ outcome: 'changed' });
  // n2 issues the same requests as in the old cluster, and is not a replica of most of these keys.
  for (const key of keys) expect(await other.put(key, bytes('new'), { timestampMs: 7 })).toEqual({ outcome: 'stored' });
  for (const key of keys) expect(texts((await other.get(key)).values), key).toEqual(['new']);
});

test('a backup includes writes and deletes that one node missed', async () => {
  const [a, b, c] = await threeNodes();
  await a.put('k', bytes('1'), { w: 3 });
  await a.put('gone', bytes('1'), { w: 3 });
  const part = await backupOf([c]);
  await running.splice(running.indexOf(c), 1)[0].close();
  await a.put('k', bytes('2'), { context: (await a.get('k')).context });
  await a.delete('gone', { context: (await a.get('gone')).context });
  const backup = await openStoreBackup(inChunks(Buffer.concat([part, await backupOf([a, b])]), 1 << 20));
  expect(backup.keys).toBe(1);
  expect(texts(backup.records.get('k').siblings.map(({ value }) => value))).toEqual(['2']);
  // A tombstone may have been collected between two backups.
  await expect(openStoreBackup(inChunks(await backupOf([a, b, a]), 100))).rejects.toThrow(/same node: n1,n1,n2/);
});

test('backup format version 1 matches its frozen bytes and decodes to the same keys', async () => {
  const founder = { cluster: 'frozen', nodes: [{ id: 'n1' }] };
  const node = await start(memoryNetwork(), 'n1', 'bootstrap', {
    ...founder,
    n: 1,
    prefixes: { 'lock/': 'linearizable' },
  });
  await node.put('cart/42', bytes('Zürich'));
  await node.put('lock/1', bytes('mine'));
  expect((await backupOf([node])).toString('hex')).toBe(frozen.backup);
  const backup = await openStoreBackup(inChunks(Buffer.from(frozen.backup, 'hex'), 100));
  expect(backup).toMatchObject({ cluster: 'frozen', nodes: ['n1'], from: ['n1'], keys: 2 });
  expect(texts([backup.records.get('cart/42').siblings[0].value])).toEqual(['Zürich']);
});

test('a backup that is truncated or corrupted at any byte is rejected', async () => {
  const [a] = await threeNodes();
  await a.put('k', bytes('1'), { w: 3 });
  const all = await backupOf([a]);
  const read = (of) => openStoreBackup(inChunks(of, 100));
  for (let length = 0; length < all.length; length++)
    await expect(read(all.subarray(0, length)), `${length} bytes`).rejects.toThrow(InvalidBackup);
  for (let at = 0; at < all.length; at++) {
    const spoilt = Uint8Array.from(all);
    spoilt[at] ^= 1;
    await expect(read(spoilt), `byte ${at}`).rejects.toThrow(InvalidBackup);
  }
  expect((await read(all)).keys).toBe(1);
  await expect(read(bytes('no backup at all'))).rejects.toMatchObject({ code: 'quorum-wrong-backup' });
  await expect(openStoreBackup(all)).rejects.toThrow(TypeError);
});

test('the first node of a restored cluster uses its configured address and URL', async () => {
  const [a] = await threeNodes();
  const backup = await openStoreBackup(inChunks(await backupOf([a]), 100));
  const storage = openMemory();
  await restoreStore(storage, { cluster: 'new', member: { id: 'n1' } }, backup);
  const self = { id: 'n1', address: '10.0.0.1:7000', url: 'https://10.0.0.1' };
  const network = memoryNetwork();
  const node = await start(network, 'n1', 'restart', { cluster: 'new', nodes: [self], storage });
  // An operator extends the member list from the status.
  expect(node.status().ring.members).toEqual([self]);
  const other = await start(network, 'n2', 'join', { cluster: 'new', nodes: [self] });
  await node.changeMembers([...node.status().ring.members, { id: 'n2', address: '10.0.0.2:7000' }]);
  expect(other.status().ring.members[0]).toEqual(self);
});

test('a backup can be restored to a log with small segments', { tags: 'extended' }, async () => {
  const [a] = await threeNodes();
  await Promise.all(Array.from({ length: 300 }, (_, i) => a.put(`k/${i}`, new Uint8Array(5_000), { w: 3 })));
  const backup = await openStoreBackup(inChunks(await backupOf([a]), 100_000));
  const storage = openMemory(new MemoryDisk({ maxRecordBytes: 1 << 18, maxAppendBytes: 1 << 19 }));
  await restoreStore(storage, { cluster: 'new', member: { id: 'n1' } }, backup);
  const node = await start(memoryNetwork(), 'n1', 'restart', { cluster: 'new', nodes: [{ id: 'n1' }], storage });
  expect([...node.keys()]).toHaveLength(300);
});

test('a restore rejects the old cluster name and non-empty storage', async () => {
  const [a] = await threeNodes();
  const backup = await openStoreBackup(inChunks(await backupOf([a]), 100));
  const founder = { cluster: 'new', member: { id: 'n1' } };
  await expect(restoreStore(openMemory(), { ...founder, cluster: 'old' }, backup)).rejects.toThrow(
    /different from "old"/,
  );
  await expect(restoreStore(openMemory(), founder, { records: [] })).rejects.toThrow(TypeError);
  const used = openMemory();
  await restoreStore(used, founder, backup);
  await expect(restoreStore(used, founder, backup)).rejects.toThrow(/storage must be empty/);
});

test('a backup has the values as of its start, and they do not retain the chunks that they were read from', async () => {
  const node = await start(memoryNetwork(), 'n1', 'bootstrap', { cluster: 'old', nodes: [{ id: 'n1' }], n: 1 });
  await node.put('time/1', bytes('old'));
  const part = await node.backup();
  await node.put('time/1', bytes('new'));
  const { value } = (await openStoreBackup(part.bytes)).records.get('time/1');
  expect([texts([value]), value.buffer.byteLength]).toEqual([['old'], 3]);
});
