/** The quorum commands against a mock admin API, for states that real nodes pass quickly. */
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { afterEach, expect, test, vi } from 'vitest';
import { dsys, type Given } from './dsys.ts';

const membersOf = (ids: string) => ids.split(' ').map((id) => ({ id, address: `${id}:7000` }));

/** The status of n1. */
function current(ring: object = {}, more: object = {}, ids = 'n1 n2 n3') {
  const [nodes, members] = [ids.split(' '), membersOf(ids)];
  const stable = { version: 1, epoch: 4, nodes, members, next: null, nextMembers: null, targetMembers: members };
  const idle = { step: 'rest', pendingTransfers: 0, scannedPercent: 100, waitingFor: [], refilling: [], conflicts: [] };
  return {
    kind: 'dsys-quorum-status',
    id: 'n1',
    cluster: 'carts',
    storeId: 'a1',
    keys: 0,
    hints: 0,
    heapBytes: 0,
    quotaBytes: 1,
    replicationFactor: 3,
    down: [],
    addedPrefixes: {},
    warnings: [],
    health: { live: true, ready: true, reasons: [], warnings: [] },
    ring: { ...stable, ...idle, voters: nodes, lost: [], membership: 'member', ...ring },
    ...more,
  };
}

const withoutEpoch = (ring: object = {}, more: object = {}, ids?: string) =>
  current({ epoch: 0, ...ring }, { storeId: null, ...more }, ids);

const pending = (ids: string, step: string) => ({
  step,
  next: ids.split(' '),
  nextMembers: membersOf(ids),
  targetMembers: membersOf(ids),
});

let server: Server;
afterEach(() => {
  vi.useRealTimers();
  server.closeAllConnections();
  server.close();
});

