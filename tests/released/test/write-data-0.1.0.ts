/**
 * Writes the data directories and backups of release 0.1.0, then kills itself without closing the running nodes.
 * Next to each, a JSON file has the contents that the release itself read. `make.ts` runs this program in a checkout of
 * that release. The README describes the output.
 */
import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type KvMember, restoreKv } from '@dsys/kv';
import { PbftClient } from '@dsys/pbft/clients';
import { PbftNode, serveClients } from '@dsys/pbft/driver';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import {
  CLIENT_KEYS,
  FOUR,
  must,
  PBFT_CLIENTS,
  PBFT_CLUSTER,
  PLAIN_KEYS,
  replicaKey,
  THREE,
  until,
} from './clusters-0.0.0-beta.js';
import {
  ADDED_CLIENT_KEY,
  addressesOf,
  addressOf,
  type ClusterName,
  contentsOf,
  historyOf,
  keysAt,
  ledgerWith,
  PROTOCOLS,
  type Protocol,
  QUORUM_STORE,
  REPLICATE,
  ROTATED_KEY,
  restoreService,
  SEGMENT_BYTES,
  toJson,
  valueOfEveryType,
} from './clusters-0.1.0.js';
import { connect, openKv, openQuorum } from './service-api-0.1.0.js';
import { encode, Store } from './vectors/.programs/0.1.0/examples/http-kv/store.js';

const folder = process.argv[2]!;
type Application = ReturnType<typeof ledgerWith>;
type Member = Awaited<ReturnType<typeof startMember>>;

for (const protocol of PROTOCOLS) {
  await writeVersions(protocol);
  await writeLearner(protocol);
  await writeRollback(protocol);
  await writeRestored(protocol);
}
await writeQuorum();
await writePbft();
await writeKv();
process.kill(process.pid, 'SIGKILL');

/** Version 1 runs before the snapshot, and versions 2 and 3 after it. The registry's snapshot has format version 1. */
async function writeVersions(protocol: Protocol): Promise<void> {
  const name = `${protocol}-versions` as const;
  const members = await Promise.all(THREE.map((id) => startMember(name, id, ledgerWith(1))));
  const client = await connect<Application>({ name, members: addressesOf(name, THREE) });
  await client.call.deposit(1);
  await client.call.note('in the snapshot', valueOfEveryType());
  await depositOnEach(members);
  await deploy(name, members, ledgerWith(1, 2));
  await depositOnEach(members);
  await takeSnapshots(members);
  await backUpService(name, members[0]!);
  await client.call.deposit(2);
  await client.call.note('in the log', valueOfEveryType());
  await client.call.deposit(-1).catch(() => undefined);
  await deploy(name, members, ledgerWith(1, 2, 3));
  await depositOnEach(members);
  await finish(name, members);
}

/** n3 is a learner, and n4 was invited by address, so the registry's snapshot has format version 2. */
async function writeLearner(protocol: Protocol): Promise<void> {
  const name = `${protocol}-learner` as const;
  const members = await Promise.all(['n1', 'n2'].map((id, _, ids) => startMember(name, id, ledgerWith(1), ids)));
  const n1 = members[0]!;
  await n1.members.add('n3', addressOf(name, 'n3'), { learner: true });
  members.push(await startMember(name, 'n3', ledgerWith(1)));
  await n1.members.invite(addressOf(name, 'n4'));
  await depositOnEach(members);
  await takeSnapshots(members);
  await backUpService(name, n1);
  await depositOnEach(members);
  await finish(name, members);
}

/**
 * n3 is rolled back after version 2 has run, and the release then runs version 1 again. Only n3 has a snapshot, so n1
 * and n2 replay the whole log.
 */
async function writeRollback(protocol: Protocol): Promise<void> {
  const name = `${protocol}-rollback` as const;
  const members = await Promise.all(THREE.map((id) => startMember(name, id, ledgerWith(1))));
  await depositOnEach(members);
  await deploy(name, members, ledgerWith(1, 2));
  await depositOnEach(members);
  await takeSnapshots(members.slice(2));
  await members[2]!.close();
  members[2] = await startMember(name, 'n3', ledgerWith(1));
  await depositOnEach(members);
  await finish(name, members);
}

/** The release restores a backup itself, and runs further commands. */
async function writeRestored(protocol: Protocol): Promise<void> {
  const name = `${protocol}-restored` as const;
  const file = createReadStream(join(folder, `${protocol}-versions.backup`));
  await restoreService(protocol, file, join(folder, name, 'n1'));
  const members = [await startMember(name, 'n1', ledgerWith(1, 2), ['n1'])];
  await depositOnEach(members);
  await finish(name, members);
}

