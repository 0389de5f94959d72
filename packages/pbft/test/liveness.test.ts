/** The rules that keep a cluster going although a replica, or a client, lies. */
import { expect, test } from 'vitest';
import type { PbftMessage } from '../src/index.js';
import { bodyOf } from '../src/normal-case.js';
import { Hand } from './harness.js';

const FIRST = ['n1', 'n2', 'n3'];

test('B10: a request that one replica alone knows of is ordered, also while others are served', () => {
  const hand = new Hand({}, { viewChangeTimeoutMs: 1_000, resendMs: 100 });
  hand.ask('n3', 'lost', { client: 'poor' });
  hand.lose({ type: 'requests' });
  for (let timestamp = 1; timestamp <= 10; timestamp++) {
    hand.now += 20;
    hand.order(timestamp, timestamp);
    hand.step('n3', { type: 'timeout' });
    hand.settle();
  }
  expect(hand.applied('n1')).toContain('lost');
});

test('B10: a replica that has given up its view alone still tells all of the requests that it knows', () => {
  const hand = new Hand({}, { viewChangeTimeoutMs: 100, resendMs: 100 });
  hand.ask('n3', 'lost', { client: 'poor' });
  hand.lose();
  hand.wake('n3', hand.state('n3').viewChangeAt!);
  hand.lose();
  expect(hand.state('n3')).toMatchObject({ view: 1, isActive: false });
  for (let timestamp = 1; timestamp <= 4; timestamp++) {
    hand.order(timestamp, timestamp);
    hand.now += 50;
    hand.step('n3', { type: 'timeout' });
    hand.settle();
  }
  expect(hand.applied('n1')).toContain('lost');
});

test('a replica that has given up its view alone executes what the others decide, without asking for it', () => {
  const hand = new Hand({}, { viewChangeTimeoutMs: 100, resendMs: 100 });
  hand.ask('n3', 'late', { client: 'poor' });
  hand.lose();
  hand.wake('n3', hand.state('n3').viewChangeAt!);
  hand.lose();
  hand.order(1, 40);
  expect(hand.state('n3')).toMatchObject({ view: 1, isActive: false });
  expect(hand.applied('n3')).toEqual(hand.applied('n1'));
  expect(hand.sent.some(({ message }) => message.type === 'fetchBatch')).toBe(false);
});

test('where messages take longer than resendMs, replicas do not have one request ordered for ever', () => {
  const hand = new Hand();
  hand.ask('n2', 'once');
  for (let i = 0; i < 30; i++) {
    hand.now += 350;
    hand.deliver(); // What was sent in this round comes in the next one.
    for (const id of hand.cluster.ids) {
      hand.step(id, { type: 'timeout' });
      hand.flush(id);
    }
  }
  expect(hand.executed('n1').length).toBeLessThan(5);
  expect(hand.cluster.ids.map((id) => hand.state(id).waiting.size)).toEqual([0, 0, 0, 0]);
});

test('a liar that repeats an executed request before a view change does not have the others change views for ever', () => {
  const hand = new Hand();
  hand.order(1, 1);
  const old = hand.sent.flatMap(({ message }) => (message.type === 'prePrepare' ? [message.batch] : []))[0]!;
  const others = ['n2', 'n3', 'n4']; // The primary is silent.
  for (const to of ['n2', 'n3']) hand.hear({ from: 'n4', to, message: { type: 'requests', requests: old } });
  hand.pass(40, others);
  // The first slots of the new view have the request too, and were executed long ago.
  expect(others.map((id) => hand.state(id).waiting.size)).toEqual([0, 0, 0]);
  expect(hand.state('n2')).toMatchObject({ view: 1, isActive: true });
});

test('a liar that repeats what a client has asked long ago keeps no new request out', () => {
  const hand = new Hand({}, { maxRequestsPerClient: 2 });
  hand.order(1, 2);
  const old = hand.sent.flatMap(({ message }) => (message.type === 'prePrepare' ? message.batch : []));
  hand.hear({ from: 'n4', to: 'n1', message: { type: 'requests', requests: old } });
  hand.ask('n1', 'new', { timestamp: 3 });
  hand.settle();
  expect(hand.applied('n1')).toContain('new');
});

test.each([
  ['openRequests', { maxRequestsPerClient: 2 }, ['c1', 'c1', 'c1']],
  ['openBytes', { maxBytesPerClient: 20 }, ['c1', 'c1', 'c1']],
  ['waitingRequests', { maxPendingRequests: 2 }, ['c1', 'c2', 'c3']],
  ['waitingBytes', { maxPendingBytes: 20 }, ['c1', 'c2', 'c3']],
])('a request beyond %s is refused by that name, until another one is executed', (limit, options, clients) => {
  const hand = new Hand({}, options);
  for (const [i, client] of clients.entries()) hand.ask('n1', 'ten bytes.', { client, timestamp: i + 1 });
  expect(hand.answers('n1')).toEqual([{ outcome: 'too-many-open', limit }]);
  hand.settle();
  hand.ask('n1', 'more than all the bytes at once', { client: 'c3', timestamp: 9 });
  hand.settle();
  expect(hand.applied('n1')).toHaveLength(3);
});

