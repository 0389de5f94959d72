/**
 * The current code reads exactly what release 0.1.0 read from the directories and backups that it wrote. The members
 * restart at their recorded addresses.
 */

import { type KvMember, type Run, restoreKv } from '@dsys/kv';
import { PbftClient } from '@dsys/pbft/clients';
import { openBackup, PbftNode, type PbftNodeOptions, restoreReplica, serveClients } from '@dsys/pbft/driver';
import { openStoreBackup } from '@dsys/quorum';
import { restoreStore } from '@dsys/quorum/driver';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { describe, expect, test } from 'vitest';
import { openKv, openQuorum } from './api.ts';
import {
  CLIENT_KEYS,
  FOUR,
  NO_TIMEOUT_MS,
  PBFT_CLIENTS,
  PBFT_CLUSTER,
  replicaKey,
  THREE,
  until,
} from './clusters-0.0.0-beta.ts';
import {
  ADDED_CLIENT_KEY,
  addressOf,
  type ClusterName,
  contentsOf,
  historyOf,
  keysAt,
  ledgerWith,
  PROTOCOLS,
  QUORUM_STORE,
  REPLICATE,
  ROTATED_KEY,
  restoreService,
  SEGMENT_BYTES,
  toJson,
} from './clusters-0.1.0.ts';
import { JOB_PERIOD_MS } from './clusters-0.4.0.ts';
import { decode, encode, Store } from './json-store.ts';
import { useReleasedData } from './released-data.ts';

const { backup, closedLater, dirOf, optionsOf, recorded, takeErrors, unpackCluster } = useReleasedData('0.1.0');

describe.each(PROTOCOLS)('replicate() on %s', (protocol) => {
  type Application = ReturnType<typeof ledgerWith>;
  type Member = Awaited<ReturnType<typeof start>>;
  const start = async (name: ClusterName, id: string, ids: readonly string[], application: Application) =>
    closedLater(await REPLICATE[protocol]({ ...application, ...optionsOf(name, id, ids), checkIntervalMs: 100 }));

  async function restart(name: ClusterName, applications: readonly Application[]): Promise<Member[]> {
    await unpackCluster(name);
    const ids = THREE.slice(0, applications.length);
    return Promise.all(ids.map((id, i) => start(name, id, ids, applications[i]!)));
  }

  /** Checks each member's state against the release's, and that a new deposit runs in this version on all of them. */
  async function expectLedger(members: readonly Member[], name: string, version: number): Promise<void> {
    const expected = await recorded<{ balance: number; deposits: { index: number }[] }>(name);
    for (const member of members) expect(await member.read(toJson), member.id).toEqual(expected);
    expect(await members.at(-1)!.call.deposit(1)).toBeGreaterThan(expected.deposits.at(-1)!.index);
    for (const member of members) expect(await member.query.balance(), member.id).toBe(expected.balance + version);
  }

  test('a cluster replays each command in its original version, and matches the recorded checksum', async () => {
    const members = await restart(`${protocol}-versions`, Array(3).fill(ledgerWith(1, 2, 3)));
    await expectLedger(members, `${protocol}-versions`, 3);
    for (const member of members) expect(member.health().warnings).toEqual([]);
  });

  test('a cluster whose version of a command was lowered by a rollback replays as it ran', async () => {
    const members = await restart(`${protocol}-rollback`, [ledgerWith(1, 2), ledgerWith(1, 2), ledgerWith(1)]);
    const versions = await members[0]!.read(({ deposits }) => deposits.map(({ version }) => version).join(''));
    expect(versions).toMatch(/^1+2+1+$/);
    await expectLedger(members, `${protocol}-rollback`, 1);
    for (const member of members) expect(member.health().warnings).toEqual([]);
  });

  test('a cluster whose command was edited after the recorded checksum still starts, as in the release', async () => {
    const members = await restart(`${protocol}-versions`, Array(3).fill(ledgerWith(1, 2, 4)));
    const before = await members[0]!.query.balance();
    expect(before).not.toBe((await recorded<{ balance: number }>(`${protocol}-versions`)).balance);
    await members[1]!.call.deposit(1);
    expect(await members[2]!.query.balance()).toBe(before + 4);
    takeErrors(); // A member may report the mismatch.
  });

  test('a cluster restarts with its learner and its invitation, which both can still be used', async () => {
    const name = `${protocol}-learner` as const;
    const members = await restart(name, Array(3).fill(ledgerWith(1)));
    const n1 = members[0]!;
    expect(await n1.members.list()).toMatchObject([
      { state: 'invited', address: addressOf(name, 'n4') },
      { id: 'n1', state: 'voter' },
      { id: 'n2', state: 'voter' },
      { id: 'n3', state: 'learner' },
    ]);
    members.push(await start(name, 'n4', FOUR, ledgerWith(1)));
    await n1.members.promote('n3');
    await expectLedger(members, name, 1);
    expect(await n1.members.list()).toMatchObject(FOUR.map((id) => ({ id, state: 'voter' })));
  });

  test('a cluster that the release restored from a backup restarts with the same state', async () => {
    await expectLedger(await restart(`${protocol}-restored`, [ledgerWith(1, 2)]), `${protocol}-restored`, 2);
  });

  test.each([
    ['versions', ledgerWith(1, 2), 2],
    ['learner', ledgerWith(1), 1],
  ])('the backup "%s" restores to a cluster that has the state and accepts commands', async (from, code, version) => {
    const file = `${protocol}-${from}.backup`;
    await restoreService(protocol, backup(file), dirOf('n1'));
    const n1 = await start(`${protocol}-restored`, 'n1', ['n1'], code);
    await expectLedger([n1], file, version);
    expect(await n1.members.list()).toMatchObject([{ id: 'n1', state: 'voter' }]);
  });
});

