/** The token and the warnings of all commands that use the admin API, against a mock of a node's status. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { jsonReply, listenerFor } from '@dsys/core/operator';
import { expect, onTestFinished, test } from 'vitest';
import { dsys, file } from './dsys.ts';

const token = '0123456789abcdef';
const healthy = { live: true, ready: true, reasons: [], warnings: [] };
const members = [{ id: 'n1' }, { id: 'n3' }];
const ring = {
  version: 1,
  epoch: 1,
  nodes: ['n1', 'n3'],
  members,
  next: null,
  nextMembers: null,
  targetMembers: members,
  voters: ['n1', 'n3'],
  lost: [],
  waitingFor: [],
  refilling: [],
  pendingTransfers: 0,
  step: 'rest',
  conflicts: [],
  membership: 'member',
};
const STATUSES = {
  raft: {
    ...{ role: 'leader', leader: 'n1', term: 1, appliedIndex: 1, commitIndex: 1, lastIndex: 1 },
    members: { voters: [{ id: 'n1', incarnation: 1 }], outgoing: null, learners: [] },
    versions: { spoken: 1, readable: 1 },
  },
  paxos: { name: 'c', decision: null, promised: null, ballot: null },
  pbft: { view: 0, primary: 'n1', isActive: true, f: 1, quorum: 3, executed: 0, stable: 0, waiting: 0 },
  quorum: {
    ring,
    storeId: 'a1',
    keys: 0,
    hints: 0,
    heapBytes: 0,
    quotaBytes: 1,
    replicationFactor: 2,
    down: [],
    addedPrefixes: {},
    warnings: [],
  },
};
const FAMILIES = Object.keys(STATUSES) as (keyof typeof STATUSES)[];

async function serve(family: keyof typeof STATUSES, more: object = {}, options = {}): Promise<string> {
  const status = {
    kind: `dsys-${family}-status`,
    id: 'n1',
    cluster: 'c',
    health: healthy,
    ...STATUSES[family],
    ...more,
  };
  const server = createServer(listenerFor({ status: { GET: () => jsonReply(200, status) } }, options)).listen(
    0,
    '127.0.0.1',
  );
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each(FAMILIES)('dsys %s status sends the token from the environment or a file', async (family) => {
  const call = [family, 'status', '--url', await serve(family, {}, { token })];
  const wrong = { env: { DSYS_ADMIN_TOKEN: 'another-token-of-a-kind' } };
  expect(await dsys(call)).toMatchObject({ code: 1, out: expect.stringContaining('requires a token') });
  expect(await dsys(call, wrong)).toMatchObject({ code: 1, out: expect.stringContaining('rejected the token') });
  expect(await dsys(call, { env: { DSYS_ADMIN_TOKEN: token } })).toMatchObject({ code: 0, err: '' });
  expect(await dsys([...call, '--token-file', file('token', `${token}\n`)], wrong)).toMatchObject({ code: 0, err: '' });
});

test('a backup with the metrics token asks for the admin token', async () => {
  const metricsToken = 'secret-of-the-scraper';
  const call = ['raft', 'backup', 'unused.backup', '--url', await serve('raft', {}, { token, metricsToken })];
  const { err } = await dsys(call, { env: { DSYS_ADMIN_TOKEN: metricsToken } });
  expect(err).toContain('(HTTP 403): The metrics token allows only GET /metrics. Send the admin token.');
});

test('a change of PBFT’s members without the token names the remedy', async () => {
  const approval = file('approval.json', '{}');
  const { err } = await dsys(['pbft', 'reconfigure', approval, '--url', await serve('pbft', {}, { token })]);
  expect(err).toContain('pass its token with --token-file or DSYS_ADMIN_TOKEN');
});

test.each(['', 'two\nsecrets'])('a token file that contains %j is rejected, and is not printed', async (text) => {
  const { code, err } = await dsys([
    'raft',
    'status',
    '--url',
    await serve('raft'),
    '--token-file',
    file('token', text),
  ]);
  expect([code, err.includes('does not contain a token'), err.includes('secrets')]).toEqual([3, true, false]);
});

test.each(FAMILIES)('dsys %s status prints warnings, and exits with 1 for a duplicate node ID', async (family) => {
  for (const [code, exit] of [
    ['certificate', 0],
    ['claimed-twice', 1],
  ] as const) {
    const url = await serve(family, { health: { ...healthy, warnings: [{ code, detail: 'look at this' }] } });
    expect(await dsys([family, 'status', '--url', url])).toMatchObject({
      code: exit,
      out: expect.stringContaining('warning by n1: look at this'),
    });
  }
});

test.each([
  [100, 1],
  [850, 2],
])('dsys raft status shows a reason of %i characters %i times, and keeps the table narrow', async (length, times) => {
  const detail = 'the problem'.padEnd(length, '.');
  const url = await serve('raft', { health: { ...healthy, ready: false, reasons: [{ code: 'failed', detail }] } });
  const { out } = await dsys(['raft', 'status', '--url', url]);
  expect(/NOT READY: (.*)/.exec(out)[1]).toHaveLength(100);
  expect([out.includes(detail), out.match(/the problem/g).length]).toEqual([true, times]);
});

test.each([
  ['n3', null, 1, 'n3 is unreachable from n1\n'],
  [
    'n4',
    ['n1', 'n3', 'n4'],
    1,
    'n4 is unreachable from n1\nthe membership change is waiting for n4\nn4 is down. Start it',
  ],
  ['n4', null, 0, 'store c: n1, n3\n\n'],
])('dsys quorum status with a warning about %s and the next ring %j exits with %i', async (peer, next, code, text) => {
  const down = next === null ? [] : [peer];
  const url = await serve('quorum', {
    ring: { ...ring, next, waitingFor: down },
    down,
    warnings: [{ kind: 'unreachable', peer }],
  });
  expect(await dsys(['quorum', 'status', '--url', url])).toMatchObject({ code, out: expect.stringContaining(text) });
});

test.each([...FAMILIES.map((family) => `${family} status`), 'raft members', 'quorum ring'])(
  'dsys %s names a missing or wrong token, and does not call the node unreachable',
  async (command) => {
    const url = await serve(command.split(' ')[0] as keyof typeof STATUSES, {}, { token });
    const missing = await dsys(`${command} --url ${url}`);
    const wrong = await dsys(`${command} --url ${url}`, { env: { DSYS_ADMIN_TOKEN: 'wrong' } });
    expect(missing.out + missing.err).toMatch(/^(dsys: )?the admin API requires a token/);
    expect(wrong.out + wrong.err).toMatch(/^(dsys: )?the admin API rejected the token/);
  },
);

test.each([
  ...FAMILIES.flatMap((family) => [
    `${family} status --url u:PASSWORD@HOST`,
    `${family} status --url http://u:PASSWORD@HOST`,
    `${family} status --url http://u:PASSWORD@HOST --json`,
    `${family} status --urll=http://u:PASSWORD@HOST`,
  ]),
  'raft add n4=tcp://u:PASSWORD@b:1 --url http://HOST',
  'raft add tcp://u:PASSWORD@b:1 --url http://HOST',
  'raft replace n1 n4=tcp://u:PASSWORD@b:1 --url http://HOST',
  'kv status --endpoints u:PASSWORD@HOST',
  'kv serve --cluster c --id n1 --dir unused --members u:PASSWORD@HOST',
])('dsys %s prints no password', async (command) => {
  const voters = [{ id: 'n1', incarnation: 1, address: 'a:1' }];
  const { host } = new URL(await serve('raft', { members: { voters, outgoing: null, learners: [] } }));
  // Text of this length is truncated, which removes the `@`.
  const { out, err } = await dsys(command.replace('HOST', host).replace('PASSWORD', 'hunter2'.repeat(20)));
  expect(out + err).toMatch(/@|leader n1/);
  expect(out + err).not.toContain('hunter2');
});
