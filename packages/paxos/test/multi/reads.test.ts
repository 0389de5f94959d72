/** Linearizable reads: requests for the read index, their timeouts, and the bounds of a lease. */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';
import { accept, accepted, ballotOf, led, receive, runFor, sent } from './scripted.ts';

const readable = (number: number, index: number) =>
  ({ type: 'readable', ballot: ballotOf(1, 'n1'), incarnation: 1, boot: 1, number, index }) as const;

test('a node that knows no leader rejects a read', () => {
  const harness = new Harness();
  expect(harness.answerTo(harness.read('n1'))).toEqual({ outcome: 'not-leader', hint: null });
});

test('a follower has one request in flight, and its response covers only the reads before it', () => {
  const harness = led();
  const refs = [harness.read('n2'), harness.read('n2'), harness.read('n2')];
  expect(sent(harness)).toMatchObject([{ type: 'readIndex', number: 1 }]);
  expect(receive(harness, 'n1', 'n2', readable(1, 1))).toMatchObject([{ type: 'readIndex', number: 3 }]);
  expect(receive(harness, 'n1', 'n2', readable(1, 1))).toEqual([]);
  expect(refs.map(harness.outcome)).toEqual(['readable', null, null]);
  expect(receive(harness, 'n1', 'n2', readable(3, 1))).toEqual([]);
  expect(refs.map(harness.outcome)).toEqual(['readable', 'readable', 'readable']);
});

test('a read keeps its index, and waits without further requests until that slot is applied', () => {
  const harness = led();
  const ref = harness.read('n2');
  expect(receive(harness, 'n1', 'n2', readable(1, 2))).toEqual([]);
  expect(harness.deadline('n2')).toBe(harness.now + 300);
  harness.read('n2');
  receive(harness, 'n1', 'n2', readable(2, 3));
  expect(harness.outcome(ref)).toBeNull();
  receive(harness, 'n1', 'n2', { ...accept(ballotOf(1, 'n1'), 2, ['b']), chosenIndex: 2 });
  harness.flush('n2');
  expect(harness.answerTo(ref)).toEqual({ outcome: 'readable', index: 2 });
});

test('an unanswered request is repeated every heartbeat interval, and each read fails after an election timeout', () => {
  const harness = led({ heartbeatMs: 70 });
  const start = harness.now;
  const first = harness.read('n2');
  harness.now += 1;
  const second = harness.read('n2');
  harness.drop();
  // The second read gets its own request after `readOverlapMs`, which also covers the first.
  for (const afterMs of [4, 74, 144, 214, 284]) {
    harness.wake('n2');
    expect([harness.now - start, sent(harness)]).toMatchObject([afterMs, [{ type: 'readIndex', number: 2 }]]);
    receive(harness, 'n1', 'n2', accept(ballotOf(1, 'n1'), 2));
  }
  harness.wake('n2');
  expect([harness.now - start, harness.outcome(first), harness.outcome(second)]).toEqual([300, 'unknown', null]);
  expect(harness.mail).toEqual([]);
  harness.wake('n2');
  expect([harness.now - start, harness.outcome(second)]).toEqual([301, 'unknown']);
});

test('a pending read is sent to a new leader at once, but not again for a new ballot of the same leader', () => {
  const harness = led();
  harness.read('n2');
  expect(receive(harness, 'n1', 'n2', accept(ballotOf(2, 'n1'), 2))).toEqual([]);
  expect(receive(harness, 'n3', 'n2', accept(ballotOf(3, 'n3'), 2))).toMatchObject([{ type: 'readIndex' }]);
});

test.each([
  ['boot', 2, 1],
  ['incarnation', 1, 2 ** 26 + 1],
])('a request from a follower’s next %s replaces its earlier one, and waits for a new round', (_, boot, disk) => {
  const harness = led();
  receive(harness, 'n2', 'n1', { type: 'readIndex', boot: 1, number: 1 });
  const earlier = accepted(harness, 1);
  receive(harness, 'n2', 'n1', { type: 'readIndex', boot, number: 1 }, disk);
  receive(harness, 'n3', 'n1', earlier);
  expect(sent(harness, { type: 'readable' })).toEqual([]);
  receive(harness, 'n3', 'n1', accepted(harness, 1));
  expect(sent(harness, { type: 'readable' })).toMatchObject([{ boot, incarnation: disk === 1 ? 1 : 2 }]);
});

test('reads that arrive during a round share the next one, and only the latest request of a node is answered', () => {
  const harness = led();
  harness.wake('n1');
  for (const number of [1, 2]) expect(receive(harness, 'n2', 'n1', { type: 'readIndex', boot: 1, number })).toEqual([]);
  expect(receive(harness, 'n2', 'n1', accepted(harness, 1))).toMatchObject([{ type: 'accept' }]);
  expect(receive(harness, 'n2', 'n1', accepted(harness, 1))).toMatchObject([{ type: 'readable', number: 2 }]);
  expect(receive(harness, 'n2', 'n1', accepted(harness, 1))).toEqual([]);
});

test.each([
  [267, 'readable'],
  [268, null],
])('with 10 %% drift, a read %i ms after the start of an acknowledged round is %s', (afterMs, outcome) => {
  const harness = led({ leaseReads: { maxDriftPpm: 100_000 } });
  harness.wake('n1');
  const start = harness.now;
  const response = accepted(harness, 1);
  runFor(harness, 100, ['n1']);
  receive(harness, 'n2', 'n1', response);
  harness.now = start + afterMs;
  expect(harness.outcome(harness.read('n1'))).toBe(outcome);
});

test('a round that started before a system suspend does not renew the lease', () => {
  const harness = led({ leaseReads: { maxDriftPpm: 0 } });
  harness.wake('n1');
  for (const id of ['n1', 'n2']) harness.endLease(id);
  harness.settle();
  expect(harness.outcome(harness.read('n1'))).toBeNull();
});

test('a leader has no lease before its first acknowledged round, however early it is elected', () => {
  const harness = new Harness(undefined, { leaseReads: { maxDriftPpm: 0 } });
  harness.now = -600;
  harness.join('n1', 'n2');
  harness.elect('n1', ['n2']);
  expect(harness.outcome(harness.read('n1'))).toBeNull();
  harness.settle();
  expect(harness.state('n1').leading!.rounds).toEqual([]);
});