describe('@dsys/kv', () => {
  type Tokens = Readonly<Record<string, number>>;
  const start = async (name: ClusterName, id: string, ids: readonly string[]) =>
    closedLater(await openKv({ ...optionsOf(name, id, ids), history: 'manual' }));

  /** Checks that each lock is held until its lease is revoked, and that the next holder has a higher token. */
  async function expectLocks(kv: KvMember, tokens: Tokens): Promise<void> {
    for (const [name, token] of Object.entries(tokens)) {
      expect(await kv.tryLock(`locks/${name}`)).toBeNull();
      const holder = (await kv.list({ prefix: `locks/${name}/` })).entries[0]!;
      expect(holder.createRevision).toBe(token);
      expect(await kv.backend.renewLease(holder.lease!)).toBe(3_600);
      await kv.backend.revokeLease(holder.lease!);
      expect(await kv.withLock(`locks/${name}`, (next) => next.token)).toBeGreaterThan(token);
    }
  }

  test('a cluster restarts with its history, compaction point, leases and locks', async () => {
    const { compactRevision, revision, history, locks } = await recorded<{
      compactRevision: number;
      revision: number;
      history: unknown;
      locks: Tokens;
    }>('kv');
    await unpackCluster('kv');
    const members = await Promise.all(THREE.map((id) => start('kv', id, THREE)));
    for (const kv of members) {
      expect(await historyOf(kv, compactRevision, revision), kv.id).toEqual(history);
      await expect(keysAt(kv, compactRevision - 1)).rejects.toMatchObject({ name: 'Compacted' });
    }
    const n3 = members[2]!;
    // The holder of this lease was killed, so the first change after the restart is its expiry.
    const events: string[] = [];
    for await (const { type, key } of n3.watch({ prefix: '', fromRevision: revision }))
      if (events.push(`${type} ${key}`) === 2) break;
    expect(events).toEqual(['put short-lived', 'delete short-lived']);
    expect(await n3.backend.listLeases()).toHaveLength(4);
    await expectLocks(n3, locks);
  });

  test('a cluster that the release restored from a backup keeps its raised revision', async () => {
    const { revision, keys } = await recorded<{ revision: number; keys: unknown }>('kv-restored');
    await unpackCluster('kv-restored');
    const kv = await start('kv-restored', 'n1', ['n1']);
    expect(await keysAt(kv)).toEqual(keys);
    expect((await kv.put('next', '')).revision).toBe(revision + 1);
  });

  test('jobs continue after their last run, with higher tokens', async () => {
    const runs = await recorded<Record<string, Pick<Run, 'tick' | 'token'>>>('kv-jobs/contents');
    await unpackCluster('kv-jobs');
    const kv = await start('kv', 'n1', ['n1']);

    const repeated: Run[] = [];
    kv.every('rare', JOB_PERIOD_MS, (run) => void repeated.push(run));
    const next = await new Promise<Run>((resolve) => kv.every('frequent', 100, resolve));
    await new Promise((resolve) => kv.every('new', 100, resolve));

    expect(next.tick).toBeGreaterThan(runs.frequent!.tick);
    expect(next.token).toBeGreaterThan(runs.frequent!.token);
    expect(repeated).toEqual([]);
  });

  test('a backup restores to a cluster that has the keys, leases and locks', async () => {
    const { keys, locks } = await recorded<{ keys: unknown; locks: Tokens }>('kv.backup');
    const target = { name: 'kv-restored', id: 'n1', dir: dirOf('n1'), address: addressOf('kv-restored', 'n1') };
    await restoreKv({ ...target, backup: backup('kv.backup') });
    const kv = await start('kv-restored', 'n1', ['n1']);
    expect(await keysAt(kv)).toEqual(keys);
    await expectLocks(kv, locks);
  });
});

