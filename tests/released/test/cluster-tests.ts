/**
 * Tests of the samples that `standard-clusters.ts` describes. Each starts while n1 is down, so the quorum needs the member
 * that has missed the last writes.
 */

import { openKv } from '@dsys/kv';
import { openQuorum } from '@dsys/quorum/service';
import { connectSharded, defineSharded, replicateShard } from '@dsys/raft/shards';
import { expect, test } from 'vitest';
import { connectToPbft, replicateOnPbft } from './api.ts';
import { FOUR, NO_TIMEOUT_MS, THREE, until } from './clusters-0.0.0-beta.ts';
import { contentsOf, ledgerWith, type Protocol, QUORUM_STORE, REPLICATE, toJson } from './clusters-0.1.0.ts';
import { LISTS } from './clusters-0.4.0.ts';
import { keysAndLeases } from './clusters-0.5.0.ts';
import { FORMAT_LEVEL, MIN_FORMAT_LEVEL, PBFT_VERSION } from './levels.ts';
import type { ReleasedData } from './released-data.ts';
import { type Kind, NAMES, PBFT_LIST, pbftMemberOf, SHARDS_OF_THREE } from './standard-clusters.ts';

const CHECKS: Readonly<Record<Kind, (data: ReleasedData, contents: never) => Promise<void>>> = {
  raft: (data, contents) => checkService(data, contents, 'raft'),
  paxos: (data, contents) => checkService(data, contents, 'paxos'),
  kv: checkKv,
  shards: checkShards,
  quorum: checkQuorum,
  pbft: checkPbft,
};

/** Declares a test of the sample `cluster-KIND` for each kind. `suffix` is appended to the sample's name. */
export function testClusters(data: ReleasedData, kinds: readonly Kind[], suffix = ''): void {
  test.each(kinds)(`cluster-%s${suffix} opens whole without n1, accepts a write, and n1 catches up`, async (kind) => {
    const sample = `cluster-${kind}${suffix}`;
    await data.unpackCluster(sample);
    await CHECKS[kind](data, await data.recorded<never>(`${sample}/contents`));
  });
}

async function checkService({ closedLater, optionsOf }: ReleasedData, ledger: { balance: number }, protocol: Protocol) {
  const start = (id: string) =>
    REPLICATE[protocol]({ ...ledgerWith(1), ...optionsOf(NAMES[protocol], id, THREE) }).then(closedLater);

  const [n2, n3] = await Promise.all([start('n2'), start('n3')]);
  // The command changes the ledger before it throws, so it shows whether the level has risen before the first call.
  await expect(n2.call.deposit(-1)).rejects.toThrow('must not be negative');
  for (const member of [n2, n3]) expect(await member.read(toJson), member.id).toEqual(ledger);
  await n3.call.deposit(1);
  expect(n3.status().formatLevel.active).toBeGreaterThanOrEqual(MIN_FORMAT_LEVEL);
  expect(await n2.query.balance()).toBe(ledger.balance + 1);

  const n1 = await start('n1');
  expect(await n1.read(toJson)).toEqual(await n2.read(toJson));
  await until(() => n1.status().formatLevel.active === FORMAT_LEVEL);
  await n1.checkState();
  for (const member of [n1, n2, n3]) expect(codesOf(member), member.id).not.toMatch(/diverged|replay-mismatch/);
}

async function checkKv({ closedLater, optionsOf }: ReleasedData, contents: unknown) {
  const start = (id: string) => openKv({ ...optionsOf(NAMES.kv, id, THREE), history: 'manual' }).then(closedLater);

  const [n2, n3] = await Promise.all([start('n2'), start('n3')]);
  for (const kv of [n2, n3]) expect(await keysAndLeases(kv), kv.id).toEqual(contents);
  for (const stage of ['first', 'second', 'missed']) expect(await n3.tryLock(`${stage}/lock`), stage).toBeNull();
  const { revision } = await n3.put('new', '', { ttlSeconds: 600 });
  expect(n3.status().formatLevel.active).toBeGreaterThanOrEqual(MIN_FORMAT_LEVEL);

  const n1 = await start('n1');
  expect((await n1.get('new'))?.modRevision).toBe(revision);
  await n2.backend.sync();
  const hashes = await Promise.all([n1, n2, n3].map(async (kv) => (await kv.backend.hash(revision)).hash));
  expect(new Set(hashes).size).toBe(1);
}

