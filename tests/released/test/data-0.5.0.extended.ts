/** The current code reads exactly what release 0.5.0 read from its directories and backups, and continues to write. */

import { rm } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { openKv, restoreKv } from '@dsys/kv';
import * as pbft from '@dsys/pbft/service';
import { replayData } from '@dsys/raft/service';
import { connectSharded, replicateShard } from '@dsys/raft/shards';
import { describe, expect, test } from 'vitest';
import { must, NO_TIMEOUT_MS, THREE, until } from './clusters-0.0.0-beta.ts';
import { addressOf, type ClusterName, PROTOCOLS, REPLICATE, restoreService } from './clusters-0.1.0.ts';
import { SHARD_IDS, SHARDS, TTL_SECONDS } from './clusters-0.4.0.ts';
import {
  CLOCKED_IDLE_SECONDS,
  editedVisit,
  keysAndLeases,
  LISTS_1,
  LISTS_2,
  PAGES,
  PBFT_MEMBER,
  RESULT_BYTES,
  VISITS_1,
  VISITS_2,
} from './clusters-0.5.0.ts';
import { useReleasedData } from './released-data.ts';
import { pbftClusterIn } from './released-pbft.ts';

const data = useReleasedData('0.5.0');
const { backup, closedLater, dirOf, optionsOf, recorded, takeErrors, unpackCluster } = data;

const FORMS = ['log', 'snapshot'];
/** With manual activation, only the stored data can start a migration. */
const MANUAL = { activation: 'manual' } as const;

interface VisitCalls {
  readonly call: { visit(name: string): Promise<unknown> };
  readonly query: { contents(): Promise<{ names: string[] }> };
}

async function expectVisits({ call, query }: VisitCalls, sample: string): Promise<void> {
  const expected = await recorded<{ names: string[] }>(sample);
  expect(await query.contents()).toEqual(expected);
  await call.visit('new');
  expect((await query.contents()).names).toEqual(['new', ...expected.names]);
}

describe.each(PROTOCOLS)('replicate() on %s', (protocol) => {
  const sample = `${protocol}-types`;
  const start = async (name: ClusterName) =>
    closedLater(await REPLICATE[protocol]({ ...VISITS_2, ...optionsOf(name, 'n1', ['n1']), ...MANUAL }));

  test.each(FORMS)('a %s gives the migrated, deep state and its sketches, without the freed results', async (form) => {
    await unpackCluster(`${sample}-${form}`);
    const n1 = await start(`${protocol}-migrations`);
    await expectVisits(n1, sample);
    const { bytes } = await must('backed-up', n1.node.backup());
    expect((await buffer(bytes)).length).toBeLessThan(RESULT_BYTES);
  });

  test('a backup restores to the same state', async () => {
    await restoreService(protocol, backup(`${sample}.backup`), dirOf('n1'));
    await expectVisits(await start(`${protocol}-restored`), sample);
  });
});

describe('replicate() with three members', () => {
  const start = async (id: string, definition: typeof VISITS_1) =>
    closedLater(await REPLICATE.raft({ ...definition, ...optionsOf('raft-migrations', id, THREE), ...MANUAL }));

  test('an excluded member keeps its replaced state, and is repaired after a restart with the right code', async () => {
    await unpackCluster('diverged');
    const snapshot = await recorded<string>('diverged.replaced');
    const { state } = await replayData({ path: dirOf('n3'), snapshot, definition: VISITS_1 });
    expect(state.latest).toEqual({ name: 'edited', previous: { name: 'first', previous: null } });
    const [, , n3] = await Promise.all(THREE.map((id) => start(id, VISITS_1)));
    await until(() => n3!.health().ready);
    expect(n3!.health().warnings.map(({ code }) => code)).toContain('state-replaced');
    await expectVisits(n3!, 'diverged');
    expect(takeErrors()).toContain('n3: excluded this member');
  });

  test('a migration whose attempt was running is applied once', async () => {
    await unpackCluster('attempt-running');
    const members = await Promise.all(THREE.map((id) => start(id, VISITS_2)));
    await members[0]!.activate();
    await members[0]!.call.visit('new');
    const [first, ...others] = await Promise.all(members.map(({ query }) => query.contents()));
    expect(first!.names).toEqual(['new', expect.stringMatching(/^migrated at/), 'first']);
    expect(others).toEqual([first, first]);
  });

  test('a migration whose attempt expired has changed nothing, and still waits for the missing member', async () => {
    await unpackCluster('attempt-expired');
    const [n1, n2] = await Promise.all([start('n1', VISITS_2), start('n2', VISITS_2)]);
    await expectVisits(n1, 'attempt');
    for (const member of [n1, n2]) expect(member.status().release!.waitingFor).toMatchObject([{ id: 'n3' }]);
  });
});