describe('openQuorum()', () => {
  const start = async (name: ClusterName, id: string, ids: readonly string[], options = QUORUM_STORE) =>
    closedLater(await openQuorum({ ...options, ...optionsOf(name, id, ids) }));

  test('a cluster restarts with its keys, and with the member and the prefix that were added', async () => {
    await unpackCluster('quorum');
    const stores = await Promise.all(FOUR.map((id) => start('quorum', id, FOUR)));
    for (const store of stores) {
      expect(await store.members.list()).toMatchObject(FOUR.map((id) => ({ id, state: 'active' })));
      await until(async () => (await store.members.list()).every(({ isDown }) => !isDown));
      expect(await contentsOf(store), store.id).toEqual(await recorded('quorum'));
    }
    await stores[0]!.getCounter('added/a').add(1);
    expect(await stores[3]!.getCounter('added/a').get()).toBe(8);
  });

  test('a backup restores to a cluster that has all keys and accepts writes', async () => {
    const target = { cluster: 'quorum-restored', member: { id: 'n1', address: addressOf('quorum-restored', 'n1') } };
    const storage = await openLog(dirOf('n1'), { segmentBytes: SEGMENT_BYTES });
    await restoreStore(storage, target, await openStoreBackup(backup('quorum.backup')));
    await storage.close();
    const prefixes = { ...QUORUM_STORE.prefixes, 'added/': 'counter' } as const;
    const store = await start('quorum-restored', 'n1', ['n1'], { ...QUORUM_STORE, prefixes });
    expect(await contentsOf(store)).toEqual(await recorded('quorum.backup'));
    await store.put('cart', 'both');
    expect(await store.get('cart')).toBe('both');
  });
});

describe('PBFT', () => {
  type Cluster = PbftNodeOptions['cluster'];

  /** Restarts four replicas, and returns their total after a client has added 1 to it. */
  async function restartAndAdd(cluster: Cluster, keyOf: typeof replicaKey, key: typeof ROTATED_KEY, total: number) {
    const [network, clientNetwork] = [memoryNetwork(), memoryNetwork()];
    const stores = FOUR.map(() => new Store());
    for (const [i, id] of FOUR.entries()) {
      const storage = await openLog(dirOf(id), { create: 'never' });
      const own = { id, key: keyOf(id), storage, transport: network.join(id), stateMachine: stores[i]! };
      const options = { cluster, clients: PBFT_CLIENTS, threads: 0, viewChangeTimeoutMs: 60_000 };
      serveClients(closedLater(await PbftNode.restart({ ...options, ...own })), clientNetwork.join(id));
    }
    await until(() => stores.every((store) => store.get('total') === total));
    const transport = clientNetwork.join(`${key.publicKey}`);
    const client = closedLater(PbftClient.open({ cluster, key, transport, timeoutMs: NO_TIMEOUT_MS }));
    const result = await client.propose(encode({ op: 'add', key: 'total', value: 1 }));
    return result.outcome === 'applied' && decode(result.answer);
  }

  // Request timestamps come from the clock. Clients that the writer did not use keep the tests independent of the date.
  test('a cluster restarts with its bundled requests, its rotated key and its added client', async () => {
    const total = await recorded<number>('pbft');
    await unpackCluster('pbft');
    const keyOf = (id: string) => (id === 'n4' ? ROTATED_KEY : replicaKey(id));
    expect(await restartAndAdd(PBFT_CLUSTER, keyOf, ADDED_CLIENT_KEY, total)).toBe(total + 1);
  });

  test('a backup from after a reconfiguration is verified, and restores to a cluster that executes requests', async () => {
    const total = await recorded<number>('pbft.backup');
    const { checkpoint, configuration } = await openBackup(backup('pbft.backup'), PBFT_CLUSTER);
    expect(configuration.epoch).toBe(1);
    const cluster = { ...PBFT_CLUSTER, name: 'restored', restoredFrom: checkpoint };
    for (const id of FOUR) {
      const storage = await openLog(dirOf(id), { segmentBytes: SEGMENT_BYTES });
      await restoreReplica(storage, backup('pbft.backup'), { cluster, id });
      await storage.close();
    }
    expect(await restartAndAdd(cluster, replicaKey, CLIENT_KEYS.bob, total)).toBe(total + 1);
  });
});
