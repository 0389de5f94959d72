import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readDisk } from '@dsys/quorum';
import { QuorumNode } from '@dsys/quorum/driver';
import { operatorListener } from '@dsys/quorum/operator';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest';
import { dsys } from './dsys.ts';

// Test files share their modules, and a command that an earlier file has loaded would not see the mock.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());
vi.mock('@dsys/quorum', async (importOriginal) => {
  const original = await importOriginal<typeof import('@dsys/quorum')>();
  return { ...original, readDisk: vi.fn(original.readDisk) };
});

/** Timeout for a hung test, long enough for any machine. */
const PATIENT = { timeout: 500_000 };

let folder: string;
let urls: Map<string, string>;
let running: { node: QuorumNode; server: Server }[];
let network: ReturnType<typeof memoryNetwork>;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'dsys-quorum-'));
  urls = new Map();
  running = [];
  network = memoryNetwork();
  await Promise.all(['n1', 'n2', 'n3'].map((id) => start(id, 'bootstrap')));
});

afterEach(async () => {
  await stop();
  rmSync(folder, { recursive: true });
});

async function start(id: string, how: 'bootstrap' | 'join'): Promise<void> {
  const node = await QuorumNode[how]({
    cluster: 'carts',
    nodes: ['n1', 'n2', 'n3'].map((each) => ({ id: each, address: `${each}:7000` })),
    id,
    transport: network.join(id),
    storage: await openLog(join(folder, id), { segmentBytes: 1 << 20, idleMs: 0 }),
    requestTimeoutMs: 400,
    // On a busy machine, a slow flush would make `status` exit with 1.
    limits: { warnFlushMs: PATIENT.timeout, slowFlushMs: PATIENT.timeout, hungFlushMs: PATIENT.timeout },
  });
  const server = createServer(operatorListener(node));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  urls.set(id, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  running.push({ node, server });
}

async function stop(): Promise<void> {
  for (const { node, server } of running.splice(0)) {
    server.closeAllConnections();
    server.close();
    await node.close();
  }
}

const quorum = (command: string, ...more: string[]) =>
  dsys(['quorum', command, ...more, '--url', [...urls.values()].join()]);

test('add, replace, ring and inspect work on a running store', async () => {
  await running[0]!.node.put('cart/1', new Uint8Array(3), { w: 3 });
  const status = await quorum('status');
  expect([status.code, status.err], status.out).toEqual([0, '']);
  expect(status.out).toContain('store carts: n1, n2, n3\n');
  expect(status.out).toMatch(/n2 +1 +– +1 +0 +0 % +ready/);

  await start('n4', 'join');
  expect((await quorum('status')).code).toBe(1);
  const added = await quorum('add', 'n4=n4:7000');
  expect(added.code).toBe(0);
  expect(added.out).toContain('then  n1, n2, n3, n4\n');
  const listed = await quorum('ring');
  expect(listed.out).toMatch(/^store carts, ring 2, epoch \d+\n/);
  expect(listed.out).toMatch(/n4 +– +1 +n4:7000/);

  await start('n5', 'join');
  const replaced = await quorum('replace', 'n1', 'n5=n5:7000', '--yes', '--json');
  expect(JSON.parse(replaced.out)).toMatchObject({ kind: 'dsys-quorum-change', cluster: 'carts', outcome: 'changed' });
  const removed = await quorum('remove', 'n5', '--yes');
  expect(removed.out).toContain('done: all nodes have their keys');
  const ring = JSON.parse((await quorum('ring', '--json')).out);
  expect(ring.members.map(({ id }: { id: string }) => id)).toEqual(['n2', 'n3', 'n4']);
  expect(ring).toMatchObject({ kind: 'dsys-quorum-ring', ring: 4, next: null });

  expect((await dsys(['quorum', 'inspect', join(folder, 'n2')])).err).toContain('a node is running on it');
  await stop();
  const inspected = await dsys(['quorum', 'inspect', join(folder, 'n2')]);
  expect([inspected.code, inspected.err]).toEqual([0, '']);
  expect(inspected.out).toMatch(
    /node n2 of store carts, started 1 time\n\n +keys +1, and 0 for others\n +ring +4: n2, n3, n4/,
  );
  expect((await dsys(['raft', 'inspect', join(folder, 'n2')])).err).toContain('dsys quorum inspect');
});

test('a node that fails permanently while joining can be removed', async () => {
  await start('n4', 'join');
  const [{ node }] = running as [{ node: QuorumNode }];
  const isTaken = new Promise<void>(
    (resolve) => void node.on('ringChange', ({ step }) => step === 'both' && resolve()),
  );
  const added = quorum('add', 'n4=n4:7000');
  await isTaken;
  const { node: joining, server } = running.pop()!;
  server.close();
  await joining.close({ abandon: true });
  const removed = await quorum('remove', 'n4', '--lost', '--yes');
  expect(removed.code).toBe(0);
  await added;
  expect(node.status().ring).toMatchObject({ nodes: ['n1', 'n2', 'n3'], step: 'rest' });
});

test('removing a lost node keeps the other joining nodes', async () => {
  await start('n4', 'join');
  await start('n5', 'join');
  const [{ node }] = running as [{ node: QuorumNode }];
  const isTaken = new Promise<void>(
    (resolve) => void node.on('ringChange', ({ step }) => step === 'both' && resolve()),
  );
  const added = quorum('add', 'n4=n4:7000', 'n5=n5:7000');
  await isTaken;
  const [{ node: joining, server }] = running.splice(3, 1) as [{ node: QuorumNode; server: Server }];
  server.close();
  await joining.close({ abandon: true });
  const removed = await quorum('remove', 'n4', '--lost', '--yes');
  expect(removed.code).toBe(0);
  await added;
  expect(node.status().ring).toMatchObject({ nodes: ['n1', 'n2', 'n3', 'n5'], step: 'rest' });
  expect(removed.out).toContain('then  n1, n2, n3, n5\n');
});

test('adding a node in the last step of a change keeps the node that just joined', async () => {
  const status = await (await fetch(`${urls.get('n1')}/status`)).json();
  const nextMembers = [...status.ring.members, { id: 'n4', address: 'n4:7000' }];
  // Another node is down, so the change stays pending.
  const ring = { ...status.ring, step: 'new', next: ['n1', 'n2', 'n3', 'n4'], nextMembers, targetMembers: nextMembers };
  const asked: string[][] = [];
  const server = createServer(async (request, response) => {
    if (request.method === 'GET') return void response.end(JSON.stringify({ ...status, ring }));
    let body = '';
    for await (const chunk of request) body += chunk;
    asked.push(JSON.parse(body).nodes.map(({ id }: { id: string }) => id));
    response.end(JSON.stringify({ outcome: 'changed' }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await dsys(['quorum', 'add', 'n5=n5:7000', '--url', url]);
  await dsys(['quorum', 'add', 'n4=n4:7000', '--url', url]); // once more
  server.closeAllConnections();
  server.close();
  expect(asked).toEqual([
    ['n1', 'n2', 'n3', 'n4', 'n5'],
    ['n1', 'n2', 'n3', 'n4'],
  ]);
});

test('a removal with --replace-pending removes no node that only the other change was to remove', async () => {
  await start('n4', 'join');
  await quorum('add', 'n4=n4:7000');
  const [{ node }] = running as [{ node: QuorumNode }];
  await expect.poll(() => running.every((each) => each.node.status().ring.step === 'rest'), PATIENT).toBe(true);
  // The node n4 is down, so the change stays pending.
  const { node: dead, server } = running.pop()!;
  server.close();
  await dead.close();
  const isKnown = new Promise((resolve) => void node.on('ringChange', resolve));
  const other = node.changeMembers(node.status().ring.members.filter(({ id }) => id !== 'n3'));
  await isKnown;
  const removed = await quorum('remove', 'n4', '--lost', '--replace-pending', '--yes');
  expect(removed.out).toContain('then  n1, n2, n3\n');
  expect(await other).toEqual({ outcome: 'other-change' });
  expect(node.status().ring.nodes).toEqual(['n1', 'n2', 'n3']);
});

test.each([
  [['remove', 'n4'], 'n1, n2, n3'],
  [['replace', 'n4', 'n5=n5:7000'], 'n2, n3, n5'],
  [['replace', 'n2', 'n5=n5:7000'], 'n1, n3, n5'],
])(
  '%j with --replace-pending, while n4 is to take the place of n1 and never comes, leaves %s',
  async ([command, ...more], then) => {
    await start('n5', 'join');
    const [, { node }] = running as [unknown, { node: QuorumNode }];
    const areKnown = running
      .slice(0, 3)
      .map((each) => new Promise((resolve) => void each.node.on('ringChange', resolve)));
    void node.changeMembers(['n2', 'n3', 'n4'].map((id) => ({ id, address: `${id}:7000` })));
    await Promise.all(areKnown);
    urls.delete('n1'); // A node that leaves may answer unknown.
    const { out, code } = await quorum(command!, ...more, '--replace-pending', '--yes');
    expect([out, code]).toEqual([expect.stringContaining(`then  ${then}\n`), 0]);
  },
);

test('a backup has all keys and restores into a new store', async () => {
  const [{ node }] = running as [{ node: QuorumNode }];
  await node.put('cart/1', new Uint8Array(3), { w: 3 });
  await node.put('cart/2', new Uint8Array(4), { w: 3 });
  const file = join(folder, 'monday.backup');
  const saved = await quorum('backup', file);
  expect([saved.code, saved.err]).toEqual([0, '']);
  expect(saved.out).toBe(`${file}: 2 keys of n1, n2, n3\n`);
  expect((await quorum('backup', file)).err).toContain('already exists');

  const two = ['backup', join(folder, 'two'), '--url', `${urls.get('n1')},${urls.get('n2')}`];
  const refused = await dsys(['quorum', ...two]);
  expect([refused.code, refused.err]).toEqual([3, expect.stringContaining('no response from n3')]);
  const printed = JSON.parse((await dsys(['quorum', ...two, '--skip-nodes', 'n3', '--json'])).out);
  expect(printed).toMatchObject({ kind: 'dsys-quorum-backup', from: ['n1', 'n2'], missing: ['n3'], keys: 2 });
  const partly = ['restore', join(folder, 'two'), join(folder, 'partly'), '--id', 'n1', '--cluster', 'carts-3'];
  expect((await dsys(['quorum', ...partly])).out).toContain('The backup lacks what n3 alone had.');

  const restore = (name: string) =>
    dsys(['quorum', 'restore', file, join(folder, 'new'), '--id', 'n1', '--cluster', name]);
  expect((await restore('carts')).err).toContain("can't be called carts too");
  const restored = await restore('carts-2');
  expect([restored.code, restored.err]).toEqual([0, '']);
  expect(restored.out).toContain('node n1 of the new store carts-2, with 2 keys of carts');
  expect(restored.out).toContain('all prefixes of the old store, including added ones');
  expect((await restore('carts-2')).err).toContain('is not empty');
  const restoreTarget = await QuorumNode.restart({
    cluster: 'carts-2',
    nodes: [{ id: 'n1' }],
    id: 'n1',
    transport: memoryNetwork().join('n1'),
    storage: await openLog(join(folder, 'new')),
  });
  expect([...restoreTarget.keys()].sort()).toEqual(['cart/1', 'cart/2']);
  await restoreTarget.close();
  const other = ['restore', join(folder, 'new', 'dsys-wal'), join(folder, 'x'), '--id', 'n1', '--cluster', 'c'];
  expect((await dsys(['quorum', ...other])).err).toContain('The backup is incomplete or invalid');
});

test('inspect reports that a node that has lost writes counts again after its refill', async () => {
  await stop();
  vi.mocked(readDisk).mockReturnValueOnce({
    ...readDisk([]),
    identity: { cluster: 'carts', id: 'n1' } as never,
    hasForgotten: true,
  });
  const { out } = await dsys(['quorum', 'inspect', join(folder, 'n1')]);
  expect(out).toContain('counts toward quorums again once its peers have refilled it');
});

test('an unknown id changes nothing and gets a suggestion', async () => {
  expect((await quorum('remove', 'n33', '--yes')).err).toContain('n33 is not in the store');
  expect((await quorum('add', 'n3=n3:7000')).err).toContain('in the store already');
  expect((await quorum('remove', 'n1')).code).toBe(2);
  const [{ node }] = running as [{ node: QuorumNode }];
  expect(node.status().ring.version).toBe(1);
});
