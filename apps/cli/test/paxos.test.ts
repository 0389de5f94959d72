/** `dsys paxos` on nodes that run, and on the disks of those that don't. */
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MultiPaxosNode, PaxosNode } from '@dsys/paxos/driver';
import { operatorListener } from '@dsys/paxos/operator';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { dsys } from './dsys.ts';
import { Nodes, until } from './raft-nodes.ts';

const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-paxos-'));
const network = memoryNetwork();
const running = new Map<string, { readonly node: PaxosNode; readonly server: Server; readonly url: string }>();
const diskOf = (id: string) => join(folder, id);

async function start(id: string, name = 'leader of shard 7'): Promise<void> {
  const storage = await openLog(diskOf(id), { segmentBytes: 1 << 20, idleMs: 0 });
  const transport = network.join(id);
  const node = await PaxosNode.bootstrap({
    name,
    acceptors: ['n1', 'n2', 'n3'],
    id,
    transport,
    storage,
    learnIntervalMs: 20,
  });
  const server = createServer(operatorListener(node));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  running.set(id, { node, server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/paxos` });
}

async function stop(id: string): Promise<void> {
  const { node, server } = running.get(id)!;
  running.delete(id);
  server.closeAllConnections();
  server.close();
  await node.close();
}

afterAll(async () => {
  for (const id of [...running.keys()]) await stop(id);
  remove();
});

const paxos = (call: string) => {
  const urls = Array.from(running.values(), ({ url }) => url).join();
  return dsys(['paxos', ...call.split(' ')], { env: { DSYS_PAXOS_URL: urls } });
};

describe('an instance, from nothing decided to its disks', () => {
  beforeAll(async () => {
    for (const id of ['n1', 'n2', 'n3']) await start(id);
  });

  test('status: before there is a decision, and with it', async () => {
    const before = await paxos('status');
    expect([before.code, before.err]).toEqual([0, '']);
    expect(before.out).toMatch(/^instance leader of shard 7: no node has learned a decision\n/);
    expect(before.out).toMatch(/n1 +not known +yes +– +ready\n/);

    await running.get('n2')!.node.propose(Buffer.from('n2 leads'));
    await Promise.all(Array.from(running.values(), ({ node }) => node.decided()));
    const { code, out } = await paxos('status');
    expect(code).toBe(0);
    expect(out).toMatch(/^instance leader of shard 7: decided “n2 leads”\n/);
    expect(out.match(/ known +yes/g)).toHaveLength(3);
    const lines = (await paxos('status --json')).out.trimEnd().split('\n');
    expect(lines.map((line) => JSON.parse(line))).toMatchObject([
      { kind: 'dsys-paxos-status', id: 'n1', decision: Buffer.from('n2 leads').toString('hex') },
      { id: 'n2' },
      { id: 'n3' },
    ]);
  });

  test('status: exits with 1 for a node that is down or runs another protocol', async () => {
    const gone = await dsys(['paxos', 'status', '--url', `${running.get('n1')!.url},http://127.0.0.1:1`]);
    expect(gone).toMatchObject({ code: 1, out: expect.stringMatching(/:1 .* connection refused\n$/) });
    const other = await dsys(['raft', 'status', '--url', running.get('n1')!.url]);
    expect(other).toMatchObject({ code: 1, out: expect.stringContaining('see dsys paxos status') });
  });

  test('inspect: rejects a folder in use, and shows a stopped node', async () => {
    expect(await paxos(`inspect ${diskOf('n3')}`)).toMatchObject({
      code: 3,
      err: expect.stringContaining('a node is running on it'),
    });
    // A node reports a decision before it has stored it, because the votes are already durable.
    await until(() => running.get('n3')!.node.status().storage.pendingRecords === 0);
    await stop('n3');
    const { code, out, err } = await paxos(`inspect ${diskOf('n3')}`);
    expect([code, err]).toEqual([0, '']);
    expect(out).toContain(': node n3 of instance leader of shard 7, started 1 time\n');
    expect(out).toMatch(/decision +“n2 leads”\n/);
    expect(JSON.parse((await paxos(`inspect ${diskOf('n3')} --json`)).out)).toMatchObject({
      kind: 'dsys-paxos-disk',
      version: 2,
      identity: { id: 'n3' },
      decision: Buffer.from('n2 leads').toString('hex'),
      promised: null,
      damage: null,
    });
  });
});

