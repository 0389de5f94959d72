/** The current code reads exactly what release 0.4.0 read from the directories, backups and JSON that it wrote. */

import { type KvMember, openKv, type Run, restoreKv } from '@dsys/kv';
import { connectSharded, defineSharded, replicateShard } from '@dsys/raft/shards';
import { describe, expect, test } from 'vitest';
import { NO_TIMEOUT_MS, THREE } from './clusters-0.0.0-beta.ts';
import { addressOf, type ClusterName, PROTOCOLS, REPLICATE, restoreService, toJson } from './clusters-0.1.0.ts';
import {
  IDLE_SECONDS,
  JOB_OPTIONS,
  JOB_PERIOD_MS,
  keysAndJobs,
  LEDGER_2,
  LEDGER_3,
  LISTS,
  SHARD_IDS,
  SHARDS,
  TTL_SECONDS,
} from './clusters-0.4.0.ts';
import { FORMAT_LEVEL } from './levels.ts';
import { useReleasedData } from './released-data.ts';
import { answersOf, SKETCHES } from './sketches-0.4.0.ts';

const { backup, closedLater, dirOf, optionsOf, recorded, takeErrors, unpackCluster } = useReleasedData('0.4.0');

describe.each(PROTOCOLS)('replicate() on %s', (protocol) => {
  const name = `${protocol}-migrations` as const;

  test.each([name, `${name}-interrupted`])('%s replays to the same state', async (sample) => {
    const expected = await recorded<{ balance: number }>(sample);
    await unpackCluster(sample);
    // With manual activation, only the stored log can start a migration.
    const options = { ...optionsOf(name, 'n1', ['n1']), activation: 'manual' } as const;
    const n1 = closedLater(await REPLICATE[protocol]({ ...LEDGER_3, ...options }));
    expect(await n1.read(toJson)).toEqual(expected);
    await n1.call.deposit(1);
    expect(await n1.query.balance()).toBe(expected.balance + 3);
    expect(n1.status().formatLevel.active).toBe(FORMAT_LEVEL);
  });

  test('a member whose command was edited does not match the recorded checksum, and refuses to start', async () => {
    await unpackCluster(name);
    const edited = { ...LEDGER_3, commands: LEDGER_2.commands, ...optionsOf(name, 'n1', ['n1']), log() {} };
    await expect(REPLICATE[protocol](edited).then(closedLater)).rejects.toMatchObject({
      cause: { code: 'replay-mismatch' },
    });
  });

  test('a backup restores to a cluster that has the migrated state, and does not migrate it again', async () => {
    const expected = await recorded<{ balance: number }>(`${name}.backup`);
    await restoreService(protocol, backup(`${name}.backup`), dirOf('n1'));
    const n1 = closedLater(
      await REPLICATE[protocol]({ ...LEDGER_2, ...optionsOf(`${protocol}-restored`, 'n1', ['n1']) }),
    );
    expect(await n1.read(toJson)).toEqual(expected);
    await n1.call.deposit(1);
    expect(await n1.query.balance()).toBe(expected.balance + 2);
    expect(n1.status().formatLevel.active).toBe(FORMAT_LEVEL);
  });
});

describe('@dsys/kv', () => {
  const start = async (name: ClusterName, id: string, ids: readonly string[]) =>
    closedLater(await openKv({ ...optionsOf(name, id, ids), history: 'manual' }));

  /** Checks that the permits and the running job belong to the killed process until its leases end. */
  async function expectRecipes(kv: KvMember, prefixes: readonly string[]): Promise<void> {
    const tryAcquire = (prefix: string) =>
      kv.semaphore(`${prefix}/semaphore`, 2).tryAcquire({ ttlSeconds: TTL_SECONDS });
    for (const prefix of prefixes) {
      expect(await tryAcquire(prefix)).toBeNull();
      expect(await kv.tryLock(`${prefix}/running`)).toBeNull();
    }
    const { entries } = await kv.list({ prefix: '' });
    for (const lease of new Set(entries.map((entry) => entry.lease))) if (lease) await kv.backend.revokeLease(lease);
    for (const prefix of prefixes) {
      expect(await tryAcquire(prefix)).not.toBeNull();
      const name = `${prefix}/running`;
      const { scheduledMs, token } = (await kv.listJobs({ prefix: name }))[0]!.lastRun!;
      const retry = await new Promise<Run>((resolve) => kv.every(name, JOB_PERIOD_MS, resolve, JOB_OPTIONS));
      expect(retry).toMatchObject({ attempt: 2, scheduledMs });
      expect(retry.token).toBeGreaterThan(token);
      expect(takeErrors(), 'the report of the interrupted run').toEqual(['n1: job run failed']);
    }
  }

  test('a cluster restarts with its lease checkpoints and semaphores, and retries its interrupted jobs', async () => {
    await unpackCluster('kv');
    const members = await Promise.all(THREE.map((id) => start('kv', id, THREE)));
    for (const kv of members) expect(await keysAndJobs(kv), kv.id).toEqual(await recorded('kv'));
    const n1 = members[0]!;
    for (const key of ['before/abandoned', 'after/abandoned']) {
      const status = await n1.backend.leaseStatus((await n1.get(key))!.lease!, false);
      expect(status!.remainingSeconds, key).toBeLessThanOrEqual(TTL_SECONDS - IDLE_SECONDS);
    }
    await expectRecipes(n1, ['before', 'after']);
  });

  test('a backup restores to a cluster that has the semaphore, and retries the interrupted job', async () => {
    const target = { name: 'kv-restored', id: 'n1', dir: dirOf('n1'), address: addressOf('kv-restored', 'n1') };
    await restoreKv({ ...target, backup: backup('kv.backup') });
    const kv = await start('kv-restored', 'n1', ['n1']);
    expect(await keysAndJobs(kv)).toEqual(await recorded('kv.backup'));
    await expectRecipes(kv, ['before']);
  });
});

test('shards complete the open transactions that had committed, and abort the other', async () => {
  await unpackCluster('shards');
  const lists = defineSharded(LISTS);
  async function start(shard: number) {
    const { members: _, ...options } = optionsOf('shards', SHARD_IDS[shard]!, []);
    return closedLater(await replicateShard(lists, { ...options, shards: SHARDS, shard }));
  }
  const participant = await start(0);
  expect(participant.status().shard.locks.map(({ key }) => key)).toEqual(['ada', 'cy', 'hal']);
  await start(1);
  const db = closedLater(await connectSharded(lists, { name: 'shards', shards: SHARDS, timeoutMs: NO_TIMEOUT_MS }));
  const all = db.at('ada', 'cy', 'hal', 'bob');
  await all.append('new');
  expect(await all.read()).toEqual([
    ['finished', 'in the snapshot', 'new'],
    ['finished', 'in the log', 'new'],
    ['finished', 'new'],
    ['finished', 'in the snapshot', 'in the log', 'new'],
  ]);
});

test.each(Object.entries(SKETCHES))('the JSON of the sketch %s restores to the same answers', async (name, type) => {
  const { json, answers } = (await recorded<Record<string, { json: never; answers: string }>>('sketches'))[name]!;
  expect(answersOf(type.fromJSON(json))).toBe(answers);
});