/** Runs a command. The mock returns each status once, and then repeats the last one and completes the change. */
async function run(call: string, statuses: object[], given: Given = {}) {
  const requests: { nodes: string; lost: string[]; replacePending?: true }[] = [];
  let complete: (() => void) | undefined;
  server = createServer(async (request, response) => {
    if (request.method === 'GET') {
      if (statuses.length > 1) return void response.end(JSON.stringify(statuses.shift()));
      complete?.();
      return void response.end(JSON.stringify(statuses[0]));
    }
    let text = '';
    for await (const chunk of request) text += chunk;
    const body = JSON.parse(text);
    requests.push({ ...body, nodes: body.nodes.map(({ id }: { id: string }) => id).join(' ') });
    complete = () => void (response.writableEnded || response.end(JSON.stringify({ outcome: 'changed' })));
    if (statuses.length === 1) complete();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  let hasEnded = false;
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const command = dsys(`quorum ${call} --url ${url}`, given).finally(() => {
    hasEnded = true;
  });
  while (!hasEnded) {
    await new Promise(setImmediate);
    if (requests.length > 0) vi.advanceTimersByTime(1000);
  }
  return { ...(await command), requests };
}

test.each([
  ['add n5=n5:7000', pending('n1 n2 n3 n4', 'moving'), 'n1 n2 n3 n4 n5'],
  ['add n5=n5:7000 --replace-pending', pending('n1 n2 n3 n4', 'moving'), 'n1 n2 n3 n5'],
  ['add n5=n5:7000 --replace-pending', pending('n1 n2 n3 n4', 'new'), 'n1 n2 n3 n4 n5'],
  ['add n3=n3:7000', pending('n1 n2', 'both'), 'n1 n2 n3'],
  ['remove n2 --yes', pending('n1 n2 n3 n4', 'moving'), 'n1 n3 n4'],
  ['remove n5 --yes', { ...pending('n1 n2 n3 n4', 'new'), targetMembers: membersOf('n1 n2 n3 n4 n5') }, 'n1 n2 n3 n4'],
  ['replace n4 n5=n5:7000 --yes', pending('n1 n2 n3 n4', 'moved'), 'n1 n2 n3 n5'],
  ['add n4=n4:7000 --replace-pending', { ...pending('n1 n2', 'both'), lost: ['n3'] }, 'n1 n2 n4'],
])('%s edits the target of a pending change (%#)', async (call, ring, nodes) => {
  expect((await run(call, [current(ring)])).requests).toEqual([{ nodes, lost: [], replacePending: true }]);
});

test('a change prints its progress, and the remedy for a node that is down', async () => {
  const moving = {
    ...pending('n1 n2 n3 n4', 'moving'),
    pendingTransfers: 1200,
    scannedPercent: 40,
    waitingFor: ['n1', 'n3'],
  };
  const stuck = current({ ...moving, pendingTransfers: 0, scannedPercent: 100, waitingFor: ['n3'] }, { down: ['n3'] });
  const { code, err } = await run('add n4=n4:7000', [current(), current(moving), current(moving), stuck, stuck]);
  expect([code, ...err.split('\n')]).toEqual([
    0,
    'dsys: step 3 of 5 (moving), 1,200 transfers pending, 40 % scanned, waiting for n1, n3',
    'dsys: step 3 of 5 (moving), waiting for n3',
    'dsys: n3 is down. Start it, or if it has failed permanently, run: dsys quorum remove n3 --lost',
    '',
  ]);
});

test.each([
  [2, 0, 'starting'],
  [3, 1, 'n2, n3 are down. The change may continue'],
])('a change that has no majority for %i polls exits with %i', async (polls, code, text) => {
  const minority = Array.from({ length: polls }, () => current({}, { down: ['n2', 'n3'] }));
  const ended = await run('add n4=n4:7000', [current(), ...minority, current()]);
  expect(ended).toMatchObject({ code, err: expect.stringContaining(text) });
});

test('--force is refused unless it lists every voter that is down', async () => {
  const { code, err, requests } = await run('remove n3 --force --yes', [current({}, { down: ['n2', 'n3'] })]);
  expect([code, err, requests]).toEqual([1, expect.stringContaining('dsys quorum remove n2 n3 --force'), []]);
});

test('a forced change estimates the loss, and is not sent if the operator declines', async () => {
  const status = current({}, { down: ['n3', 'n4', 'n5'] }, 'n1 n2 n3 n4 n5');
  const { code, err, requests } = await run('remove n3 n4 n5 --force', [status], { isTTY: true, stdin: 'n\n' });
  expect([code, requests]).toEqual([1, []]);
  expect(err).toMatch(
    /no remaining replica, which are lost: about 10 %.*deletes: about 70 %.*Data may be lost\. \[y\/N\]/s,
  );
});

test('a change is not sent if another operator changes the target during the prompt', async () => {
  const statuses = [current(), current(pending('n1 n2 n3 n4', 'known'))];
  const { code, err, requests } = await run('remove n3', statuses, { isTTY: true, stdin: Readable.from(['y\n']) });
  expect([code, err, requests]).toEqual([1, expect.stringContaining('n1, n2, n3, n4 in the meantime'), []]);
});

test.each([
  ['remove n1 --lost --yes', {}, 'a node cannot declare itself lost'],
  ['replace n3 n3=n3:7000 --yes', {}, 'start it on an empty one'],
  ['add n3=n3:7000', { ...pending('n1 n2', 'both'), lost: ['n3'] }, 'n3 was declared lost and is still being removed'],
])('%s is a usage error', async (call, ring, text) => {
  expect(await run(call, [current(ring)])).toMatchObject({ code: 2, err: expect.stringContaining(text), requests: [] });
});

const unreachable = (peer: string) => ({ kind: 'unreachable', peer, detail: `cannot reach ${peer}` });

test.each([
  ['add n4=n4:7000', withoutEpoch(), { nodes: 'n1 n2 n3 n4', lost: [] }],
  ['add n5=n5:7000', withoutEpoch(pending('n1 n2 n3 n4', 'new')), { nodes: 'n1 n2 n3 n4 n5', lost: [] }],
  ['remove n4 --lost --yes', withoutEpoch(pending('n1 n2 n3 n4', 'both')), { nodes: 'n1 n2 n3', lost: ['n4'] }],
  [
    'remove n3 --replace-pending --yes',
    withoutEpoch(pending('n1 n3', 'known')),
    { nodes: 'n1 n2', lost: [], replacePending: true },
  ],
  ['remove n2 --force --yes', withoutEpoch({}, { down: ['n2'] }, 'n1 n2'), { nodes: 'n1', lost: ['n2'] }],
])('%s replaces a change before the first epoch only if the operator asks for it', async (call, status, request) => {
  const { code, requests } = await run(call, [status]);
  expect([code, requests]).toEqual([0, [request]]);
});

const removed = {
  live: true,
  ready: true,
  reasons: [],
  warnings: [{ code: 'unreachable', detail: 'cannot reach n9' }],
};
const quota = { live: true, ready: true, reasons: [], warnings: [{ code: 'quota', detail: 'the keys use 90 %' }] };

test.each([
  ['status', current(), 0, 'store carts: n1, n2, n3\n\n'],
  ['status', current(pending('n1 n2 n3 n4', 'both')), 0, 'to be n1, n2, n3, n4\n'],
  ['status', current({}, { health: quota }), 1, 'warning by n1: the keys use 90 %'],
  [
    'status',
    current({ refilling: ['n2'], waitingFor: ['n3'] }),
    1,
    'peers are refilling\nthe refill is waiting for n3',
  ],
  ['status', current({ ...pending('n1 n2', 'both'), lost: ['n3'] }), 1, 'n3 was declared lost'],
  ['status', current({}, { health: removed, warnings: [unreachable('n9')] }), 0, 'warning by n1: cannot reach n9'],
  ['status', current({}, { warnings: [unreachable('n3')] }), 1, 'n3 is unreachable from n1'],
  ['ring', current(), 0, 'store carts, ring 1, epoch 4\n'],
  ['ring', withoutEpoch(), 0, 'store carts, ring 1\n'],
])('%s reports the state of the store (%#)', async (call, status, code, text) => {
  const { out, err, ...ended } = await run(call, [status]);
  expect([ended.code, out + err]).toEqual([code, expect.stringContaining(text)]);
});