test('inspect: the promise and the vote of an acceptor that knows no decision', async () => {
  const storage = await openLog(diskOf('voter'), { segmentBytes: 1 << 20, idleMs: 0 });
  const emptyNetwork = memoryNetwork();
  const options = { name: 'quiet', acceptors: ['a', 'b'], id: 'a', transport: emptyNetwork.join('a'), storage };
  const node = await PaxosNode.bootstrap(options);
  void node.propose(Buffer.from([0xff, 1])).catch(() => undefined);
  for (let tries = 0; node.status().promised === null && tries < 1_000; tries++)
    await new Promise((resolve) => setImmediate(resolve));
  await node.close();
  const { out } = await paxos(`inspect ${diskOf('voter')}`);
  expect(out).toMatch(/promise +no ballot below 1 of a\n/);
  expect(out).toMatch(/vote +none\n/);
});

test('inspect: a node of a log', { tags: 'extended' }, async () => {
  const storage = await openLog(diskOf('log'), { segmentBytes: 1 << 20, idleMs: 0 });
  const stateMachine = {
    apply: (entries: readonly unknown[]) => entries.map(() => Buffer.alloc(0)),
    async *snapshot() {},
    async restore() {},
  };
  const options = { cluster: 'orders', members: [{ id: 'n1' }], id: 'n1', stateMachine, storage };
  const node = await MultiPaxosNode.bootstrap({ ...options, transport: memoryNetwork().join('n1') });
  await new Promise<void>((resolve) => void node.on('role', ({ role }) => role === 'leader' && resolve()));
  await node.propose(Buffer.from('an order'));
  await node.close();
  const { code, out } = await paxos(`inspect ${diskOf('log')}`);
  expect(code).toBe(0);
  expect(out).toContain(': node n1 of the log orders, started 1 time\n');
  expect(out).toMatch(/members +n1\n[\s\S]*slots +up to 1\n/);
  expect(JSON.parse((await paxos(`inspect ${diskOf('log')} --json`)).out)).toMatchObject({
    kind: 'dsys-multi-paxos-disk',
    version: 1,
    lastIndex: 1,
    members: { voters: [{ id: 'n1' }] },
  });
});

describe('folders of other protocols', () => {
  test('dsys paxos identifies a Raft folder, and vice versa', { tags: 'extended' }, async () => {
    const nodes = new Nodes();
    try {
      await nodes.start('bootstrap', 'n1');
      await nodes.say('one');
      await nodes.stop('n1');
      expect(await paxos(`inspect ${nodes.diskOf('n1')}`)).toMatchObject({
        code: 3,
        err: expect.stringMatching(/this is the folder of a Raft node, not of a Paxos node[\s\S]*dsys raft inspect/),
      });
      const storage = await openLog(nodes.diskOf('n1'), { segmentBytes: 1 << 20 });
      const transport = memoryNetwork().join('n1');
      await expect(PaxosNode.restart({ name: 'x', acceptors: ['n1'], id: 'n1', transport, storage })).rejects.toThrow(
        /This log was not written by a Paxos node, but by a Raft node/,
      );
      await storage.close();
      await transport.close();

      cpSync(diskOf('n3'), diskOf('copy'), { recursive: true });
      await expect(nodes.start('restart', 'n3', { folder: diskOf('copy') })).rejects.toMatchObject({
        code: expect.stringMatching(/^decode-/),
        message: expect.stringContaining('This log was not written by a Raft node'),
      });
    } finally {
      await nodes.close();
    }
  });

  test('exits with 1 for a corrupted disk', async () => {
    const path = join(diskOf('n3'), `${'1'.padStart(16, '0')}.wal`);
    const content = readFileSync(path);
    content[content.indexOf('leader of shard 7')]! ^= 1;
    writeFileSync(path, content);
    const inspected = await paxos(`inspect ${diskOf('n3')}`);
    expect([inspected.code, inspected.out]).toEqual([1, expect.stringContaining('damaged: ')]);
  });
});

test.each(['status', 'members', 'add', 'remove', 'replace', 'transfer', 'backup', 'restore', 'inspect'])(
  'paxos %s --help has --json and examples',
  async (name) => {
    const { code, out } = await dsys(['paxos', name, '--help']);
    expect(code).toBe(0);
    expect(out).toContain('--json');
    expect(out).toContain(`dsys paxos ${name}`);
  },
);
