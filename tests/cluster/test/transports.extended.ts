/** The life cycle of each kind of service, on each transport and on the caller's storage. */
import { openKv } from '@dsys/kv';
import { describeWith, newFolder } from '@dsys/machine-kit';
import * as paxos from '@dsys/paxos/service';
import { openQuorum } from '@dsys/quorum/service';
import * as raft from '@dsys/raft/service';
import { MemoryDisk, type MemoryStorage, openMemory } from '@dsys/wal';
import { afterAll, expect, test } from 'vitest';
import { cleanups, IDS, messagePorts, NATS, type Network, nats, tcp, webSockets } from './networks.ts';

const MIB = 2 ** 20;
const COMMON = { name: 'shop', timeoutMs: 300_000 };
const REFUSED = { code: 'replacement-disabled' };

const counter = raft.defineService({
  state: { count: 0, text: '' },
  commands: {
    add: (state, n: number) => (state.count += n),
    append: (state, text: string) => (state.text += text),
  },
  queries: { count: (state) => state.count },
});

afterAll(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

function clusterOn<M extends { close(): Promise<void> }>(network: Network, open: (options: never) => Promise<M>) {
  const disks = new Map<string, MemoryDisk>();
  const resources = new Map<string, Awaited<ReturnType<Network>> & { storage: MemoryStorage }>();
  const running = new Map<string, M>();
  cleanups.push(() => Promise.allSettled([...running.keys()].map(crash)));

  async function start(id: string, more: object = {}): Promise<M> {
    disks.set(id, disks.get(id) ?? new MemoryDisk());
    const own = { ...(await network(id)), storage: openMemory(disks.get(id)) };
    const member = await open({ ...COMMON, id, log() {}, ...own, ...more } as never);
    resources.set(id, own);
    running.set(id, member);
    return member;
  }

  /** The member loses its unflushed writes and its transports before it can hand over. */
  async function crash(id: string): Promise<void> {
    const { storage, transport, clientTransport } = resources.get(id)!;
    storage.crash();
    await Promise.all([transport?.close(), clientTransport?.close()]);
    await Promise.allSettled([running.get(id)!.close()]);
  }

  async function connect() {
    const client = await raft.connect<typeof counter>({ ...COMMON, ...(await network('client')) });
    cleanups.push(() => client.close());
    return client;
  }

  return { start, crash, connect, disks, startAll: () => Promise.all(IDS.map((id) => start(id))) };
}

const onRaft = (options: raft.ReplicateOptions) => raft.replicate({ ...counter, ...options });
const onPaxos = (options: raft.ReplicateOptions) => paxos.replicate({ ...counter, ...options });

async function lifeCycle(network: Network, replicate: typeof onRaft, isTcp: boolean): Promise<void> {
  const cluster = clusterOn(network, replicate);
  const [first] = await cluster.startAll();
  const client = await cluster.connect();
  const calls = Array.from({ length: 2_000 }, () => client.call.add(1));
  await calls[0];
  const leader = first!.leader ?? 'n1';
  await cluster.crash(leader);
  expect(new Set(await Promise.all(calls)).size).toBe(2_000);
  expect(await client.call.add(1)).toBe(2_001);
  expect(await (await cluster.start(leader)).query.count()).toBe(2_001);

  await cluster.crash(leader);
  cluster.disks.delete(leader);
  if (!isTcp) await expect(cluster.start(leader)).rejects.toMatchObject(REFUSED);
  const replaced = await cluster.start(leader, isTcp ? {} : { replaceDisk: true });
  // The next write needs the new disk's vote.
  await cluster.crash(IDS.find((id) => id !== leader && id !== replaced.leader)!);
  expect(await replaced.call.add(1)).toBe(2_002);
  expect(await client.query.count()).toBe(2_002);
}

/** The tests are concurrent, because they mostly wait for timeouts. */
function testLifeCycles(networks: Record<string, () => Promise<Network>>): void {
  for (const [name, open] of Object.entries(networks))
    test.concurrent.each([
      ['Raft', onRaft],
      ['Multi-Paxos', onPaxos as never],
    ] as const)(
      `%s over ${name} keeps every call through a failover, a restart and an emptied disk`,
      async (_, replicate) => lifeCycle(await open(), replicate, open === tcp),
    );
}

testLifeCycles({ TCP: tcp, WebSockets: webSockets, 'message ports': messagePorts });

describeWith([NATS], 'a cluster on NATS', () => {
  testLifeCycles({ NATS: nats });

  test.concurrent('returns results above the frame limit, refuses such calls, and sends a large state to a new member', async () => {
    const cluster = clusterOn(await nats(), onRaft);
    const [n1] = await Promise.all(IDS.map((id) => cluster.start(id, { nodeOptions: { snapshotAfterBytes: MIB } })));
    const client = await cluster.connect();
    for (let i = 1; i <= 4; i++) expect((await client.call.append('x'.repeat(0.75 * MIB))).length).toBe(i * 0.75 * MIB);
    for (const caller of [client, n1!])
      await expect(caller.call.append('x'.repeat(MIB - 100))).rejects.toMatchObject({ code: 'too-large' });
    await n1!.members.add('n4', 'n4');
    const n4 = await cluster.start('n4', { members: ['n1', 'n4'], storage: undefined, dir: newFolder('dsys-nats-') });
    expect(await n4.read(({ text }) => text.length)).toBe(3 * MIB);
    expect(n4.metricsText()).toMatch(/^dsys_service_peer_received\S* [1-9]/m);
    await n4.close();
  });

  test.concurrent("refuses a second process with a member's ID, and the member continues", async () => {
    const cluster = clusterOn(await nats(), onRaft);
    const follower = (await cluster.startAll()).find(({ id, leader }) => id !== leader)!;
    cluster.disks.delete(follower.id);
    await expect(cluster.start(follower.id)).rejects.toBeInstanceOf(raft.StartupFailed);
    expect(await follower.call.add(1)).toBe(1);
  });

  test.concurrent.each([
    ['openKv', (options: object) => openKv({ ...options, nodeOptions: { electionTimeoutMs: { min: 300, max: 600 } } })],
    ['openQuorum', openQuorum],
  ] as const)(
    '%s keeps a value through a restart, and admits an emptied disk only with replaceDisk',
    async (_, open) => {
      const cluster = clusterOn(await nats(), open as typeof openKv);
      const [n1] = await cluster.startAll();
      await n1!.put('colour', 'blue');
      const stored = await n1!.get('colour');
      expect(stored).toBeTruthy();
      await cluster.crash('n3');
      expect(await (await cluster.start('n3')).get('colour')).toEqual(stored);
      await cluster.crash('n3');
      cluster.disks.delete('n3');
      await expect(cluster.start('n3')).rejects.toMatchObject(REFUSED);
      expect(await (await cluster.start('n3', { replaceDisk: true })).get('colour')).toEqual(stored);
    },
  );
});
