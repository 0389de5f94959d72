/** Writes the samples that `standard-clusters.ts` describes. Each has the contents that the release read in `contents.json`. */
import { writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KvMember } from '@dsys/kv';
import * as api from './api.ts';
import { FOUR, THREE, until } from './clusters-0.0.0-beta.ts';
import {
  addressesOf,
  contentsOf,
  ledgerWith,
  type Protocol,
  QUORUM_STORE,
  REPLICATE,
  toJson,
  valueOfEveryType,
} from './clusters-0.1.0.ts';
import { LISTS, TTL_SECONDS } from './clusters-0.4.0.ts';
import { keysAndLeases } from './clusters-0.5.0.ts';
import { copySample, folder, optionsOf, record, removeSample } from './data-writer.ts';
import { RELEASED_PBFT_VERSION } from './releases.ts';
import { type Kind, NAMES, type PBFT_LIST, pbftMemberOf, SHARDS_OF_THREE } from './standard-clusters.ts';
import { closeAll, initPbft } from './writer-steps.ts';

type LogMember = Pick<KvMember, 'id' | 'node' | 'close'>;

/** `heldAt` is the format level, or PBFT's version, at which an option holds the cluster. */
export const WRITERS: Readonly<Record<Kind, (heldAt?: number) => Promise<void>>> = {
  raft: (heldAt) => writeService('raft', heldAt),
  paxos: (heldAt) => writeService('paxos', heldAt),
  kv: writeKv,
  shards: writeShards,
  quorum: writeQuorum,
  pbft: writePbft,
};

async function writeService(protocol: Protocol, maxFormatLevel?: number): Promise<void> {
  const start = async (id: string) =>
    REPLICATE[protocol]({
      ...ledgerWith(1),
      ...(await memberOptions(protocol, id)),
      maxFormatLevel,
      checkIntervalMs: 200,
    });
  const members = await Promise.all(THREE.map(start));
  const n1 = members[0]!;

  const name = NAMES[protocol];
  const client = await api.connect<ReturnType<typeof ledgerWith>>({ name, members: addressesOf(name, THREE) });
  await writeInStages(members, async (stage) => {
    // Concurrent calls share an entry, and the negative deposit throws.
    await Promise.allSettled([1, 2, -1, 3].map((cents) => n1.call.deposit(cents)));
    await client.call.note(stage, valueOfEveryType());
    await sleep(600); // The members log their checksums.
  });
  await finish(protocol, await n1.read(toJson), [client, ...members], maxFormatLevel);
}

async function writeKv(maxFormatLevel?: number): Promise<void> {
  const start = async (id: string) =>
    api.openKv({ ...(await memberOptions('kv', id)), maxFormatLevel, history: 'manual' });
  const members = await Promise.all(THREE.map(start));
  const kv = members[0]!;

  const ttl = { ttlSeconds: TTL_SECONDS };
  await writeInStages(members, async (stage) => {
    await Promise.all(['a', 'b', 'c'].map((key) => kv.put(`${stage}/${key}`, key)));
    await kv.delete(`${stage}/b`);
    await kv.txn({ if: [{ key: `${stage}/a`, version: 1 }], do: [{ put: `${stage}/a`, value: 'overwritten' }] });
    await kv.put(`${stage}/leased`, '', { lease: await kv.lease({ ...ttl, keepAlive: false }) });
    await kv.put(`${stage}/with-ttl`, '', ttl);
    await kv.lock(`${stage}/lock`, ttl);
  });
  await finish('kv', await keysAndLeases(kv), members, maxFormatLevel);
}

async function writeShards(maxFormatLevel?: number): Promise<void> {
  const lists = api.defineSharded(LISTS);
  async function start(id: string, shard: number) {
    const { members: _, ...options } = await memberOptions('shards', id, `${id}-shard-${shard}`);
    return api.replicateShard(lists, { ...options, maxFormatLevel, shards: SHARDS_OF_THREE, shard });
  }
  const members = await Promise.all([0, 1].flatMap((shard) => THREE.map((id) => start(id, shard))));

  const db = await api.connectSharded(lists, { name: NAMES.shards, shards: SHARDS_OF_THREE });
  await writeInStages(members, async (stage) => {
    await db.at('ada').append(`${stage}, on one shard`);
    await db.at('ada', 'bob').append(`${stage}, on both shards`);
  });
  await finish('shards', await db.at('ada', 'bob').read(), [db, ...members], maxFormatLevel);
}

