/** Liveness with a Byzantine replica or client. */
import { expect, test } from 'vitest';
import type { PbftMessage } from '../../src/index.ts';
import { bodyOf } from '../../src/ordering/batches.ts';
import { clearResults } from '../../src/ordering/recent-results.ts';
import { Harness } from '../harness.ts';
import { leaveView } from '../view-change/timeouts.ts';

const FIRST = ['n1', 'n2', 'n3'];

test('B10: a request that only one replica has received is ordered while others are being served', () => {
  const harness = new Harness({}, { viewChangeTimeoutMs: 1_000, resendMs: 100 });
  harness.ask('n3', 'lost', { client: 'poor' });
  harness.drop({ type: 'requests' });
  for (let timestamp = 1; timestamp <= 10; timestamp++) {
    harness.now += 20;
    harness.order(timestamp, timestamp);
    harness.step('n3', { type: 'timeout' });
    harness.settle();
  }
  expect(harness.applied('n1')).toContain('lost');
});

test('B10: a replica that has left its view alone still broadcasts its pending requests', () => {
  const harness = new Harness({}, { viewChangeTimeoutMs: 100, resendMs: 100 });
  harness.ask('n3', 'lost', { client: 'poor' });
  harness.drop();
  leaveView(harness, ['n3']);
  harness.drop();
  expect(harness.state('n3')).toMatchObject({ view: 1, isActive: false });
  for (let timestamp = 1; timestamp <= 4; timestamp++) {
    harness.order(timestamp, timestamp);
    harness.now += 50;
    harness.step('n3', { type: 'timeout' });
    harness.settle();
  }
  expect(harness.applied('n1')).toContain('lost');
});

test('a replica that has left its view alone executes the others’ decisions without fetching them', () => {
  const harness = new Harness({}, { viewChangeTimeoutMs: 100, resendMs: 100 });
  harness.ask('n3', 'late', { client: 'poor' });
  harness.drop();
  leaveView(harness, ['n3']);
  harness.drop();
  harness.order(1, 40);
  expect(harness.state('n3')).toMatchObject({ view: 1, isActive: false });
  expect(harness.applied('n3')).toEqual(harness.applied('n1'));
  expect(harness.sent.some(({ message }) => message.type === 'fetchBatch')).toBe(false);
});

test('a request is not reordered forever when message delays exceed resendMs', () => {
  const harness = new Harness();
  harness.ask('n2', 'once');
  for (let i = 0; i < 30; i++) {
    harness.now += 350;
    harness.deliver(); // Messages of this round arrive in the next one.
    for (const id of harness.cluster.ids) {
      harness.step(id, { type: 'timeout' });
      harness.flush(id);
    }
  }
  expect(harness.executed('n1').length).toBeLessThan(5);
  expect(harness.cluster.ids.map((id) => harness.state(id).pendingRequests.size)).toEqual([0, 0, 0, 0]);
});

test('retrying an executed request before a view change does not cause endless view changes', () => {
  const harness = new Harness();
  harness.order(1, 1);
  const others = ['n2', 'n3', 'n4']; // The primary is silent.
  for (const id of others) clearResults(harness.state(id));
  for (const id of ['n2', 'n3']) harness.ask(id, '1');
  harness.pass(40, others);
  // The first slots of the new view contain the request too, but were executed long ago.
  expect(others.map((id) => harness.state(id).pendingRequests.size)).toEqual([0, 0, 0]);
  expect(harness.state('n2')).toMatchObject({ view: 1, isActive: true });
});

test('replaying a client’s old requests does not block its new ones', () => {
  const harness = new Harness({}, { maxRequestsPerClient: 2 });
  harness.order(1, 2);
  const old = harness.sent.flatMap(({ message }) => (message.type === 'prePrepare' ? message.batch : []));
  harness.inject({ from: 'n4', to: 'n1', message: { type: 'requests', requests: old } });
  harness.ask('n1', 'new', { timestamp: 3 });
  harness.settle();
  expect(harness.applied('n1')).toContain('new');
});

test.each([
  ['openRequests', { maxRequestsPerClient: 2 }, ['c1', 'c1', 'c1']],
  ['openBytes', { maxBytesPerClient: 20 }, ['c1', 'c1', 'c1']],
  ['waitingRequests', { maxPendingRequests: 2 }, ['c1', 'c2', 'c3']],
  ['waitingBytes', { maxPendingBytes: 20 }, ['c1', 'c2', 'c3']],
])('a request that exceeds %s is rejected with that limit until another is executed', (limit, options, clients) => {
  const harness = new Harness({}, options);
  for (const [i, client] of clients.entries()) harness.ask('n1', 'ten bytes.', { client, timestamp: i + 1 });
  expect(harness.answers('n1')).toEqual([{ outcome: 'too-many-open', limit }]);
  harness.settle();
  harness.ask('n1', 'more than all the bytes at once', { client: 'c3', timestamp: 9 });
  harness.settle();
  expect(harness.applied('n1')).toHaveLength(3);
});

