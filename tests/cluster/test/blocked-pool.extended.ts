/** Clusters on real files keep working while the application occupies all of libuv's thread pool. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { blockThreadPool, newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import * as paxos from '@dsys/paxos/service';
import { PbftClient } from '@dsys/pbft/clients';
import { PbftNode, serveClients } from '@dsys/pbft/driver';
import { SigningKey } from '@dsys/pbft/keys';
import { openQuorum } from '@dsys/quorum/service';
import * as raft from '@dsys/raft/service';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { beforeEach, expect, test } from 'vitest';

beforeEach(({ skip }) => skip(process.platform === 'win32', 'needs mkfifo'));

const VALUE = new Uint8Array(128 << 10);
const TIMEOUT_MS = 300_000;

/** Writes until the log has moved on from its first segment and freed it, which needs a snapshot or a compaction. */
async function writePastFirstSegment(dir: string, write: () => Promise<unknown>): Promise<void> {
  const hasFirstSegment = () => readdirSync(dir).includes('0000000000000001.wal');
  expect(hasFirstSegment()).toBe(true);
  while (hasFirstSegment()) await write();
  await write();
}

async function memberOptions() {
  const root = newFolder('dsys-blocked-pool-');
  const members = { n1: `127.0.0.1:${await freePort()}`, n2: `127.0.0.1:${await freePort()}` };
  const shared = { name: 'shop', members, secret: '0123456789abcdefghijklmnopqrstuvwxyz', timeoutMs: TIMEOUT_MS };
  return Object.keys(members).map((id) => ({ ...shared, id, dir: join(root, id), log() {} }));
}

test.each([
  ['Raft', raft.replicate],
  ['Multi-Paxos', paxos.replicate as unknown as typeof raft.replicate],
])(
  '%s starts, writes across a segment change and a snapshot, and closes',
  { timeout: TIMEOUT_MS },
  async (_, replicate) => {
    const service = raft.defineService({
      state: { bytes: 0 },
      commands: { add: (state, value: Uint8Array) => (state.bytes += value.length) },
    });
    const options = await memberOptions();
    const nodeOptions = { snapshotAfterBytes: 2 << 20 };
    blockThreadPool();
    const members = await Promise.all(options.map((each) => replicate({ ...service, ...each, nodeOptions })));
    await writePastFirstSegment(options[0]!.dir, () => members[0]!.call.add(VALUE));
    await Promise.all(members.map((member) => member.close()));
  },
);

test('the quorum store starts, writes across a segment change and a compaction, and closes', {
  timeout: TIMEOUT_MS,
}, async () => {
  const options = await memberOptions();
  const settings = {
    prefixes: { k: 'last-write-wins' },
    nodeOptions: { compactAfterBytes: 2 << 20, requestTimeoutMs: 30_000 },
  } as const;
  blockThreadPool();
  const members = await Promise.all(options.map((each) => openQuorum({ ...each, ...settings })));
  await writePastFirstSegment(options[0]!.dir, () => members[0]!.put('k', VALUE));
  await Promise.all(members.map((member) => member.close()));
});

test('PBFT starts, writes across a segment change and a checkpoint, and closes', { timeout: TIMEOUT_MS }, async () => {
  const root = newFolder('dsys-blocked-pool-');
  const keyOf = (n: number) => SigningKey.from(new Uint8Array(32).fill(n));
  const replicas = [1, 2, 3, 4].map((n) => ({ id: `n${n}`, publicKey: `${keyOf(n).publicKey}` }));
  const cluster = { name: 'ledger', replicas, checkpointSlots: 16 };
  const clientName = `${keyOf(5).publicKey}`;
  const [replicaNetwork, clientNetwork] = [memoryNetwork(), memoryNetwork()];
  blockThreadPool();
  const nodes = await Promise.all(
    replicas.map(async ({ id }, i) => {
      const node = await PbftNode.bootstrap({
        cluster,
        id,
        key: keyOf(i + 1),
        clients: [clientName],
        transport: replicaNetwork.join(id),
        storage: await openLog(join(root, id), { segmentBytes: 4 << 20 }),
        stateMachine: {
          apply: (entries) => entries.map(() => Uint8Array.of(1)),
          async *snapshot() {},
          async restore() {},
        },
      });
      serveClients(node, clientNetwork.join(id));
      return node;
    }),
  );
  const client = PbftClient.open({ cluster, key: keyOf(5), transport: clientNetwork.join(clientName) });
  await writePastFirstSegment(join(root, 'n1'), async () => {
    expect((await client.propose(VALUE.subarray(0, 60_000))).outcome).toBe('applied');
  });
  await client.close();
  await Promise.all(nodes.map((node) => node.close()));
});