async function checkShards({ closedLater, dirOf, optionsOf }: ReleasedData, contents: string[][]) {
  const lists = defineSharded(LISTS);
  function startMachine(id: string) {
    const { members: _, ...options } = optionsOf(NAMES.shards, id, []);
    const start = (shard: number) =>
      replicateShard(lists, { ...options, dir: dirOf(`${id}-shard-${shard}`), shards: SHARDS_OF_THREE, shard });
    return Promise.all([0, 1].map((shard) => start(shard).then(closedLater)));
  }

  const [n2, n3] = await Promise.all([startMachine('n2'), startMachine('n3')]);
  const db = await connectSharded(lists, { name: NAMES.shards, shards: SHARDS_OF_THREE, timeoutMs: NO_TIMEOUT_MS });
  const both = closedLater(db).at('ada', 'bob');
  expect(await both.read()).toEqual(contents);
  await both.append('new');
  await until(() => [...n2, ...n3].every((member) => member.status().formatLevel.active >= MIN_FORMAT_LEVEL));

  // Without n2, each shard needs n1 for a write.
  const n1 = await startMachine('n1');
  await Promise.all(n2.map((member) => member.close()));
  await both.append('with n1');
  expect(await both.read()).toEqual(contents.map((list) => [...list, 'new', 'with n1']));
  for (const member of n1) {
    await member.checkState();
    expect(codesOf(member)).not.toMatch(/diverged|replay-mismatch/);
  }
}

/** The quorum store has no format level. */
async function checkQuorum({ closedLater, optionsOf }: ReleasedData, contents: unknown) {
  const start = (id: string) =>
    openQuorum({ ...QUORUM_STORE, ...optionsOf(NAMES.quorum, id, THREE) }).then(closedLater);

  const [n2, n3] = await Promise.all([start('n2'), start('n3')]);
  for (const store of [n2, n3]) expect(await contentsOf(store), store.id).toEqual(contents);
  await n3.put('new', 'written without n1');

  const n1 = await start('n1');
  await until(() => [...n1.node.keys()].includes('new'));
  expect(await contentsOf(n1)).toEqual(await contentsOf(n2));
}

/** PBFT has four members. Its format version rises only when all of them consent, so not before n1 returns. */
async function checkPbft({ closedLater, dirOf, optionsOf }: ReleasedData, items: string[]) {
  const cluster = dirOf('cluster.json');
  function own(name: string) {
    const { dir, log } = optionsOf(NAMES.pbft, name, []);
    return { dir, log };
  }
  const start = (id: string) => replicateOnPbft({ ...pbftMemberOf(cluster), ...own(id) }).then(closedLater);

  const others = await Promise.all(FOUR.slice(1).map(start));
  // Request timestamps come from the clock. The writer did not use this client, so the date does not matter.
  const bob = closedLater(
    await connectToPbft({ definition: PBFT_LIST, cluster, ...own('bob'), timeoutMs: NO_TIMEOUT_MS }),
  );
  expect(await bob.query.list()).toEqual(items);
  expect(await bob.call.add('new')).toBe(items.length + 1);

  const { executed } = others[0]!.node.status();
  const n1 = await start('n1');
  await until(() => n1.node.status().executed >= executed);
  await until(() => [n1, ...others].every(({ formatVersion }) => formatVersion === PBFT_VERSION));
  expect(await bob.query.list()).toEqual([...items, 'new']);
}

const codesOf = (member: { health(): { readonly warnings: readonly { readonly code: string }[] } }): string =>
  `${member.health().warnings.map(({ code }) => code)}`;
