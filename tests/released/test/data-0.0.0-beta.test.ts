/** The current code recovers all data from the directories and backups that release 0.0.0-beta wrote. */

import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeCommand, withSessions } from '@dsys/core/sessions';
import { openLogBackup, openRegisterBackup } from '@dsys/paxos';
import { CasRegister, MultiPaxosNode, PaxosNode, restoreLog, restoreRegisters } from '@dsys/paxos/driver';
import { PbftClient } from '@dsys/pbft/clients';
import { PbftNode, serveClients } from '@dsys/pbft/driver';
import { openStoreBackup } from '@dsys/quorum';
import { QuorumNode, restoreStore } from '@dsys/quorum/driver';
import { type MemoryNetwork, memoryNetwork, type Transport } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import { openLog } from '@dsys/wal/file';
import { afterEach, beforeEach, describe, expect, type MockInstance, test, vi } from 'vitest';
import { extractCluster, frozenBackup } from './archive.ts';
import {
  bytes,
  CLIENT_KEYS,
  DELETED_KEYS,
  FOUR,
  HINTED_KEYS,
  NEXT_NODES,
  NO_TIMEOUT_MS,
  PBFT_CLIENTS,
  PBFT_CLUSTER,
  PLAIN_KEYS,
  QUORUM_OPTIONS,
  replicaKey,
  THREE,
  text,
  until,
} from './clusters-0.0.0-beta.ts';
import { decode, encode, Store } from './json-store.ts';

/** The members that start: all three, or a majority. */
const RUNNING = [[THREE], [THREE.slice(1)]];
const RESTORED = { cluster: 'restored', member: { id: 'r1' } };

interface Resources {
  readonly id: string;
  readonly transport: Transport;
  readonly storage: Storage;
}
interface Closable {
  close(): Promise<void>;
}

let folder: string;
let network: MemoryNetwork;
let running: Closable[];
let warn: MockInstance;
beforeEach(async ({ onTestFinished }) => {
  const { path, remove } = await mkdtempDisposable(join(tmpdir(), 'released-data-'));
  folder = path;
  network = memoryNetwork();
  running = [];
  warn = vi.spyOn(console, 'warn');
  onTestFinished(() => remove());
});
afterEach(async () => {
  await Promise.all(running.map((node) => node.close()));
  const warnings = [...warn.mock.calls];
  warn.mockRestore();
  expect(warnings).toEqual([]);
});

describe('single-decree Paxos', () => {
  const start = (resources: Resources) =>
    PaxosNode.restart({ name: 'released', acceptors: THREE, learnIntervalMs: 1000, ...resources });

  test('a node restarts with the decision', async () => {
    const [n2] = await restart('paxos', ['n2'], start);
    expect(n2!.status()).toMatchObject({ isVoter: true, decision: bytes('first') });
    expect(text(await n2!.decided())).toBe('first');
  });

  test('a node that missed the decision cannot get another value chosen', async () => {
    const [, n3] = await restart('paxos', ['n2', 'n3'], start);
    expect(text(await n3!.propose(bytes('second')))).toBe('first');
  });
});

