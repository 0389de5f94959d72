/**
 * Writes the data directories and backups of release 0.0.0-beta, then kills itself without closing any node.
 * `make.ts` runs this program in a checkout of that release. The README describes the output.
 */
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { encodeCommand, withSessions } from '@dsys/core/sessions';
import { CasRegister, MultiPaxosNode, PaxosNode } from '@dsys/paxos/driver';
import { PbftClient } from '@dsys/pbft/clients';
import { answerClients, PbftNode } from '@dsys/pbft/driver';
import { QuorumNode } from '@dsys/quorum/driver';
import { type MemoryNetwork, memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import {
  bytes,
  CLIENT_KEYS,
  DELETED_KEYS,
  FOUR,
  HINTED_KEYS,
  membersOf,
  must,
  NEXT_NODES,
  PBFT_CLIENTS,
  PBFT_CLUSTER,
  PLAIN_KEYS,
  QUORUM_OPTIONS,
  replicaKey,
  THREE,
  until,
} from './clusters-0.0.0-beta.js';
import { encode, Store } from './vectors/.programs/0.0.0-beta/examples/http-kv/store.js';

const folder = process.argv[2]!;
/** Segments are preallocated. This size is small but fits the largest record of every protocol. */
const SEGMENT_BYTES = 640 << 10;

await writePaxos();
await writeMultiPaxos();
await writeCasPaxos();
await writePbft();
await writeQuorumWithHints();
await writeQuorumDuringChange();
process.kill(process.pid, 'SIGKILL');

/** n1 and n2 choose a value while n3 is partitioned. */
async function writePaxos(): Promise<void> {
  const network = memoryNetwork();
  isolate(network, 'n3', THREE);
  const [n1, n2] = await Promise.all(
    THREE.map(async (id) =>
      PaxosNode.bootstrap({ name: 'released', acceptors: THREE, ...(await resources(network, 'paxos', id)) }),
    ),
  );
  await n1!.propose(bytes('first'));
  await n2!.decided();
}

/** A session submits 1 + 2 + … + 20, each command twice. `last` is written after the snapshot and the backup. */
async function writeMultiPaxos(): Promise<void> {
  const network = memoryNetwork();
  const members = THREE.map((id, i) => ({ id, address: `127.0.0.1:${7001 + i}` }));
  const nodes = await Promise.all(
    THREE.map(async (id) => {
      const options = { cluster: 'released', members, commandBytes: 1000, stateMachine: withSessions(new Store()) };
      return MultiPaxosNode.bootstrap({ ...options, ...(await resources(network, 'multi-paxos', id)) });
    }),
  );
  const leader = await until(() => nodes.find((node) => node.status().role === 'leader' && node.health().ready));
  const replicated = (): boolean => nodes.every((node) => node.status().appliedIndex >= leader.status().chosenIndex);
  const { session } = (await must('opened', leader.openSession())).session;
  for (let value = 1; value <= 20; value++) {
    const payload = encode({ op: 'add', key: 'total', value });
    const command = encodeCommand({ type: 'command', session, sequence: value, firstUnanswered: value, payload });
    for (let times = 0; times < 2; times++) await must('applied', leader.propose(command));
  }
  await must('applied', leader.propose(encode({ op: 'put', key: 'session', value: session })));
  await until(replicated);
  for (const node of nodes) {
    const taken = new Promise((resolve) => node.on('snapshot', resolve));
    node.takeSnapshot();
    await taken;
  }
  await writeBackup('multi-paxos', [await must('backed-up', leader.backup())]);
  await must('applied', leader.propose(encode({ op: 'put', key: 'last', value: 7 })));
  await until(replicated);
}

/** `last` is written after the backup, while n3 is partitioned. */
async function writeCasPaxos(): Promise<void> {
  const network = memoryNetwork();
  const nodes = await Promise.all(
    THREE.map(async (id) => {
      const options = { cluster: 'released', members: membersOf(THREE), valueBytes: 1000 };
      return CasRegister.bootstrap({ ...options, ...(await resources(network, 'caspaxos', id)) });
    }),
  );
  const [n1, n2] = nodes as [CasRegister, CasRegister];
  for (const key of [...PLAIN_KEYS, 'flag', 'deleted']) await must('applied', n1.set(key, bytes(key)));
  await must('applied', n2.compareAndSet('flag', bytes('flag'), bytes('on')));
  await must('applied', n2.delete('deleted'));
  await must('applied', n1.add('count', 40));
  await writeBackup('caspaxos', await Promise.all(nodes.map((node) => must('backed-up', node.backup()))));
  isolate(network, 'n3', THREE);
  await must('applied', n1.set('last', bytes('7')));
}

/** A client submits 1 + 2 + … + 10. With a checkpoint every 4 slots, two requests follow the last checkpoint. */
async function writePbft(): Promise<void> {
  const [network, clientNetwork] = [memoryNetwork(), memoryNetwork()];
  const nodes = await Promise.all(
    FOUR.map(async (id) => {
      const options = { cluster: PBFT_CLUSTER, clients: PBFT_CLIENTS, key: replicaKey(id), threads: 0 };
      const own = await resources(network, 'pbft', id);
      const node = await PbftNode.bootstrap({ ...options, ...own, stateMachine: new Store(), viewChangeMs: 60_000 });
      answerClients(node, clientNetwork.join(id));
      return node;
    }),
  );
  const key = CLIENT_KEYS.alice;
  const client = PbftClient.open({ cluster: PBFT_CLUSTER, key, transport: clientNetwork.join(`${key.publicKey}`) });
  for (let value = 1; value <= 10; value++)
    await must('applied', client.propose(encode({ op: 'add', key: 'total', value })));
  await until(() => nodes.every((node) => node.status().executed === 10 && node.status().stable === 8));
}

/** After the backup, n4 is partitioned. It misses the deletions, and the other nodes store hints for it. */
async function writeQuorumWithHints(): Promise<void> {
  const network = memoryNetwork();
  const nodes = await startQuorum(network, 'quorum-hints');
  const n1 = nodes[0]!;
  await writeBackup('quorum', await Promise.all(nodes.map((node) => must('backed-up', node.backup()))));
  isolate(network, 'n4', FOUR);
  await deleteKeys(n1, 2);
  for (const key of HINTED_KEYS) await must('stored', n1.put(key, bytes(key), { w: 3, standIns: true }));
}

/** n5 replaces n1. The network fails as soon as a node starts to transfer its keys. */
async function writeQuorumDuringChange(): Promise<void> {
  const network = memoryNetwork();
  const nodes = await startQuorum(network, 'quorum-change');
  await deleteKeys(nodes[0]!, 3);
  nodes.push(await QuorumNode.join({ ...QUORUM_OPTIONS, ...(await resources(network, 'quorum-change', 'n5')) }));
  const ids = nodes.map(({ id }) => id);
  await new Promise<void>((resolve) => {
    for (const node of nodes)
      node.on('ring', () => {
        if (node.status().ring.step !== 'moving') return;
        for (const id of ids) isolate(network, id, ids);
        resolve();
      });
    void nodes[1]!.changeNodes(membersOf(NEXT_NODES));
  });
  // Lets the writes that are in flight reach the disks. The test verifies the step that was recorded.
  await new Promise((resolve) => setTimeout(resolve, 1000));
}

/** Starts four nodes and writes keys of every kind, including one tombstone. */
async function startQuorum(network: MemoryNetwork, name: string): Promise<QuorumNode[]> {
  const nodes = await Promise.all(
    FOUR.map(async (id) => QuorumNode.bootstrap({ ...QUORUM_OPTIONS, ...(await resources(network, name, id)) })),
  );
  const [n1, n2] = nodes as [QuorumNode, QuorumNode];
  const all = { w: 3 };
  const stored = (write: ReturnType<QuorumNode['put']>): Promise<unknown> => must('stored', write);
  for (const key of [...PLAIN_KEYS, ...DELETED_KEYS, 'gone']) await stored(n1.put(key, bytes(key), all));
  await stored(n2.delete('gone', { ...all, context: (await must('found', n2.get('gone'))).context }));
  await stored(n1.put('cart', bytes('milk'), all));
  await stored(n2.put('cart', bytes('bread'), all));
  await stored(n1.put('newest/a', bytes('earlier'), { ...all, timeMs: 1000 }));
  await stored(n2.put('newest/a', bytes('later'), { ...all, timeMs: 2000 }));
  await stored(n1.put('lock/a', bytes('n1')));
  await stored(n2.put('lock/a', bytes('n2')));
  await stored(n1.counterAt('counter/a').add(50, all));
  await stored(n2.counterAt('counter/a').add(-8, all));
  for (const element of ['red', 'green', 'blue']) {
    await stored(n1.setAt('set/a').add(bytes(element), all));
    await stored(n1.mapAt('map/a').set(element, bytes(element.toUpperCase()), all));
  }
  await stored(n2.setAt('set/a').remove(bytes('green'), all));
  await stored(n2.mapAt('map/a').remove('green', all));
  return nodes;
}

async function deleteKeys(node: QuorumNode, w: number): Promise<void> {
  for (const key of DELETED_KEYS) {
    const { context } = await must('found', node.get(key));
    await must('stored', node.delete(key, { context, w }));
  }
}

async function resources(network: MemoryNetwork, cluster: string, id: string) {
  const storage = await openLog(join(folder, cluster, id), { segmentBytes: SEGMENT_BYTES });
  return { id, storage, transport: network.join(id) };
}

function isolate(network: MemoryNetwork, id: string, ids: readonly string[]): void {
  for (const other of ids) if (other !== id) network.cut(id, other);
}

/** Concatenates the parts of a backup. */
function writeBackup(name: string, parts: readonly { readonly bytes: AsyncIterable<Uint8Array> }[]): Promise<void> {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (const part of parts) yield* part.bytes;
  }
  return pipeline(chunks, createWriteStream(join(folder, `${name}.backup`)));
}
