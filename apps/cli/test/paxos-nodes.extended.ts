/** `dsys paxos` on nodes that keep a log, and on those that keep registers. */
import { createReadStream, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openLogBackup } from '@dsys/paxos';
import { CasRegister, MultiPaxosNode } from '@dsys/paxos/driver';
import { operatorListener } from '@dsys/paxos/operator';
import { memoryNetwork, type Transport } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import { openLog } from '@dsys/wal/file';
import { afterAll, expect, test } from 'vitest';
import { dsys } from './dsys.ts';
import { until, words } from './raft-nodes.ts';

const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-paxos-nodes-'));
const closing: (() => Promise<void>)[] = [];
afterAll(async () => {
  for (const close of closing) await close();
  remove();
});

const IDS = ['n1', 'n2', 'n3'];

/** Three nodes of any kind, and a function that runs `dsys paxos` against them. */
async function three<Node extends MultiPaxosNode | CasRegister>(
  name: string,
  begin: (parts: { id: string; transport: Transport; storage: Storage }) => Promise<Node>,
) {
  const network = memoryNetwork();
  const servers: Server[] = [];
  const nodes: Node[] = [];
  const urls: string[] = [];
  for (const id of IDS) {
    const storage = await openLog(join(folder, name, id), { segmentBytes: 1 << 20, idleMs: 0 });
    const node = await begin({ id, transport: network.join(id), storage });
    const server = createServer(operatorListener(node));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    nodes.push(node);
    servers.push(server);
    urls.push(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  }
  closing.push(async () => {
    for (const server of servers) {
      server.closeAllConnections();
      server.close();
    }
    for (const node of nodes) await node.close();
  });
  const paxos = (call: string) => dsys(['paxos', ...call.split(' ')], { env: { DSYS_PAXOS_URL: urls.join() } });
  return { nodes, urls, paxos };
}

test('Multi-Paxos: status, members, membership changes, backup and restore', async () => {
  const members = IDS.map((id) => ({ id, address: `${id}:7000` }));
  // Prevent spontaneous elections, even if the machine is busy.
  const patient = { electionTimeoutMs: { min: 2_000, max: 3_000 }, heartbeatMs: 20 };
  const { nodes, urls, paxos } = await three('log', (parts) =>
    MultiPaxosNode.bootstrap({ ...parts, ...patient, cluster: 'orders', members, stateMachine: words([]) }),
  );
  await until(() => nodes.every((node) => node.health().ready));
  const leader = nodes.find((node) => node.status().role === 'leader')!;
  for (const word of ['one', 'two']) await leader.propose(Buffer.from(word));

  const { code, out, err } = await paxos('status');
  expect([code, err]).toEqual([0, '']);
  expect(out).toContain(`log orders: leader ${leader.id}, 3 voters\n`);
  expect(out).toMatch(new RegExp(`${leader.id} +leader +1 of ${leader.id} +2 +2 +2 +ready\n`));
  const lines = (await paxos('status --json')).out.trimEnd().split('\n');
  expect(lines.map((line) => JSON.parse(line).kind)).toEqual(IDS.map(() => 'dsys-multi-paxos-status'));
  expect(await dsys(['raft', 'status', '--url', urls[0]!])).toMatchObject({
    code: 1,
    out: expect.stringContaining('see dsys paxos status'),
  });

  const listed = await paxos('members');
  expect(listed.out).toContain(`cluster orders, led by ${leader.id}\n`);
  expect(listed.out).toMatch(new RegExp(`${leader.id} +votes +${leader.id}:7000 +1 +leader +yes\n`));
  expect(JSON.parse((await paxos('members --json')).out)).toMatchObject({
    kind: 'dsys-multi-paxos-members',
    leader: leader.id,
    voters: members,
  });

  const other = nodes.find((node) => node !== leader)!;
  expect(await paxos(`transfer ${other.id}`)).toEqual({
    code: 0,
    out: `transferred leadership from ${leader.id} to ${other.id}\n`,
    err: '',
  });

  const file = join(folder, 'orders.backup');
  const made = await paxos(`backup ${file}`);
  expect([made.code, made.err]).toEqual([0, '']);
  expect(made.out).toMatch(/orders\.backup: everything up to slot 2, .* by n\d\n$/);
  const backup = await openLogBackup(createReadStream(file));
  let text = '';
  for await (const chunk of backup.bytes) text += Buffer.from(chunk).toString();
  expect(JSON.parse(text)).toEqual(['one', 'two']);
  const before = readFileSync(file);
  expect(await paxos(`backup ${file}`)).toMatchObject({ code: 3, err: expect.stringContaining('already exists') });
  expect(readFileSync(file)).toEqual(before);

  // A member leaves, and a new cluster is restored from the backup.
  const removed = await paxos(`remove ${leader.id} --yes`);
  expect([removed.code, removed.err]).toEqual([0, '']);
  expect(removed.out).toMatch(/done, and chosen as slot \d+\n$/);
  const again = await paxos(`remove ${leader.id} --yes`);
  expect(again).toMatchObject({ code: 2, err: expect.stringContaining(`${leader.id} is not a member`) });
  const to = join(folder, 'restored');
  const restoreArgs = ['paxos', 'restore', file, to, '--cluster', 'orders-2', '--address', 'r1:7000', '--id'];
  expect(await dsys([...restoreArgs, ''])).toMatchObject({
    code: 2,
    err: expect.stringContaining('dsys: --id must be 1 to'),
  });
  const cut = join(folder, 'cut.backup');
  writeFileSync(cut, before.subarray(0, -1));
  const half = await paxos(`restore ${cut} ${to} --cluster orders-2 --id r1 --address r1:7000`);
  expect(half).toMatchObject({ code: 3, err: expect.stringContaining(`${cut}: The backup is incomplete or invalid`) });
  const restored = await paxos(`restore ${file} ${to} --cluster orders-2 --id r1 --address r1:7000`);
  expect([restored.code, restored.err]).toEqual([0, '']);
  expect(restored.out).toMatch(/voters +n1, n2, n3 → r1 alone\n/);
  const list: string[] = [];
  const parts = {
    id: 'r1',
    transport: memoryNetwork().join('r1'),
    storage: await openLog(to),
    stateMachine: words(list),
  };
  const node = await MultiPaxosNode.restart({ ...parts, cluster: 'orders-2' });
  closing.push(() => node.close());
  await until(async () => (await node.propose(Buffer.from('three'))).outcome === 'applied');
  expect(list).toEqual(['one', 'two', 'three']);
});

test('a log keeps its custom quorums while its voters are unchanged', async () => {
  const members = IDS.map((id) => ({ id, address: `${id}:7000` }));
  const needing = (needed: number) => ({ kind: 'counted', members: IDS, needed }) as const;
  const quorums = { phase1: needing(3), phase2: needing(1) };
  const patient = { electionTimeoutMs: { min: 2_000, max: 3_000 }, heartbeatMs: 20 };
  const { nodes, urls, paxos } = await three('quorums', (parts) =>
    MultiPaxosNode.bootstrap({ ...parts, ...patient, cluster: 'quick', members, quorums, stateMachine: words([]) }),
  );
  await until(() => nodes.every((node) => node.health().ready));
  const leader = nodes.find((node) => node.status().role === 'leader')!;

  // The log is still empty, so there is nothing to back up. This is not a disk failure.
  const early = await paxos(`backup ${join(folder, 'early.backup')}`);
  expect(early).toMatchObject({ code: 3, err: expect.stringContaining('the log is still empty') });

  const moved = await paxos('add n3=10.0.0.3:7000');
  expect([moved.code, moved.err]).toEqual([0, '']);
  // Slot 1 has the no-op with which the leader checks the target's quorum.
  expect(moved.out).toMatch(/quorums +its own, as before\n\n {2}done, and chosen as slot 2\n$/);
  expect(leader.status().members).toMatchObject({ ...quorums, voters: [{}, {}, { address: '10.0.0.3:7000' }] });
  expect(await paxos('remove n3 --yes')).toMatchObject({ code: 2, err: expect.stringContaining('changeMembers({') });

  // A leader reached through two URLs counts once.
  const url = urls[nodes.indexOf(leader)]!;
  const twice = await dsys(['paxos', 'status', '--url', `${url},${url.replace('127.0.0.1', 'localhost')}`]);
  expect([twice.code, twice.out]).toEqual([0, expect.not.stringContaining('at once')]);
});

test('registers: which nodes vote, and the folder of one that has stopped', { timeout: 30_000 }, async () => {
  const members = IDS.map((id) => ({ id }));
  const { nodes, urls, paxos } = await three('flags', (parts) =>
    CasRegister.bootstrap({ ...parts, cluster: 'flags', members }),
  );
  await nodes[0]!.set('dark-mode', Buffer.from('on'));
  await nodes[0]!.set('beta', Buffer.from('off'));
  const { code, out } = await paxos('status');
  expect(code).toBe(0);
  expect(out).toContain('registers flags: 3 of the 3 nodes here vote\n');
  expect(out).toMatch(/n1 +yes +2 +0 +0 +ready\n/);

  // A node reached through two URLs counts once.
  const again = `${urls[0]},${urls[0]!.replace('127.0.0.1', 'localhost')}`;
  expect(await dsys(['paxos', 'backup', join(folder, 'one'), '--url', again])).toMatchObject({
    code: 3,
    err: expect.stringMatching(/1 of 3 members are reachable.*\n.*Pass more nodes/),
  });

  // One of the nodes reports its status but returns no backup.
  const statusText = await (await fetch(`${urls[2]}/status`)).text();
  const withOne = async (answer: (response: ServerResponse) => void) => {
    const server = createServer(
      ({ url }, response) => void (url === '/status' ? response.end(statusText) : answer(response)),
    );
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const all = [urls[0], urls[1], `http://127.0.0.1:${(server.address() as AddressInfo).port}`];
    const ended = await dsys(['paxos', 'backup', join(folder, 'two'), '--url', all.join()]);
    server.closeAllConnections();
    server.close();
    return ended;
  };
  const changing = await withOne((response) => response.writeHead(409).end('{"outcome":"change-under-way"}'));
  expect(changing).toMatchObject({ code: 3, err: expect.stringContaining('a membership change is in progress') });
  const silent = await withOne(() => undefined);
  expect(silent).toMatchObject({ code: 3, err: expect.stringContaining('returned no backup: no answer for 5 s') });

  const file = join(folder, 'flags.backup');
  const saved = await paxos(`backup ${file}`);
  expect([saved.code, saved.err]).toEqual([0, '']);
  expect(saved.out).toBe(`${file}: 2 keys of n1, n2, n3\n`);
  const to = join(folder, 'flags-restored');
  const restored = await paxos(`restore ${file} ${to} --cluster flags-2 --id r1 --address r1:7000`);
  expect([restored.code, restored.err]).toEqual([0, '']);
  expect(restored.out).toMatch(/holds +2 keys with a value\n/);
  expect(restored.out).toContain('Start the node with CasRegister.restart');
  expect((await paxos(`inspect ${to}`)).out).toContain(': node r1 of the registers flags-2');

  await nodes[0]!.close();
  const inspected = await paxos(`inspect ${join(folder, 'flags', 'n1')}`);
  expect([inspected.code, inspected.err]).toEqual([0, '']);
  expect(inspected.out).toContain(': node n1 of the registers flags, started 1 time\n');
  expect(inspected.out).toMatch(/keys +2 with a value, 5 B/);
  expect(JSON.parse((await paxos(`inspect ${join(folder, 'flags', 'n1')} --json`)).out)).toMatchObject({
    kind: 'dsys-cas-register-disk',
    version: 2,
    identity: { id: 'n1', cluster: 'flags' },
    keys: 2,
    hasLostState: false,
  });
});