describe('@dsys/kv', () => {
  async function expectKeys(name: ClusterName, idleSeconds: number): Promise<void> {
    const kv = closedLater(await openKv({ ...optionsOf(name, 'n1', ['n1']), history: 'manual' }));
    expect(await keysAndLeases(kv)).toEqual(await recorded('kv'));
    await kv.put('new', '', { ttlSeconds: TTL_SECONDS });
    for (const key of ['kept', 'overwritten', 'explicit', 'remote']) {
      const lease = (await kv.get(key))!.lease!;
      const { remainingSeconds } = (await kv.backend.leaseStatus(lease, false))!;
      expect(remainingSeconds, key).toBeLessThanOrEqual(TTL_SECONDS - idleSeconds);
      expect(remainingSeconds, key).toBeGreaterThan(TTL_SECONDS / 2);
      await kv.backend.revokeLease(lease);
    }
    expect((await kv.list({ prefix: '' })).entries.map(({ key }) => key)).toEqual(['new']);
  }

  test.each(FORMS)('a %s gives the keys with a TTL, and the idle times of their leases', async (form) => {
    await unpackCluster(`kv-${form}`);
    await expectKeys('kv', CLOCKED_IDLE_SECONDS);
  });

  test('a backup restores to the same keys and leases', async () => {
    const target = { name: 'kv-restored', id: 'n1', dir: dirOf('n1'), address: addressOf('kv-restored', 'n1') };
    await restoreKv({ ...target, backup: backup('kv.backup') });
    await expectKeys('kv-restored', 0);
  });
});

describe.each(FORMS)('shards, from a %s', (form) => {
  async function start(shard: number, lists: typeof LISTS_1, more = {}) {
    const { members: _, ...options } = optionsOf('shards', SHARD_IDS[shard]!, []);
    return closedLater(await replicateShard(lists, { ...options, ...MANUAL, shards: SHARDS, shard, ...more }));
  }
  async function open(sample: string, lists: typeof LISTS_1 = LISTS_1) {
    await unpackCluster(`${sample}-${form}`);
    await Promise.all([start(0, lists), start(1, lists)]);
    return closedLater(await connectSharded(lists, { name: 'shards', shards: SHARDS, timeoutMs: NO_TIMEOUT_MS }));
  }
  async function expectLists(db: Awaited<ReturnType<typeof open>>, expected: string[][]): Promise<void> {
    await db.at('ada', 'bob').append('new');
    expect(await db.at('ada', 'bob').read()).toEqual(expected.map((list) => [...list, 'new']));
  }

  test('an interrupted import resumes after the stored keys', async () => {
    const db = await open('shards-importing');
    expect((await db.status()).map(({ state }) => state)).toEqual(['importing', 'importing']);
    expect(await db.import(PAGES)).toEqual({ keys: 3, skippedKeys: 1 });
    expect(await db.at('cy').read()).toEqual(PAGES[0]!.map(([, list]) => list));
    await expectLists(db, [['imported'], ['imported']]);
  });

  test('the origins reveal a shard that has lost its disk', async () => {
    await unpackCluster(`shards-importing-${form}`);
    await rm(dirOf('n2'), { recursive: true });
    const [, emptied] = await Promise.all([start(0, LISTS_1), start(1, LISTS_1, { create: 'if-all-empty', log() {} })]);
    await until(() => emptied.status().shard.state !== 'opening');
    expect(emptied.status().shard.state).toBe('inconsistent');
  });

  test('a frozen service refuses commands until it is unfrozen', async () => {
    const db = await open('shards-frozen');
    for (const key of ['ada', 'bob']) await expect(db.at(key).append('refused')).rejects.toThrow('frozen');
    await db.unfreeze();
    await expectLists(db, await recorded('shards-frozen'));
  });

  test('a rejected migration has changed nothing, and can be rolled back', async () => {
    await expectLists(await open('shards-rejected'), await recorded('shards-frozen'));
  });

  test('a shard that has voted completes the migration with the stored time and seed', async () => {
    const db = await open('shards-voted', LISTS_2);
    await until(async () => (await db.status()).every(({ stateVersion }) => stateVersion === 2));
    await expectLists(db, await recorded('shards-voted'));
  });
});

describe('@dsys/pbft/service', () => {
  const { connect, own, restore, startAll } = pbftClusterIn(data);

  test('members restart with the checkpoint and the later calls, and serve the initial and the added client', async () => {
    await unpackCluster('pbft');
    await startAll();
    const [alice, bob] = await Promise.all([connect('alice'), connect('bob')]);
    await expectVisits({ call: bob.call, query: alice.query }, 'pbft');
  });

  test('a member whose command was edited does not match the recorded checksums, and refuses to start', async () => {
    await unpackCluster('pbft');
    const commands = { ...PBFT_MEMBER.commands, visit: editedVisit };
    const started = pbft.replicate({ ...PBFT_MEMBER, commands, ...own('n1'), log() {} });
    await expect(started.then(closedLater)).rejects.toMatchObject({ code: 'replay-mismatch' });
  });

  test('a cluster file with default settings keeps the hash that signatures and handshakes include', async () => {
    expect(pbft.checkClusterFile(await recorded('pbft-unused/cluster')).clusterId).toBe(await recorded('pbft-unused'));
  });

  test('a backup restores into directories whose keys are unused', async () => {
    const file = await restore('pbft');
    await startAll(file);
    await expectVisits(await connect('alice', file), 'pbft.backup');
  });
});