async function startMember(name: ClusterName, id: string, application: Application, ids = THREE) {
  const replicate = REPLICATE[name.split('-')[0] as Protocol];
  return replicate({ ...application, ...(await optionsOf(name, id, ids)), checkIntervalMs: 100 });
}

/** Restarts the members one at a time. */
async function deploy(name: ClusterName, members: Member[], application: Application): Promise<void> {
  for (const [i, member] of members.entries()) {
    await member.close();
    members[i] = await startMember(name, member.id, application);
  }
}

async function depositOnEach(members: readonly Member[]): Promise<void> {
  await Promise.all(members.map((member, i) => member.call.deposit(10 * (i + 1))));
}

async function backUpService(name: ClusterName, member: Member): Promise<void> {
  await writeFile(join(folder, `${name}.backup`), (await must('backed-up', member.node.backup())).bytes);
  await record(`${name}.backup`, await member.read(toJson));
}

/** Ends the log with a command, a state check and each member's checksum. */
async function finish(name: ClusterName, members: readonly Member[]): Promise<void> {
  const appliedIndex = () => Math.min(...members.map(({ node }) => node.status().appliedIndex));
  // The first deposit lets the reports of an earlier check finish.
  await members[0]!.call.deposit(100);
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  const index = await members[0]!.call.deposit(1_000);
  await until(() => appliedIndex() >= index + 1 + members.length);
  await record(name, await members[0]!.read(toJson));
}

/** Every kind of command occurs both before and after the snapshot. Two locks are held when the process is killed. */
async function writeKv(): Promise<void> {
  const members = await Promise.all(THREE.map((id) => startKv('kv', id, THREE)));
  const [n1, n2] = members as [KvMember, KvMember];
  const before = await writeKeys(n1, 'before');
  await takeSnapshots(members);
  await writeFile(join(folder, 'kv.backup'), await n1.backup());
  await record('kv.backup', { keys: await keysAt(n1), locks: { before: before.token } });
  const after = await writeKeys(n2, 'after');
  await writeRestoredKv();
  await n2.put('short-lived', '', { lease: await n2.lease({ ttlSeconds: 2 }) });
  await Promise.all(members.map((member) => member.backend.sync()));
  const { compactRevision, revision } = n2.status();
  const history = await historyOf(n2, compactRevision, revision);
  await record('kv', { compactRevision, revision, history, locks: { before: before.token, after: after.token } });
}

/** Writes keys under a prefix, and returns the lock of that name. */
async function writeKeys(kv: KvMember, prefix: string) {
  const hour = { ttlSeconds: 3_600 };
  const { revision } = await kv.put(`${prefix}/overwritten`, 'compacted');
  await kv.put(`${prefix}/overwritten`, 'in the history');
  await kv.compact(revision + 1);
  await kv.put(`${prefix}/overwritten`, 'latest');
  await Promise.all(['a', 'b', 'c'].map((key) => kv.put(`${prefix}/batched/${key}`, key)));
  await kv.delete({ start: `${prefix}/batched/b`, end: `${prefix}/batched/z` });
  await kv.txn({
    if: [{ key: `${prefix}/overwritten`, version: 3 }],
    do: [{ if: [{ key: 'absent', exists: true }], else: [{ put: `${prefix}/nested`, value: 'else' }] }],
  });
  await kv.put(`${prefix}/leased`, '', { lease: await kv.lease({ ...hour, keepAlive: false }) });
  await kv.put(`${prefix}/expired`, '', { lease: await kv.lease({ ttlSeconds: 1, keepAlive: false }) });
  await until(async () => (await kv.get(`${prefix}/expired`)) === null);
  await kv.withLock(`locks/${prefix}`, () => undefined);
  return kv.lock(`locks/${prefix}`, hour);
}

/** The release restores the backup itself, which raises the revision. */
async function writeRestoredKv(): Promise<void> {
  const name = 'kv-restored';
  const target = { name, id: 'n1', dir: join(folder, name, 'n1'), address: addressOf(name, 'n1') };
  await restoreKv({ ...target, backup: join(folder, 'kv.backup') });
  const kv = await startKv(name, 'n1', ['n1']);
  const { revision } = await kv.put('restored', 'yes');
  await record(name, { revision, keys: await keysAt(kv) });
}

async function startKv(name: ClusterName, id: string, ids: readonly string[]): Promise<KvMember> {
  return openKv({ ...(await optionsOf(name, id, ids)), history: 'manual' });
}