test('a flood of catch-up messages from one replica is rate-limited', () => {
  const harness = new Harness();
  harness.order(1, 16, FIRST);
  harness.drop();
  const ask = () => {
    const digest = harness.state('n1').slots.get(1)!.proposal!.digest;
    const status = { type: 'status', view: 0, isActive: true, executed: 0, stable: 0 } as const;
    for (let i = 0; i < 100; i++) harness.inject({ from: 'n4', to: 'n1', message: status });
    for (let i = 0; i < 100; i++)
      harness.inject({ from: 'n4', to: 'n1', message: { type: 'fetchBatch', sequence: 1, digest } });
    return harness.mail.splice(0).length;
  };
  expect(ask()).toBe(4 * 16);
  expect(ask()).toBe(0);
  harness.wake('n1');
  harness.drop();
  expect(ask()).toBe(4 * 16);
});

test('a client that sends different requests to the primary and the backups causes no view change', () => {
  const harness = new Harness({}, { maxRequestsPerClient: 1 });
  harness.ask('n1', 'a', { timestamp: 1 });
  harness.ask('n2', 'b', { timestamp: 2 });
  harness.deliver({ type: 'requests' });
  harness.settle();
  expect(harness.applied('n1')).toEqual(['a', 'b']);
});

test('an accepted batch is kept across views, because a Byzantine replica may hold its certificate', () => {
  const harness = new Harness();
  const flush = () => {
    for (const id of FIRST) harness.flush(id);
  };
  harness.ask('n1', 'a');
  harness.settle(['n1']);
  harness.deliver({ type: 'prePrepare' });
  for (const id of harness.cluster.ids) harness.flush(id);
  harness.deliver({ type: 'prepare', to: 'n4' }); // Only n4 can prove that the batch was prepared.
  harness.drop();
  for (const text of ['b', 'c']) {
    for (const id of ['n2', 'n3']) harness.ask(id, text, { client: `${text} ${id}` });
    harness.drop();
    leaveView(harness, FIRST);
    for (const type of ['viewChange', 'viewChange', 'newView', 'prePrepare'] as const) {
      flush();
      harness.drop({ to: 'n4' });
      harness.deliver({ type });
    }
    flush();
    harness.drop();
  }
  const { digest } = harness.state('n4').slots.get(1)!.prepared!;
  for (const id of FIRST) {
    expect(harness.state(id)).toMatchObject({ view: 2, isActive: true });
    expect(bodyOf(harness.state(id).slots.get(1)!, digest)).not.toBeNull();
  }
  harness.restart('n2');
  expect(bodyOf(harness.state('n2').slots.get(1)!, digest)).not.toBeNull();
});

test('a primary proposes verified client signatures, not those that a Byzantine replica substituted', () => {
  const harness = new Harness({}, { viewChangeTimeoutMs: 100, resendMs: 100 });
  const play = (types: readonly PbftMessage['type'][], ids: readonly string[]) => {
    for (const type of types) {
      for (const id of ids) harness.flush(id);
      for (const to of ids) for (const from of ids) harness.deliver({ type, from, to });
    }
    for (const id of ids) harness.flush(id);
    harness.drop();
  };
  harness.ask('n1', 'a');
  play(['prePrepare'], ['n1', 'n2', 'n4']);
  harness.restart('n2'); // It resends its PREPARE, and only n4 receives it.
  harness.deliver({ type: 'prepare', to: 'n4' });
  harness.drop();
  expect(harness.state('n4').slots.get(1)!.prepared).not.toBeNull();
  // View 1 starts with n4's certificate, and n3 has not received the batch.
  for (const id of ['n2', 'n3']) harness.ask(id, 'a');
  harness.drop();
  leaveView(harness, ['n2', 'n3']);
  play(['viewChange', 'viewChange', 'newView'], ['n2', 'n3', 'n4']);
  const { vote, batch } = harness.sent
    .map(({ message }) => message)
    .find(({ type }) => type === 'prePrepare') as Extract<PbftMessage, { type: 'prePrepare' }>;
  expect(harness.state('n3').slots.get(1)!.proposal).toMatchObject({ view: 1, digest: vote.digest });
  const forged = batch.map((request) => ({ ...request, signature: new Uint8Array(64).fill(1) }));
  harness.inject({ from: 'n4', to: 'n3', message: { type: 'batch', sequence: 1, batch: forged } });
  harness.drop();
  // View 2 starts without n4. Its primary, n3, received the request from the client.
  harness.ask('n1', 'a');
  harness.drop();
  leaveView(harness, ['n2', 'n3']);
  harness.pass(10, FIRST);
  expect(harness.applied('n1')).toEqual(['a']);
  expect(harness.state('n1').view).toBe(2);
});

test('a pending request is rebroadcast with backoff, and at least once per view change timeout', () => {
  const harness = new Harness({}, { viewChangeTimeoutMs: 1_600, resendMs: 100 });
  harness.ask('n3', 'slow');
  const told: number[] = [];
  for (let ms = 0; ms < 1_600 * 4; ms += 100) {
    harness.drop();
    harness.sent.length = 0;
    harness.now += 100;
    harness.step('n3', { type: 'timeout' });
    if (harness.sent.some(({ to, message }) => to === 'n4' && message.type === 'requests')) told.push(harness.now);
  }
  const pauses = told.slice(1).map((at, i) => at - told[i]!);
  expect(pauses).toEqual([100, 200, 400, 800, 1_600, 1_600, 1_600]);
});
