/** A store in ordinary operation: missed changes, lost and failing disks, wrong clocks, and restores. */
import { MemoryDisk, openMemory } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { restoreStore } from '../../src/driver/restore.ts';
import type { QuorumStore } from '../../src/service/types.ts';
import { openStoreBackup } from '../../src/storage/backup.ts';
import { failure } from './cluster.ts';
import { scenario, THREE } from './scenario.ts';

const prefixes = { 'm/': 'map', 'l/': 'linearizable', 'w/': 'last-write-wins' } as const;
const warningsOf = (db: QuorumStore) => db.health().warnings.map(({ code }) => code);

test('a member that was down during an addition catches up with its usual options', async () => {
  const s = scenario();
  await s.startAll();
  await s.run(s.crash('n3'));
  await s.run(s.db('n1').members.add('n4', 'n4'));
  expect(s.states('n1')).toContain('n4 joining');
  await s.run(Promise.all([s.start('n4', ['n1', 'n4']), s.advance(1_000).then(() => s.start('n3'))]));
  await s.until(() => s.states('n3').includes('n4 active'));
  await s.run(s.crash('n1'));
  await s.until(() => s.db('n4').node.status().down.includes('n1'));
  const keys = [...'abcdefgh'];
  await s.run(Promise.all(keys.map((key) => s.db('n4').put(key, key))));
  expect(await s.run(Promise.all(keys.map((key) => s.db('n3').get(key))))).toEqual(keys);
});

test.each(['full', 'hung'])('a member whose disk is %s blocks no other member, and is not ready', async (fault) => {
  const s = scenario({ prefixes });
  await s.startAll();
  if (fault === 'full') s.disks.get('n3')!.setFull(true);
  else s.storage('n3').hang();
  for (const key of ['k', 'l/k', 'w/k']) {
    await s.run(s.db('n1').put(key, 1));
    expect(await s.run(Promise.all([s.db('n2').get(key), s.db('n3').get(key)]))).toEqual([1, 1]);
  }
  await s.until(() => !s.db('n3').health().ready);
});

test('a clock that was a year ahead blocks no later write', async () => {
  const s = scenario({ prefixes });
  await s.startAll();
  s.wallOffsetMs['n1'] = 365 * 86_400_000;
  for (const id of ['n1', 'n2'])
    await s.run(Promise.all([s.db(id).put('w/k', id), s.db(id).getMap('m/k').set('field', id)]));
  const n3 = s.db('n3');
  expect(await s.run(Promise.all([n3.get('w/k'), n3.getMap('m/k').get()]))).toEqual(['n2', { field: 'n2' }]);
});

test('changing bytes that were written or read does not change the store', async () => {
  const s = scenario({ prefixes });
  const db = await s.run(s.start('n1', ['n1']));
  const map = db.getMap<{ field: Uint8Array }>('m/k');
  const bytes = Uint8Array.of(1);
  await s.run(Promise.all([db.put('k', bytes), map.set('field', bytes)]));
  const read = async () => [await db.get('k'), (await map.get()).field] as Uint8Array[];
  for (const each of [bytes, ...(await s.run(read()))]) each.fill(9);
  expect(await s.run(read())).toEqual([Uint8Array.of(1), Uint8Array.of(1)]);
});

test('a context from before a restore hides no write of the restored cluster', async () => {
  const s = scenario();
  await s.startAll(['n1', 'n2']);
  const { bytes } = (await s.run(s.db('n1').node.backup())) as { bytes: AsyncIterable<Uint8Array> };
  const second = (await s.run(s.db('n2').node.backup())) as { bytes: AsyncIterable<Uint8Array> };
  const parts = (async function* () {
    yield* bytes;
    yield* second.bytes;
  })();
  const backup = await s.run(openStoreBackup(parts));
  for (const id of ['n1', 'n2']) await s.run(s.db(id).put('k', 'lost'));
  const { context } = await s.run(s.db('n1').getSiblings('k'));
  for (const id of ['n1', 'n2']) await s.wipe(id);
  s.disks.set('n1', new MemoryDisk());
  const storage = openMemory(s.disks.get('n1'));
  await restoreStore(storage, { cluster: 'restored', member: { id: 'n1', address: 'n1' } }, backup);
  await storage.close();

  const db = await s.run(s.start('n1', ['n1'], { name: 'restored' }));
  await s.grow('n2', { name: 'restored' });
  const empty = (await s.run(db.getSiblings('k'))).context;
  for (const id of ['n1', 'n2']) await s.run(s.db(id).put('k', id, { context: empty }));
  await s.run(db.put('k', 'outdated', { context }));
  expect((await s.run(db.getSiblings('k'))).values.sort()).toEqual(['n1', 'n2', 'outdated']);
});

