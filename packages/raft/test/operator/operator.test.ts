/** The admin API, through the Fetch handler and through a Node.js server. */
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { bytesOf, text } from '@dsys/machine-kit/diary';
import { openBackup } from '@dsys/raft';
import type { RaftNode } from '@dsys/raft/driver';
import { operatorHandler, operatorListener } from '@dsys/raft/operator';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { Cluster, MEMBERS } from '../running.ts';

let cluster: Cluster;
let leader: RaftNode;
beforeEach(async () => {
  cluster = await new Cluster().all();
  leader = await cluster.leader();
});
afterEach(() => cluster.close());

const JSON_TYPE = { 'content-type': 'application/json' };

async function ask(node: RaftNode, path: string, body?: unknown, headers: Record<string, string> = JSON_TYPE) {
  const sent = typeof body === 'string' ? body : JSON.stringify(body);
  const init = body === undefined ? {} : { method: 'POST', headers, body: sent };
  const response = await cluster.during(
    operatorHandler(node, { insecure: true })(new Request(`http://n1/raft/${path}`, init)),
  );
  return { status: response.status, ...((await response.json()) as Record<string, unknown>) };
}

const voters = MEMBERS.map((member) => ({ ...member, incarnation: 1 }));

describe('queries', () => {
  test('status reports statistics and members, and the probes use HTTP status codes', async () => {
    const status = await ask(leader, 'status');
    expect(status).toMatchObject({
      status: 200,
      kind: 'dsys-raft-status',
      version: 2,
      cluster: 'diary',
      id: leader.id,
      role: 'leader',
      leader: leader.id,
      members: { voters, learners: [] },
      disk: { state: 'open', damage: null },
      health: { live: true, ready: true },
    });
    expect(await ask(leader, 'ready')).toMatchObject({ status: 200, ready: true });
    const last = await cluster.follower();
    for (const node of [...cluster.nodes.values()]) if (node !== last) await cluster.stop(node);
    await cluster.until(() => last.status().leader === null);
    expect(await ask(last, 'ready')).toMatchObject({ status: 503, reasons: [{ code: 'no-leader' }] });
    expect(await ask(last, 'live')).toMatchObject({ status: 200 });
    await cluster.stop(last);
    expect(await ask(last, 'live')).toMatchObject({ status: 503, reasons: [{ code: 'closed' }] });
  });

  test('backup streams the backup file', async () => {
    await cluster.during(leader.propose(bytesOf('kept')));
    const response = await cluster.during(
      operatorHandler(leader, { insecure: true })(new Request('http://n1/backup?now')),
    );
    const file = new Uint8Array(await response.arrayBuffer());
    expect(response.headers.get('content-length')).toBe(`${file.length}`);
    const backup = await openBackup(
      (async function* () {
        yield file;
      })(),
    );
    let all = '';
    for await (const chunk of backup.bytes) all += text(chunk);
    expect(all).toContain('kept');
  });
});

describe('commands', () => {
  test('the leader transfers leadership and changes the membership', async () => {
    const other = await cluster.follower();
    expect(await ask(other, 'members', { voters, learners: [] })).toMatchObject({ status: 409, outcome: 'not-leader' });
    expect(await ask(leader, 'transfer', { to: other.id })).toMatchObject({ status: 200, outcome: 'transferred' });
    const fewer = voters.filter(({ id }) => id !== leader.id);
    const changed = await ask(other, 'members', { voters: fewer, learners: [] });
    expect(changed).toMatchObject({ status: 200, outcome: 'changed', configuration: { voters: fewer } });
    expect(await ask(other, 'transfer', { to: 'n9' })).toMatchObject({ status: 409, reason: 'unknown-member' });
    expect(await ask(other, 'cancel', {})).toMatchObject({ status: 409, reason: 'no-change' });
  });

  test('a target based on an outdated membership is rejected', async () => {
    const { members } = leader.status();
    const two = voters.filter(({ id }) => id !== (leader.id === 'n1' ? 'n2' : 'n1'));
    const target = { voters: two, learners: [] };
    expect(await ask(leader, 'members', { ...target, from: members })).toMatchObject({ outcome: 'changed' });
    const asWritten = { learners: [], voters: two.map(({ id, address }) => ({ address, incarnation: 1, id })) };
    expect(await ask(leader, 'members', { ...target, from: asWritten })).toMatchObject({ outcome: 'changed' });
    const before = leader.status().lastIndex;
    const late = await ask(leader, 'members', { voters, learners: [], from: members });
    expect(late).toMatchObject({ status: 409, outcome: 'members-changed', members: target });
    expect(leader.status().lastIndex).toBe(before);
  });
});