/** n4 joins and a prefix is added, so the logs have several topologies, which need format version 2. */
async function writeQuorum(): Promise<void> {
  const start = async (id: string, ids: readonly string[]) =>
    openQuorum({ ...QUORUM_STORE, ...(await optionsOf('quorum', id, ids)) });
  const stores = await Promise.all(THREE.map((id) => start(id, THREE)));
  const [n1, n2] = [stores[0]!, stores[1]!];
  const all = { w: 3 };
  for (const key of [...PLAIN_KEYS, 'deleted']) await n1.put(key, key, all);
  await n2.delete('deleted', all);
  await n1.put('typed', valueOfEveryType(), all);
  const { context } = await n1.getSiblings('cart');
  await n1.put('cart', 'milk', { ...all, context });
  await n2.put('cart', 'bread', { ...all, context });
  await n1.put('newest/a', 'latest', all);
  await n2.put('lock/a', 'n2');
  await n1.getCounter('counter/a').add(50, all);
  await n2.getCounter('counter/a').add(-8, all);
  for (const color of ['red', 'green']) {
    await n1.getSet('set/a').add(color, all);
    await n2.getMap('map/a').set(color, color.length, all);
  }
  await n1.members.add('n4', addressOf('quorum', 'n4'));
  stores.push(await start('n4', FOUR));
  await n1.addPrefix('added/', 'counter');
  await until(() => stores.every(({ node }) => node.status().ring.step === 'rest' && node.status().ring.version > 1));
  await n1.getCounter('added/a').add(7, all);
  const parts = await Promise.all(stores.map(({ node }) => must('backed-up', node.backup())));
  for (const { bytes } of parts) await writeFile(join(folder, 'quorum.backup'), bytes, { flag: 'a' });
  await record('quorum.backup', await contentsOf(n1));
  await n2.put('last', 'after the backup', all);
  await record('quorum', await contentsOf(n1));
}

/**
 * A reconfiguration (format version 2) rotates the key of n4 and adds a client. Bundles (version 3) are ordered before
 * and after the backup.
 */
async function writePbft(): Promise<void> {
  const [network, clientNetwork] = [memoryNetwork(), memoryNetwork()];
  const stores = FOUR.map(() => new Store());
  const nodes = await Promise.all(
    FOUR.map(async (id, i) => {
      const storage = await openLog(join(folder, 'pbft', id), { segmentBytes: SEGMENT_BYTES });
      const own = { id, key: replicaKey(id), storage, transport: network.join(id), stateMachine: stores[i]! };
      const options = { cluster: PBFT_CLUSTER, clients: PBFT_CLIENTS, threads: 0, viewChangeTimeoutMs: 60_000 };
      const node = await PbftNode.bootstrap({ ...options, ...own, ...(id === 'n4' && { nextKey: ROTATED_KEY }) });
      serveClients(node, clientNetwork.join(id));
      return node;
    }),
  );
  const key = CLIENT_KEYS.alice;
  const client = PbftClient.open({ cluster: PBFT_CLUSTER, key, transport: clientNetwork.join(`${key.publicKey}`) });
  let total = 0;
  /** Submits concurrent requests until the client has signed them as one bundle. */
  async function submitBundle(): Promise<void> {
    const sign = key.sign.bind(key);
    let signatures = 0;
    key.sign = (...args) => {
      signatures++;
      return sign(...args);
    };
    while (signatures !== 1) {
      signatures = 0;
      const add = (value: number) => must('applied', client.propose(encode({ op: 'add', key: 'total', value })));
      await Promise.all([1, 2, 3, 4].map(add));
      total += 10;
    }
    await until(() => stores.every((store) => store.get('total') === total));
  }
  await submitBundle();
  const change = {
    replaceReplica: { id: 'n4', publicKey: `${ROTATED_KEY.publicKey}` },
    addClients: [{ publicKey: `${ADDED_CLIENT_KEY.publicKey}` }],
  };
  await must('reconfigured', client.reconfigure(nodes.map((node) => node.approve(change))));
  await submitBundle();
  await writeFile(join(folder, 'pbft.backup'), (await must('backed-up', nodes[0]!.backup())).bytes);
  await record('pbft.backup', total);
  do await submitBundle();
  while (nodes[0]!.status().executed % PBFT_CLUSTER.checkpointSlots! === 0);
  await record('pbft', total);
}

/** Returns the options of a member. Its log is created first, because only `openLog` takes a segment size. */
async function optionsOf(name: ClusterName, id: string, ids: readonly string[]) {
  const dir = join(folder, name, id);
  await (await openLog(dir, { segmentBytes: SEGMENT_BYTES })).close();
  return { name, id, dir, members: addressesOf(name, ids) };
}

async function takeSnapshots(members: readonly Pick<Member, 'node'>[]): Promise<void> {
  for (const { node } of members) {
    await until(async () => (await node.read()).outcome === 'readable');
    const taken = new Promise((resolve) => node.on('snapshot', resolve));
    node.takeSnapshot();
    await taken;
  }
}

function record(name: string, contents: unknown): Promise<void> {
  return writeFile(join(folder, `${name}.json`), JSON.stringify(contents));
}