describe('a restored node with the usual members', () => {
  const RESTORED = { name: 'restored', create: 'never' };
  /** Restores a backup with the key `k` on these nodes, and empties the other disks. */
  async function restoredOn(...ids: string[]) {
    const s = scenario();
    await s.run((await s.run(s.start('n1', ['n1']))).put('k', 1));
    const { bytes } = (await s.run(s.db('n1').node.backup())) as { bytes: AsyncIterable<Uint8Array> };
    const backup = await s.run(openStoreBackup(bytes));
    await s.wipe('n1');
    for (const id of ids) {
      s.disks.set(id, new MemoryDisk());
      const storage = openMemory(s.disks.get(id));
      await restoreStore(storage, { cluster: 'restored', member: { id } }, backup);
      await storage.close();
    }
    const start = (id: string, listed = THREE) => s.run(s.start(id, listed, RESTORED));
    async function addEmpty(id: string) {
      await s.wipe(id);
      await s.run(s.db('n1').members.add(id, id));
      await start(id);
      await s.until(() => s.states('n1').includes(`${id} active`));
      expect(await s.run(s.db(id).get('k'))).toBe(1);
    }
    return { s, start, addEmpty };
  }

  test('starts, restarts, and adds the others', async () => {
    const { s, start, addEmpty } = await restoredOn('n1');
    for (const _ of [1, 2]) expect(await s.run((await start('n1')).get('k'))).toBe(1);
    await addEmpty('n2');
    await start('n1');
    await s.advance(2_000);
    expect(s.states('n1')).toEqual(['n1 active', 'n2 active']);
  });

  test('is refused if another restore is running, and later too, until its disk is emptied', async () => {
    const { s, start, addEmpty } = await restoredOn('n1', 'n2');
    const twice = failure('StartupFailed', 'wrong-cluster', 'Restore only one member');
    await start('n1');
    await expect(start('n2')).rejects.toMatchObject(twice);
    await s.run(s.crash('n1'));
    await expect(start('n2')).rejects.toMatchObject(twice);
    await start('n1');
    await addEmpty('n2');
  });

  test('stops if it meets another restore later, and its data stays readable', async () => {
    const { s, start, addEmpty } = await restoredOn('n1', 'n2');
    const second = failure('StartupFailed', 'wrong-cluster', 'start it with only itself');
    s.peers.lose(() => true);
    await start('n1');
    const n2 = await start('n2');
    await s.run(n2.put('own', 2));
    s.peers.lose(() => false);
    expect(await s.run(new Promise((resolve) => n2.on('closed', resolve)))).toMatchObject({ error: second });
    await expect(start('n2')).rejects.toMatchObject(second);
    const alone = await start('n2', ['n2']);
    await s.advance(3_000);
    expect(await s.run(alone.get('own'))).toBe(2);
    await addEmpty('n2');
  });
});

test.each([
  ['replaced', [{ reason: 'replaced' }]],
  ['damaged', [{ reason: 'damaged' }]],
  ['intact', []],
])('after a start on a disk that is %s, a new listener of dataLoss gets %j', async (disk, expected) => {
  const s = scenario();
  await s.startAll();
  await s.run(s.db('n1').put('k', 1, { w: 3 }));
  await s.run(s.crash('n3'));
  if (disk === 'replaced') s.disks.delete('n3');
  if (disk === 'damaged') s.disks.get('n3')!.damage(1);
  const db = await s.run(s.start('n3'));
  const events: unknown[] = [];
  db.on('dataLoss', (event) => events.push(event));
  db.on('closed', () => events.push('closed'));
  await s.advance(50);
  expect([events, [...db.node.keys()]]).toEqual([expected, ['k']]);
});

