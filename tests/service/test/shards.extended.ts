import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { freePort } from '@dsys/machine-kit/ports';
import { openBackup, recoverFromSurvivor } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import { connectSharded, replicateShard } from '@dsys/raft/shards';
import { openLog } from '@dsys/wal/file';
import { expect, onTestFinished, test } from 'vitest';
import { bank, bankInCents } from '../sharded-bank.ts';
import { collect, shardedBank } from './sharded-cluster.ts';
import { secretOf } from './tcp-cluster.ts';
import { IDS } from './virtual-cluster.ts';

const TIMEOUT_MS = 600_000;
const keysFrom = (first: number, count: number) => Array.from({ length: count }, (_, i) => `account ${first + i}`);

test.each([
  ['Raft', 100_000, 'automatic'],
  ['Multi-Paxos', 2_000, 'manual'],
])(
  '%s keeps %i keys through a lost disk, a move and a migration (%s) under load',
  { timeout: TIMEOUT_MS },
  async (protocol, count, activation) => {
    const { cluster, clock, db, run, advance, balances } = await shardedBank(
      { members: IDS, activation, checkIntervalMs: 0 },
      protocol,
    );
    for (let first = 0; first < count; first += 100) await run(db.at(...keysFrom(first, 100)).deposit(1));
    await run(db.at('ada').deposit(9_900));
    await run(db.at('bob').deposit(20));
    let transfers = 0;
    let isLoaded = true;
    const load = (async () => {
      for (; isLoaded; transfers++) {
        await db.at('ada', 'bob').transfer(1);
        await new Promise<void>((resolve) => clock.wakeAfter(200, resolve));
      }
    })();
    const [first, second] = [cluster.shard(0), cluster.shard(1)];
    for (const shard of [first, second]) for (const id of IDS) await run(shard.member(id).snapshot());
    await run(first.wipe('n1'));
    await run(first.restart('n1'));
    await run(second.member('n2').members.add('n4', 'n4'));
    await run(second.restart('n4'));
    await run(second.member('n2').members.remove('n1'));
    for (const id of IDS) await run(first.restart(id, { definition: bankInCents }));
    for (const id of ['n2', 'n3', 'n4']) await run(second.restart(id, { definition: bankInCents }));
    if (activation === 'manual') for (const shard of [first, second]) await run(shard.member('n2').activate());
    await advance(6_000);
    await run(first.member('n3').snapshot());
    await run(first.restart('n3', { definition: { ...bankInCents, previous: undefined, migrate: undefined } }));
    isLoaded = false;
    await run(load);
    expect(transfers).toBeGreaterThan(10);
    expect(await balances()).toEqual([10_000 - transfers, 20 + transfers]);
    const exported = await run(collect(db.as(bankInCents).export()));
    expect([exported.length, new Map(exported).size]).toEqual([count + 2, count + 2]);
    expect(exported.filter(([, { cents }]) => cents === 100)).toHaveLength(count);
  },
);