async function writeQuorum(): Promise<void> {
  const start = async (id: string) => api.openQuorum({ ...QUORUM_STORE, ...(await memberOptions('quorum', id)) });
  const stores = await Promise.all(THREE.map(start));
  const n1 = stores[0]!;
  async function write(stage: string): Promise<void> {
    await n1.put(stage, valueOfEveryType());
    for (const key of ['newest/a', 'lock/a']) await n1.put(key, stage);
    await n1.getCounter('counter/a').add(7);
    await n1.getSet('set/a').add(stage);
    await n1.getMap('map/a').set(stage, stage.length);
  }

  await n1.put('deleted', '', { w: 3 });
  await write('first');
  await stores[2]!.close();
  await write('missed');
  await n1.delete('deleted');
  await finish('quorum', await contentsOf(n1), stores);
}

async function writePbft(maxFormatVersion?: number): Promise<void> {
  const dirOf = (name: string) => join(folder, NAMES.pbft, name);
  // Few slots between checkpoints give each member a checkpoint, and keep the logs small.
  const cluster = { ...initPbft(NAMES.pbft), checkpointSlots: 8 };
  writeFileSync(dirOf('cluster.json'), JSON.stringify(cluster));
  async function start(id: string) {
    await optionsOf(NAMES.pbft, `${id}/log`); // It creates a log with small segments.
    return api.replicateOnPbft({ ...pbftMemberOf(cluster), dir: dirOf(id), maxFormatVersion });
  }
  const members = await Promise.all(FOUR.map(start));
  await until(() =>
    members.every(({ formatVersion }) => formatVersion === (maxFormatVersion ?? RELEASED_PBFT_VERSION)),
  );

  const client = await api.connectToPbft<typeof PBFT_LIST>({ cluster, dir: dirOf('alice'), timeoutMs: 60_000 });
  for (let i = 0; i < 12; i++) await client.call.add(`first ${i}`);
  if (maxFormatVersion === undefined) {
    await writeFile(join(folder, 'pbft.backup'), (await members[0]!.node.backup()).bytes);
    await record('pbft.backup', await client.query.list());
  }
  await members[3]!.close();
  for (let i = 0; i < 2; i++) await client.call.add(`missed ${i}`);
  await finish('pbft', await client.query.list(), [client, ...members], maxFormatVersion);
}

/** Writes before n1's snapshot, after it, and after n3 has stopped. */
async function writeInStages(members: readonly LogMember[], write: (stage: string) => Promise<void>): Promise<void> {
  await write('first');
  for (const { node } of members.filter(({ id }) => id === 'n1')) {
    await until(async () => (await node.read()).outcome === 'readable');
    const { appliedIndex } = node.status();
    node.takeSnapshot();
    await until(() => node.status().snapshotIndex >= appliedIndex);
  }

  await write('second');
  await closeAll(members.filter(({ id }) => id === 'n3'));
  await write('missed');
}

async function memberOptions(kind: Kind, id: string, directory = id) {
  const name = NAMES[kind];
  return { ...(await optionsOf(name, directory)), id, members: addressesOf(name, THREE), timeoutMs: 60_000 };
}

/** Copies the running cluster, as a crash would leave it, and stops it. */
async function finish(kind: Kind, contents: unknown, running: readonly Pick<LogMember, 'close'>[], heldAt?: number) {
  const sample = `cluster-${kind}${heldAt === undefined ? '' : `-${kind === 'pbft' ? 'version' : 'level'}-${heldAt}`}`;
  await sleep(500); // The followers store the last entries.
  copySample(NAMES[kind], sample);
  await record(`${sample}/contents`, contents);
  await closeAll(running);
  removeSample(NAMES[kind]);
}
