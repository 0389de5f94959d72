/** The quorum commands against stores with failed nodes and pending changes. The nodes run on a manual clock. */
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ManualClock } from '@dsys/core/driver';
import { QuorumNode } from '@dsys/quorum/driver';
import { operatorListener } from '@dsys/quorum/operator';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { dsys } from './dsys.ts';

const running = new Map<string, { node: QuorumNode; server: Server; url: string }>();
let clock: ManualClock;
let network: ReturnType<typeof memoryNetwork>;
let founders: string[];

// The commands use these timers between polls.
beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));

afterEach(async () => {
  vi.useRealTimers();
  for (const id of [...running.keys()]) await kill(id);
});

const member = (id: string) => ({ id, address: `${id}:7000` });
const nodeOf = (id: string) => running.get(id)!.node;

async function start(id: string, how: 'bootstrap' | 'join' = 'join'): Promise<void> {
  const nodes = founders.filter((each) => how === 'bootstrap' || each !== id).map(member);
  const options = { cluster: 'carts', nodes, id, clock, requestTimeoutMs: 400 };
  const node = await QuorumNode[how]({ ...options, transport: network.join(id), storage: openMemory() });
  const server = createServer(operatorListener(node));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  running.set(id, { node, server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
}

async function bootstrap(...ids: string[]): Promise<void> {
  [clock, network, founders] = [new ManualClock(), memoryNetwork(), ids];
  for (const id of ids) await start(id, 'bootstrap');
  await advanceUntil(() => ids.every((id) => nodeOf(id).status().ring.epoch > 0));
}

async function kill(id: string): Promise<void> {
  const { node, server } = running.get(id)!;
  running.delete(id);
  server.closeAllConnections();
  server.close();
  await node.close({ abandon: true });
}

async function advanceUntil(isDone: () => boolean): Promise<void> {
  while (!isDone()) {
    await clock.settle();
    await new Promise(setImmediate);
    clock.advance(50);
    vi.advanceTimersByTime(50);
  }
}

const advanceUntilDown = (id: string) =>
  advanceUntil(() =>
    [...running.values()].every(
      ({ node }) => node.status().ring.membership !== 'member' || node.status().down.includes(id),
    ),
  );

const advanceUntilTarget = (...ids: string[]) =>
  advanceUntil(() =>
    founders.every(
      (id) =>
        nodeOf(id)
          .status()
          .ring.targetMembers.map(({ id }) => id)
          .join() === ids.join(),
    ),
  );

const begin = (call: string) => dsys(`quorum ${call} --url ${Array.from(running.values(), ({ url }) => url).join()}`);

/** Advances the clock until the command or request has ended. */
async function finish<T>(command: Promise<T>): Promise<T> {
  let hasEnded = false;
  const ended = command.finally(() => {
    hasEnded = true;
  });
  await advanceUntil(() => hasEnded);
  return ended;
}

const quorum = (call: string) => finish(begin(call));

test('status names a dead member whose URL is not listed, and the change that waits for it', async () => {
  await bootstrap('n1', 'n2', 'n3');
  await start('n4');
  await kill('n3');
  void nodeOf('n1').changeMembers(['n1', 'n2', 'n3', 'n4'].map(member));
  await advanceUntilDown('n3');
  const { code, out } = await begin('status');
  expect(code).toBe(1);
  expect(out).toContain('n3 is unreachable from n1, n2');
  expect(out).toContain('the membership change is waiting for n3\n');
  expect(out).toContain('run: dsys quorum remove n3 --lost\n');
  expect(out).toMatch(/warning by n1, n2.*: n3 does not respond/);
});

test('removing a joining node that never started cancels its join', async () => {
  await bootstrap('n1', 'n2', 'n3');
  const adding = begin('add n4=n4:7000');
  await advanceUntilTarget('n1', 'n2', 'n3', 'n4');
  expect((await begin('ring')).out).toMatch(/n4 .* n4:7000 .* joins/);
  expect((await quorum('remove n4 --yes')).code).toBe(0);
  expect(await finish(adding)).toMatchObject({ code: 1, err: expect.stringContaining('has replaced this change') });
  expect(nodeOf('n1').status().ring.nodes).toEqual(['n1', 'n2', 'n3']);
});

test('a second add extends the pending one, and both commands succeed', { tags: 'extended' }, async () => {
  await bootstrap('n1', 'n2', 'n3');
  const first = begin('add n4=n4:7000');
  await advanceUntilTarget('n1', 'n2', 'n3', 'n4');
  const second = begin('add n5=n5:7000');
  await advanceUntilTarget('n1', 'n2', 'n3', 'n4', 'n5');
  await start('n4');
  await start('n5');
  expect((await finish(second)).code).toBe(0);
  expect((await finish(first)).code).toBe(0);
  expect(nodeOf('n1').status().ring.nodes).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
});

test('a node that was removed as lost can be added again on an empty disk', async () => {
  await bootstrap('n1', 'n2', 'n3');
  await kill('n3');
  const removed = await quorum('remove n3 --lost --yes');
  expect(removed.code).toBe(0);
  expect(removed.err).toContain('leaves 2 nodes, fewer than the replication factor of 3');
  expect(removed.err).not.toContain('forced');
  await start('n3');
  expect((await quorum('add n3=n3:7000')).code).toBe(0);
  expect(nodeOf('n1').status().ring.nodes).toEqual(['n1', 'n2', 'n3']);
});

test.each(['--force', '--lost'])('without a majority, only a confirmed %s removes a node', async (flag) => {
  await bootstrap('n1', 'n2');
  await kill('n2');
  await advanceUntilDown('n2');
  for (const call of ['remove n2 --yes', 'add n3=n3:7000', 'status']) {
    const { code, out, err } = await begin(call);
    expect([code, out + err]).toEqual([1, expect.stringMatching(/no majority.*remove n2 --force/s)]);
  }
  expect(await begin(`remove n2 ${flag}`)).toMatchObject({ code: 2, err: expect.stringContaining('What may be lost') });
  expect(nodeOf('n1').status().ring).toMatchObject({ nodes: ['n1', 'n2'], lost: [] });
  expect(JSON.parse((await quorum(`remove n2 ${flag} --yes --json`)).out)).toMatchObject({
    outcome: 'changed',
    forced: true,
  });
  expect(nodeOf('n1').status().ring.nodes).toEqual(['n1']);
});

test('add-prefix adds a rule for an unused prefix, which ring then lists', async () => {
  await bootstrap('n1', 'n2', 'n3');
  await finish(nodeOf('n1').put('cart/1', Uint8Array.of(1), { w: 3 }));
  expect((await quorum('add-prefix likes/ counter --n 2')).code).toBe(0);
  expect(await finish(nodeOf('n1').getCounter('likes/1').add(1))).toEqual({ outcome: 'stored' });
  expect((await begin('ring')).out).toMatch(/likes\/ +counter +2\n/);
  for (const [call, code, text] of [
    ['cart/ set', 1, 'a key or tombstone exists under cart/'],
    ['likes/ set', 1, 'a prefix that has no rule yet'],
    ['x/ set --n 4', 1, 'at most 3'],
    ['x/ sets', 2, 'is not a rule'],
    ['x/ set --n two', 2, '--n must be an integer'],
  ] as const)
    expect(await quorum(`add-prefix ${call}`)).toMatchObject({ code, err: expect.stringContaining(text) });
  for (const body of [{ prefix: 'x/' }, { rule: 'set' }, { prefix: 'x/', rule: 'set', N: 2 }]) {
    const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
    expect((await fetch(`${running.get('n1')!.url}/prefixes`, init)).status).toBe(400);
  }
  await kill('n3');
  await advanceUntilDown('n3');
  expect(await begin('add-prefix x/ set')).toMatchObject({ code: 1, err: expect.stringContaining('n3 is down') });
});