describe('Multi-Paxos', () => {
  const start = (cluster: string, store: Store, resources: Resources) =>
    MultiPaxosNode.restart({ cluster, commandBytes: 1000, stateMachine: withSessions(store), ...resources });

  /** Proposes on whichever node leads. Session commands are safe to retry. */
  const submit = (nodes: readonly MultiPaxosNode[], session: number, sequence: number, value: number) =>
    until(async () => {
      const payload = encode({ op: 'add', key: 'total', value });
      const command = encodeCommand({ type: 'command', session, sequence, firstUnanswered: sequence, payload });
      const leader = nodes.find((node) => node.status().role === 'leader');
      return (await leader?.propose(command))?.outcome === 'applied';
    });
  const catchUp = (node: MultiPaxosNode) => until(async () => (await node.read()).outcome === 'readable');

  test.each(RUNNING)('a cluster restarts on %j with its snapshot, log, members and sessions', async (ids) => {
    const stores = new Map(ids.map((id) => [id, new Store()]));
    const nodes = await restart('multi-paxos', ids, (own) => start('released', stores.get(own.id)!, own));
    for (const node of nodes) {
      await catchUp(node);
      const store = stores.get(node.id)!;
      expect([store.get('total'), store.get('last')]).toEqual([210, 7]);
      expect(node.status().snapshotIndex).toBeGreaterThan(40);
      expect(node.status().members?.voters).toMatchObject(
        THREE.map((id, i) => ({ id, address: `127.0.0.1:${7001 + i}` })),
      );
    }
    const store = stores.get(nodes[0]!.id)!;
    await submit(nodes, store.get('session')!, 20, 20); // A duplicate, which must not be applied again.
    await submit(nodes, store.get('session')!, 21, 1);
    await catchUp(nodes[0]!);
    expect(store.get('total')).toBe(211);
  });

  test('a backup restores to a cluster that has the state and accepts commands', async () => {
    const store = new Store();
    const node = await restore(
      async (storage) => restoreLog(storage, RESTORED, await openLogBackup(backup('multi-paxos'))),
      (resources) => start(RESTORED.cluster, store, resources),
    );
    await catchUp(node);
    expect([store.get('total'), store.get('last')]).toEqual([210, undefined]);
    const result = await node.propose(encode({ op: 'add', key: 'total', value: 1 }));
    expect(result.outcome === 'applied' && decode(result.answer)).toBe(211);
  });
});

describe('CASPaxos', () => {
  const OPTIONS = {
    valueBytes: 1000,
    maxKeys: 1000,
    maxPendingRequests: 100,
    requestTimeoutMs: NO_TIMEOUT_MS,
    ballotTimeoutMs: 60_000,
  };

  async function read(node: CasRegister, key: string): Promise<string | null> {
    const result = await node.get(key);
    if (result.outcome !== 'applied') throw new Error(`Reading ${key} failed: ${result.outcome}`);
    return result.value && text(result.value);
  }

  async function expectRegisters(node: CasRegister): Promise<void> {
    expect(await Promise.all(PLAIN_KEYS.map((key) => read(node, key)))).toEqual(PLAIN_KEYS);
    expect([await read(node, 'flag'), await read(node, 'deleted')]).toEqual(['on', null]);
    expect(await node.add('count', 2)).toMatchObject({ outcome: 'applied' });
    expect(await read(node, 'count')).toBe('42');
  }

  test.each(RUNNING)('a cluster restarts on %j with all registers, including one that n3 missed', async (ids) => {
    const nodes = await restart('caspaxos', ids, (resources) =>
      CasRegister.restart({ cluster: 'released', ...OPTIONS, ...resources }),
    );
    for (const node of nodes) expect(node.status().isVoter, node.id).toBe(true);
    await expectRegisters(nodes.at(-1)!);
    expect(await read(nodes.at(-1)!, 'last')).toBe('7');
  });

  test('a backup restores to a cluster that has the registers and accepts writes', async () => {
    const node = await restore(
      async (storage) => restoreRegisters(storage, RESTORED, await openRegisterBackup(backup('caspaxos'))),
      (resources) => CasRegister.restart({ cluster: RESTORED.cluster, ...OPTIONS, ...resources }),
    );
    await expectRegisters(node);
    expect(await read(node, 'last')).toBeNull();
  });
});

describe('PBFT', () => {
  test.each([[FOUR], [FOUR.slice(0, 3)]])(
    'a cluster restarts on %j with its checkpoint and later requests, and executes a new one',
    async (ids) => {
      const clientNetwork = memoryNetwork();
      const stores = new Map(ids.map((id) => [id, new Store()]));
      const nodes = await restart('pbft', ids, async (resources) => {
        const own = { ...resources, key: replicaKey(resources.id), stateMachine: stores.get(resources.id)! };
        const options = { cluster: PBFT_CLUSTER, clients: PBFT_CLIENTS, threads: 0, viewChangeTimeoutMs: 60_000 };
        const node = await PbftNode.restart({ ...options, ...own, maxRequestsPerClient: 16, maxPendingRequests: 100 });
        serveClients(node, clientNetwork.join(node.id));
        return node;
      });
      for (const node of nodes) expect(node.status()).toMatchObject({ stable: 8, isVoter: true });
      await until(() => [...stores.values()].every((store) => store.get('total') === 55));

      // Request timestamps come from the clock. A different client keeps the test independent of the current date.
      const key = CLIENT_KEYS.bob;
      const transport = clientNetwork.join(`${key.publicKey}`);
      const client = PbftClient.open({
        cluster: PBFT_CLUSTER,
        key,
        transport,
        broadcastAfterMs: 500,
        timeoutMs: NO_TIMEOUT_MS,
      });
      running.push(client);
      const result = await client.propose(encode({ op: 'add', key: 'total', value: 1 }));
      expect(result.outcome === 'applied' && decode(result.answer)).toBe(56);
    },
  );
});