test('a replica that asks without an end is answered a few times, and later again', () => {
  const hand = new Hand();
  hand.order(1, 16, FIRST);
  hand.lose();
  const ask = () => {
    const digest = hand.state('n1').slots.get(1)!.proposal!.digest;
    const status = { type: 'status', view: 0, isActive: true, executed: 0, stable: 0 } as const;
    for (let i = 0; i < 100; i++) hand.hear({ from: 'n4', to: 'n1', message: status });
    for (let i = 0; i < 100; i++)
      hand.hear({ from: 'n4', to: 'n1', message: { type: 'fetchBatch', sequence: 1, digest } });
    return hand.mail.splice(0).length;
  };
  expect(ask()).toBe(4 * 16);
  expect(ask()).toBe(0);
  hand.wake('n1');
  hand.lose();
  expect(ask()).toBe(4 * 16);
});

test('a client that asks the primary for other things than the backups does not have it deposed', () => {
  const hand = new Hand({}, { maxRequestsPerClient: 1 });
  hand.ask('n1', 'a', { timestamp: 1 });
  hand.ask('n2', 'b', { timestamp: 2 });
  hand.deliver({ type: 'requests' });
  hand.settle();
  expect(hand.applied('n1')).toEqual(['a', 'b']);
});

test('a batch that was accepted is kept through later views, since a liar may hold the certificate for it', () => {
  const hand = new Hand();
  const flush = () => {
    for (const id of FIRST) hand.flush(id);
  };
  hand.ask('n1', 'a');
  hand.settle(['n1']);
  hand.deliver({ type: 'prePrepare' });
  for (const id of hand.cluster.ids) hand.flush(id);
  hand.deliver({ type: 'prepare', to: 'n4' }); // It alone can show that the batch was prepared.
  hand.lose();
  for (const text of ['b', 'c']) {
    for (const id of ['n2', 'n3']) hand.ask(id, text, { client: `${text} ${id}` });
    hand.lose();
    for (const id of FIRST) if (hand.state(id).viewChangeAt !== null) hand.wake(id, hand.state(id).viewChangeAt!);
    for (const type of ['viewChange', 'viewChange', 'newView', 'prePrepare'] as const) {
      flush();
      hand.lose({ to: 'n4' });
      hand.deliver({ type });
    }
    flush();
    hand.lose();
  }
  const { digest } = hand.state('n4').slots.get(1)!.prepared!;
  for (const id of FIRST) {
    expect(hand.state(id)).toMatchObject({ view: 2, isActive: true });
    expect(bodyOf(hand.state(id).slots.get(1)!, digest)).not.toBeNull();
  }
  hand.restart('n2');
  expect(bodyOf(hand.state('n2').slots.get(1)!, digest)).not.toBeNull();
});

test('a primary proposes requests with their clients’ own signatures, whatever a liar has sent in their place', () => {
  const hand = new Hand({}, { viewChangeTimeoutMs: 100, resendMs: 100 });
  const wait = (ids: readonly string[]) => {
    for (const id of ids) if (hand.state(id).viewChangeAt !== null) hand.wake(id, hand.state(id).viewChangeAt!);
  };
  const play = (types: readonly PbftMessage['type'][], ids: readonly string[]) => {
    for (const type of types) {
      for (const id of ids) hand.flush(id);
      for (const to of ids) for (const from of ids) hand.deliver({ type, from, to });
    }
    for (const id of ids) hand.flush(id);
    hand.lose();
  };
  hand.ask('n1', 'a');
  play(['prePrepare'], ['n1', 'n2', 'n4']);
  hand.restart('n2'); // It says its PREPARE again, and n4 alone hears it.
  hand.deliver({ type: 'prepare', to: 'n4' });
  hand.lose();
  expect(hand.state('n4').slots.get(1)!.prepared).not.toBeNull();
  // View 1 begins with the certificate of n4, and n3 has yet to see the batch.
  for (const id of ['n2', 'n3']) hand.ask(id, 'a');
  hand.lose();
  wait(['n2', 'n3']);
  play(['viewChange', 'viewChange', 'newView'], ['n2', 'n3', 'n4']);
  const { vote, batch } = hand.sent.map(({ message }) => message).find(({ type }) => type === 'prePrepare') as Extract<
    PbftMessage,
    { type: 'prePrepare' }
  >;
  expect(hand.state('n3').slots.get(1)!.proposal).toMatchObject({ view: 1, digest: vote.digest });
  const forged = batch.map((request) => ({ ...request, signature: new Uint8Array(64).fill(1) }));
  hand.hear({ from: 'n4', to: 'n3', message: { type: 'batch', sequence: 1, batch: forged } });
  hand.lose();
  // View 2 begins without n4. Its primary n3 has the request from its client.
  hand.ask('n1', 'a');
  hand.lose();
  hand.pass(10, FIRST);
  expect(hand.applied('n1')).toEqual(['a']);
  expect(hand.state('n1').view).toBe(2);
});

test('a request that waits for long is told to all less and less often, and at least once while a primary has time', () => {
  const hand = new Hand({}, { viewChangeTimeoutMs: 1_600, resendMs: 100 });
  hand.ask('n3', 'slow');
  const told: number[] = [];
  for (let ms = 0; ms < 1_600 * 4; ms += 100) {
    hand.lose();
    hand.sent.length = 0;
    hand.now += 100;
    hand.step('n3', { type: 'timeout' });
    if (hand.sent.some(({ to, message }) => to === 'n4' && message.type === 'requests')) told.push(hand.now);
  }
  const pauses = told.slice(1).map((at, i) => at - told[i]!);
  expect(pauses).toEqual([100, 200, 400, 800, 1_600, 1_600, 1_600]);
});