test('over TCP, a wrong layout is refused, and only matching backups open', { timeout: TIMEOUT_MS }, async () => {
  const root = mkdtempSync(join(tmpdir(), 'dsys-shards-'));
  const newAddress = async () => `127.0.0.1:${await freePort()}`;
  const shards = [{ n1: await newAddress() }, { n1: await newAddress() }];
  const admins = [await newAddress(), await newAddress()];
  const running: { close(): Promise<void> }[] = [];
  const track = <T extends (typeof running)[number]>(each: T) => running[running.push(each) - 1] as T;
  const stopAll = () => Promise.all(running.splice(0).map((each) => each.close()));
  onTestFinished(() => stopAll().then(() => rmSync(root, { recursive: true, force: true })));
  const common = { shards, timeoutMs: TIMEOUT_MS };
  const member = {
    ...common,
    id: 'n1',
    create: 'if-all-empty',
    secret: secretOf('node'),
    clientSecret: secretOf('client'),
    log() {},
  } as const;
  const dirOf = (name: string, shard: number) => join(root, `${name}-${shard}`);
  const start = (name: string, shard: number, more = {}) =>
    replicateShard(bank, {
      ...member,
      name,
      shard,
      dir: dirOf(name, shard),
      admin: { listen: admins[shard], token: secretOf('admin') },
      ...more,
    }).then(track);
  const connect = (name: string, more = {}) =>
    connectSharded(bank, { ...common, name, secret: member.clientSecret, ...more }).then(track);
  const restore = async (name: string, backups: Uint8Array[][]) => {
    await stopAll();
    for (const [shard, chunks] of backups.entries()) {
      const { records, bytes } = await openBackup(Readable.from(chunks));
      const target = {
        to: { cluster: `${name}-${shard}-of-2` },
        member: { id: 'n1', incarnation: 1, address: shards[shard]!.n1 },
      };
      const storage = await openLog(dirOf(name, shard));
      await restoreCluster(storage, recoverFromSurvivor(records, target), bytes);
      await storage.close();
      await start(name, shard);
    }
    return connect(name);
  };

  const members = [await start('bank', 0), await start('bank', 1)];
  const backUp = () =>
    Promise.all(members.map(async ({ node }) => Readable.from((await node.backup()).bytes).toArray()));
  for (const wrong of [shards.toReversed(), shards.slice(0, 1)])
    await expect(connect('bank', { shards: wrong })).rejects.toMatchObject({ code: 'wrong-cluster' });
  await expect(start('bank', 2)).rejects.toThrow(/shard must be/);
  await expect(start('bank', 0, { maxCommandBytes: 4_096 })).rejects.toThrow(/maxCommandBytes/);
  const db = await connect('bank');
  await db.at('ada').deposit(100);
  await db.at('ada', 'bob').transfer(30);
  const monday = await db.pauseTransactions(backUp, { maxPauseMs: TIMEOUT_MS });
  await db.at('ada', 'bob').transfer(30);
  const tuesday = await db.pauseTransactions(backUp, { maxPauseMs: TIMEOUT_MS });
  await stopAll();
  await expect(start('bank', 1, { dir: dirOf('bank', 0) })).rejects.toMatchObject({ code: 'wrong-directory' });

  expect(await (await restore('matching', monday)).at('ada', 'bob').balances()).toEqual([70, 30]);
  await expect(restore('swapped', monday.toReversed())).rejects.toThrow(/belongs to shard 1 of 2/);
  const mixed = await restore('mixed', [monday[0]!, tuesday[1]!]);
  for (const key of ['ada', 'bob']) await expect(mixed.at(key).balances()).rejects.toThrow(/does not match/);
  const headers = { authorization: `Bearer ${secretOf('admin')}` };
  const adminStatus = async () => (await fetch(`http://${admins[0]}/status`, { headers })).json();
  await expect.poll(adminStatus, { timeout: 60_000 }).toMatchObject({
    service: { shard: { state: 'inconsistent' } },
    health: { warnings: expect.arrayContaining([expect.objectContaining({ code: 'shard-inconsistent' })]) },
  });
  await mixed.acceptDataLoss();
  expect(await mixed.at('ada', 'bob').balances()).toEqual([70, 60]);
});

test('connectSharded names the members that answer but are not ready', { timeout: TIMEOUT_MS }, async () => {
  const root = mkdtempSync(join(tmpdir(), 'dsys-shards-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const shards = [{ n1: `127.0.0.1:${await freePort()}`, n2: `127.0.0.1:${await freePort()}` }];
  const common = { name: 'bank', shards, log() {} };
  const start = (id: string, signal?: AbortSignal) =>
    replicateShard(bank, { ...common, shard: 0, id, dir: join(root, id), signal });
  for (const member of await Promise.all([start('n1'), start('n2')])) await member.close();

  // Without n2, n1 waits for a majority.
  const stop = new AbortController();
  const waiting = start('n1', stop.signal).catch(() => undefined);
  try {
    const failure = () => connectSharded(bank, { ...common, timeoutMs: 1_000 }).catch((error) => error.message);
    await expect
      .poll(failure, { timeout: 60_000 })
      .toMatch(/No shard is reachable.*n1: it is not ready.*log or health/);
  } finally {
    stop.abort();
    await waiting;
  }
});