describe('a cluster that grew from one member', () => {
  const SPLIT = failure('StartupFailed', 'wrong-cluster', 'list its members (n1, n2, n3)');
  async function grown() {
    const s = scenario({ nodeOptions: { requestTimeoutMs: 200 } });
    expect(warningsOf(await s.run(s.start('n1', ['n1'])))).toEqual([]);
    for (const id of ['n2', 'n3']) await s.grow(id);
    await s.run(s.db('n1').put('k', 1, { w: 3 }));
    expect(['n1', 'n2'].map((id) => warningsOf(s.db(id)))).toEqual([['may-create-second-cluster'], []]);
    await s.wipe('n1');
    return s;
  }
  async function split() {
    const s = await grown();
    const second = await s.run(s.start('n1', ['n1']));
    const closed = await s.run(new Promise((resolve) => second.on('closed', resolve)));
    expect(closed).toMatchObject({ reason: 'failed', error: SPLIT });
    return s;
  }

  test('the first member stops if it has created a second cluster, and rejoins as the error describes', async () => {
    const s = await split();
    await expect(s.run(s.start('n1', ['n1']))).rejects.toMatchObject(SPLIT);
    await s.wipe('n1');
    expect([...(await s.run(s.start('n1'))).node.keys()]).toEqual(['k']);
  });

  test('the second cluster starts again once the first one is stopped', async () => {
    const s = await split();
    for (const id of ['n2', 'n3']) await s.run(s.crash(id));
    for (let starts = 0; starts < 2; starts++) expect((await s.run(s.start('n1', ['n1']))).health().ready).toBe(true);
  });

  test('a second cluster with a later ring does not make the members of the first one stop', async () => {
    const s = await grown();
    for (const id of ['n2', 'n3']) await s.run(s.crash(id));
    await s.run(s.start('n1', ['n1']));
    for (const id of ['n4', 'n5', 'n6']) await s.grow(id);
    await s.run(Promise.all([s.start('n2'), s.start('n3')]));
    expect([await s.run(s.db('n2').get('k')), s.db('n1').health().ready]).toEqual([1, true]);
  });
});

describe('a counter that outlives its disks', () => {
  /** Replaces the disks in turn until an addition fails. Returns the number of disks that have counted, and the error. */
  async function countUntilFull(s: ReturnType<typeof scenario>, ids: string[]) {
    await s.startAll(ids);
    for (let disks = 0; ; disks++) {
      const id = ids[disks % ids.length]!;
      await s.wipe(id);
      const db = await s.run(s.start(id, ids));
      const error = await s.run(db.getCounter('c/old').add(1)).catch((error) => error);
      if (error !== undefined) return { db, disks, error };
    }
  }

  async function expectLimit(idBytes: number, options: object, limit: number, code: string) {
    const s = scenario({ prefixes: { 'c/': 'counter' }, ...options });
    const ids = THREE.map((id) => id.padEnd(idBytes, 'x'));
    const { db, disks, error } = await countUntilFull(s, ids);
    expect([disks, error.name, error.code]).toEqual([limit, 'NotApplied', code]);
    expect(error.message).toMatch(/replaced disks.*Count under a new key, and add both/);

    await s.run(db.getCounter('c/new').add(1));
    expect(await s.run(Promise.all(['c/old', 'c/new'].map((key) => db.getCounter(key).get())))).toEqual([limit, 1]);
  }

  test('names the cause and a remedy that keeps the count', () =>
    expectLimit(2, { nodeOptions: { maxValueBytes: 16 } }, 2, 'size-limit'));

  test.each([
    [2, 256, 'entry-limit'],
    [36, 146, 'size-limit'],
  ])('with IDs of %i bytes, has room for %i disks', { tags: 'extended' }, (idBytes, limit, code) =>
    expectLimit(idBytes, {}, limit, code),
  );
});