describe('the quorum store', () => {
  const OPTIONS = { ...QUORUM_OPTIONS, requestTimeoutMs: NO_TIMEOUT_MS, handoffIntervalMs: 50 };
  const start = (resources: Resources) => QuorumNode.restart({ ...OPTIONS, ...resources });
  const tombstonesOn = (node: QuorumNode): number => node.status().keys - [...node.keys()].length;
  const sum = (counts: readonly number[]): number => counts.reduce((a, b) => a + b);

  async function read(node: QuorumNode, key: string, options = {}): Promise<string[]> {
    const result = await node.get(key, options);
    if (result.outcome !== 'found') throw new Error(`Reading ${key} failed: ${result.outcome}`);
    return result.values.map(text).sort();
  }

  async function expectKeys(node: QuorumNode): Promise<void> {
    for (const key of PLAIN_KEYS) expect(await read(node, key)).toEqual([key]);
    expect(await read(node, 'cart')).toEqual(['bread', 'milk']);
    expect(await read(node, 'gone')).toEqual([]);
    expect(await read(node, 'newest/a')).toEqual(['later']);
    expect(await read(node, 'lock/a')).toEqual(['n2']);
    expect(await node.getCounter('counter/a').read()).toEqual({ outcome: 'found', count: 42 });
    const set = await node.getSet('set/a').read();
    expect(set.outcome === 'found' && set.elements.map(text).sort()).toEqual(['blue', 'red']);
    const fields = new Map(Object.entries({ red: bytes('RED'), blue: bytes('BLUE') }));
    expect(await node.getMap('map/a').read()).toEqual({ outcome: 'found', fields });
  }

  /** Updates recovered values: resolves the siblings and increments the counter. */
  async function expectWrites(node: QuorumNode): Promise<void> {
    const cart = await node.get('cart');
    if (cart.outcome !== 'found') throw new Error(`Reading cart failed: ${cart.outcome}`);
    await node.put('cart', bytes('both'), { context: cart.context, sloppyQuorum: false, timestampMs: 3000 });
    expect(await read(node, 'cart')).toEqual(['both']);
    await node.getCounter('counter/a').add(1);
    expect(await node.getCounter('counter/a').read()).toEqual({ outcome: 'found', count: 43 });
  }

  test.each([[FOUR], [THREE]])(
    'a cluster restarts on %j with its siblings, CRDTs and linearizable keys',
    async (ids) => {
      const nodes = await restart('quorum-hints', ids, start);
      for (const node of nodes) {
        expect(node.status().countsForLinearizable).toBe(true);
        await expectKeys(node);
      }

      // Another node would forward the writes to a replica, and might choose n4 until its failure detector suspects it.
      await expectWrites(nodes.find((node) => ['cart', 'counter/a'].every((key) => [...node.keys()].includes(key)))!);
    },
  );

  test('recovered tombstones override the values on a replica that missed the deletions', async () => {
    const [n4] = await restart('quorum-hints', ['n4'], start);
    expect([...n4!.keys()].filter((key) => DELETED_KEYS.includes(key))).not.toEqual([]);
    const others = await restart('quorum-hints', THREE, start);
    expect(sum(others.map(tombstonesOn))).toBeGreaterThanOrEqual(2 * DELETED_KEYS.length);
    for (const key of DELETED_KEYS) expect(await read(n4!, key, { r: 3 })).toEqual([]);
  });

  test('recovered hints are delivered when their node returns', async () => {
    const others = await restart('quorum-hints', THREE, start);
    const hints = (): number => sum(others.map((node) => node.status().hints));
    expect(hints()).toBeGreaterThan(0);
    const [n4] = await restart('quorum-hints', ['n4'], start);
    await until(() => hints() === 0);
    // No key has been read, so read repair cannot have created the third copies.
    const stored = [...others, n4!].flatMap((node) => [...node.keys()]).filter((key) => HINTED_KEYS.includes(key));
    expect(stored.sort()).toEqual(HINTED_KEYS.flatMap((key) => [key, key, key]));
    for (const key of HINTED_KEYS) expect(await read(n4!, key)).toEqual([key]);
  });

  test('a membership change that was interrupted while keys were moving completes after a restart', async () => {
    const all = [...FOUR, 'n5'];
    for (const a of all) for (const b of all) if (a < b) network.cut(a, b);
    // `requestTimeoutMs` also sets the retransmission interval of a membership change, so it must be short here.
    const interrupted = await restart('quorum-change', all, (resources) =>
      QuorumNode.restart({ ...OPTIONS, requestTimeoutMs: 200, ...resources }),
    );
    const rings = interrupted.map((node) => node.status().ring);
    for (const ring of rings) expect(ring).toMatchObject({ version: 1, nodes: FOUR, next: NEXT_NODES });
    expect(rings.map(({ step }) => step)).toContain('moving');
    const [n1, ...staying] = interrupted as [QuorumNode, ...QuorumNode[]];
    expect([...staying.at(-1)!.keys()]).toEqual([]);

    network.heal();
    await until(() => n1.status().ring.membership === 'left' && staying.every((n) => n.status().ring.step === 'rest'));
    await Promise.all(interrupted.map((node) => node.close()));

    const members = await Promise.all(NEXT_NODES.map((id) => open(id, start)));
    const n5 = members.at(-1)!;
    await until(() => members.every((node) => node.status().ring.step === 'rest'));
    for (const node of members) expect(node.status().ring).toMatchObject({ version: 2, nodes: NEXT_NODES, next: null });
    const stored = members.flatMap((node) => [...node.keys()]).filter((key) => PLAIN_KEYS.includes(key));
    expect(stored).toHaveLength(3 * PLAIN_KEYS.length);
    await expectKeys(n5);
    for (const key of DELETED_KEYS) expect(await read(n5, key)).toEqual([]);
    await expectWrites(n5);
  });

  test('a backup restores to a cluster that has all keys and accepts writes', async () => {
    const node = await restore(
      async (storage) => restoreStore(storage, RESTORED, await openStoreBackup(backup('quorum'))),
      (resources) =>
        QuorumNode.restart({ ...OPTIONS, cluster: RESTORED.cluster, nodes: [RESTORED.member], ...resources }),
    );
    await expectKeys(node);
    // These keys were deleted after the backup.
    for (const key of DELETED_KEYS) expect(await read(node, key)).toEqual([key]);
    await expectWrites(node);
  });
});

/** Starts nodes on copies of their frozen data directories. */
async function restart<Node extends Closable>(
  cluster: string,
  ids: readonly string[],
  start: (resources: Resources) => Promise<Node>,
): Promise<Node[]> {
  await extractCluster('0.0.0-beta', cluster, folder, ids);
  return Promise.all(ids.map((id) => open(id, start)));
}

/** Writes a backup to a new data directory and starts a node on it. */
async function restore<Node extends Closable>(
  write: (storage: Storage) => Promise<void>,
  start: (resources: Resources) => Promise<Node>,
): Promise<Node> {
  const storage = await openLog(join(folder, RESTORED.member.id), { segmentBytes: 1 << 20 });
  await write(storage);
  await storage.close();
  return open(RESTORED.member.id, start);
}

async function open<Node extends Closable>(id: string, start: (resources: Resources) => Promise<Node>): Promise<Node> {
  const storage = await openLog(join(folder, id), { create: 'never', segmentBytes: 1 << 20 });
  const node = await start({ id, storage, transport: network.join(id) });
  running.push(node);
  return node;
}

const backup = (name: string): AsyncIterable<Uint8Array> => frozenBackup('0.0.0-beta', `${name}.backup`);