test.each<[string, string, unknown, Record<string, string>, number]>([
  ['an unknown path', 'constructor', undefined, {}, 404],
  ['a wrong method', 'members', undefined, {}, 405],
  ['a cross-site form post', 'transfer', '{"to":"n2"}', { 'content-type': 'text/plain' }, 415],
  ['invalid JSON', 'transfer', '{', JSON_TYPE, 400],
  ['a body that is not an object', 'transfer', 'null', JSON_TYPE, 400],
  ['a target of the wrong type', 'transfer', { to: 7 }, JSON_TYPE, 400],
  ['no members at all', 'members', {}, JSON_TYPE, 409],
  ['a member without an id', 'members', { voters: [{}], learners: [] }, JSON_TYPE, 409],
  ['a member with an unknown field', 'members', { voters: [{ id: 'n1', adress: '' }], learners: [] }, JSON_TYPE, 400],
  ['an oversized body', 'members', ' '.repeat((2 << 20) + 1), JSON_TYPE, 413],
])('%s is rejected and has no effect', async (_, path, body, headers, status) => {
  const before = leader.status();
  expect((await ask(leader, path, body, headers)).status).toBe(status);
  expect(leader.status()).toMatchObject({ lastIndex: before.lastIndex, term: before.term, role: 'leader' });
});

test('a path of only slashes does not block the event loop', async () => {
  expect(await ask(leader, `${'/'.repeat(100_000)}status//`)).toMatchObject({ status: 200, id: leader.id });
  expect(await ask(leader, `${'/'.repeat(100_000)}x`)).toMatchObject({ status: 404 });
}, 2000);

describe('on a Node.js server', () => {
  let server: Server;
  let at: string;
  beforeEach(async () => {
    server = createServer(operatorListener(leader));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    at = `http://127.0.0.1:${(server.address() as AddressInfo).port}/raft`;
  });
  afterEach(() => {
    server.closeAllConnections();
    server.close();
  });

  test('the responses are the same', async () => {
    const status = await cluster.during(fetch(`${at}/status`));
    expect(await status.json()).toMatchObject({ id: leader.id, role: 'leader' });
    const to = (await cluster.follower()).id;
    const init = { method: 'POST', headers: JSON_TYPE, body: JSON.stringify({ to }) };
    const transfer = await cluster.during(fetch(`${at}/transfer`, init));
    expect([transfer.status, await transfer.json()]).toEqual([200, { outcome: 'transferred', to }]);
  });

  test('a backup larger than the socket buffer arrives complete, and a failed backup never looks complete', async () => {
    const piece = new Uint8Array(1 << 20).fill(7);
    const serving = (pieces: () => AsyncGenerator<Uint8Array>): void => {
      const result = { outcome: 'backed-up', index: 1, members: leader.status().members, byteLength: 8 << 20 } as const;
      const node: Pick<RaftNode, 'backup'> = { backup: async () => ({ ...result, bytes: pieces() }) };
      server.removeAllListeners('request').on('request', operatorListener(node as RaftNode));
    };
    const download = () => fetch(`${at}/backup`).then((response) => response.arrayBuffer());
    serving(async function* () {
      for (let i = 0; i < 8; i++) yield piece;
    });
    expect((await download()).byteLength).toBe(8 << 20);
    serving(async function* () {
      yield piece;
      throw new Error('the disk can’t be read');
    });
    await expect(download()).rejects.toThrow();
  });
});
