/** Admission, batching, forwarding and vouching of requests. */
import { expect, test } from 'vitest';
import { type PbftOptions, pbft } from '../../src/index.ts';
import { batchOf, only, Replica, requestOf, signature } from './replica.ts';

/** Returns the number of vouches in each message of the latest action that has any. */
const vouchCounts = ({ last }: Replica): number[] =>
  last.flatMap(({ message }) => ('vouches' in message ? [message.vouches.length] : []));

test('a request of requestBytes is forwarded to the primary, and a larger or malformed one is rejected', () => {
  const replica = new Replica('n4', { requestBytes: 2 });
  expect(replica.submit(requestOf('abc'))()).toEqual({ outcome: 'too-large', operationBytes: 3 });
  expect(replica.answerTo(replica.propose('n4', 'junk'))).toEqual({ outcome: 'malformed' });
  expect([replica.mail, replica.s.pendingRequests.size]).toEqual([[], 0]);
  expect([replica.during(() => replica.submit(requestOf('ab'))), replica.last[0]!.to]).toEqual([
    ['requests ab'],
    ['n1'],
  ]);
});

test.each<[string, PbftOptions, string]>([
  ['openRequests', { maxRequestsPerClient: 2 }, 'c1'],
  ['openBytes', { maxBytesPerClient: 2 }, 'c1'],
  ['waitingRequests', { maxPendingRequests: 2 }, 'c2'],
  ['waitingBytes', { maxPendingBytes: 2 }, 'c2'],
])('the limit %s admits two requests of one byte, and each execution frees a place', (limit, options, client) => {
  const replica = new Replica('n4', {}, options);
  const submit = (text: string, from = 'c1') => replica.submit(requestOf(text, from))();
  const refusal = { outcome: 'too-many-open', limit };
  expect([submit('a'), submit('b'), submit('b'), submit('c', client)]).toEqual([
    undefined,
    undefined,
    undefined,
    refusal,
  ]);
  replica.decided(1, 'a');
  expect([submit('c'), submit('d', client)]).toEqual([undefined, refusal]);
  replica.decided(2, 'bc');
  expect([replica.s.quotaUsage.size, submit('larger than the limit')]).toEqual([0, undefined]);
});

test('each peer may fill only its share of the pending requests', () => {
  const replica = new Replica('n4', {}, { maxPendingRequests: 8 });
  replica.receive(0, { type: 'requests', requests: batchOf('abc') });
  replica.receive(1, { type: 'requests', requests: batchOf('d') });
  expect(replica.s.pendingRequests.size).toBe(3);
});

test('every caller of a request gets its result, even if a peer forwarded it first', () => {
  const replica = new Replica();
  replica.receive(0, { type: 'requests', requests: batchOf('b') });
  const answers = [replica.submit(requestOf('b')), replica.submit(requestOf('b'))];
  replica.receive(0, { type: 'requests', requests: batchOf('b') });
  replica.decided(1, 'ab');
  expect(answers.map((answer) => answer())).toMatchObject([{ index: 2 }, { index: 2 }]);
  expect([replica.node('n4').answers.size, replica.s.callersByIndex.size]).toEqual([2, 0]);
});

test('a backup drops a forwarded request up to the latest executed timestamp of its client', () => {
  const replica = new Replica();
  replica.decided(1, 'ca');
  replica.receive(0, { type: 'requests', requests: batchOf('bcd') });
  expect([...replica.s.pendingRequests.values()].map(({ request }) => request)).toEqual(batchOf('d'));
});

test.each([
  [{ batchRequests: 2 }, ['bc', 'd']],
  [{ requestBytes: 1, batchBytes: 2 }, ['bc', 'd']],
  [{}, ['bcd']],
])('with a full pipeline and the limits %j, the primary batches the waiting requests as %j', (limits, batches) => {
  const replica = new Replica('n1', { checkpointSlots: 8, ...limits }, { pipeline: 1 });
  expect(replica.during(() => batchOf('abcd').map((request) => replica.submit(request)))).toEqual([]);
  for (const [i, name] of ['a', ...batches].entries()) {
    expect(replica.persist()).toEqual([`prePrepare 0.${i + 1} ${name}`]);
    replica.decided(i + 1, name);
  }
  expect(replica.persist()).toEqual([]);
});

test('a primary proposes nothing beyond its window, and no request that was executed meanwhile', () => {
  const replica = new Replica('n1');
  for (const request of batchOf('abcde')) replica.submit(request);
  expect(replica.persist()).toHaveLength(4);
  const other = new Replica('n1', {}, { pipeline: 1 });
  for (const request of batchOf('ab')) other.submit(request);
  other.decided(1, 'ab');
  expect(other.s.nextSequence).toBe(2);
});

test('a primary proposes its verified copy of a batch, not one that a peer has sent', () => {
  const replica = new Replica('n1');
  replica.prePrepare(1, 1, 'a', [{ ...requestOf('a'), signature: new Uint8Array(64).fill(9) }]);
  replica.submit(requestOf('a'));
  replica.persist();
  expect(replica.last).toMatchObject([{ message: { batch: [{ signature }] } }]);
});

test('an overdue request is broadcast with a vouch and exponential backoff, and expires after five timeouts', () => {
  const replica = new Replica();
  const answer = replica.submit(requestOf('a'));
  const sentAt: number[] = [];
  for (let atMs = 100; atMs <= 5_000; atMs += 100) {
    const sent = replica.runTo(atMs).filter((each) => each !== 'status 0');
    if (sent.length === 0) continue;
    expect([sent, vouchCounts(replica)]).toEqual([['requests a', 'vouch'], [1]]);
    sentAt.push(atMs);
  }
  expect([sentAt, answer()]).toEqual([[100, 200, 400, 800, 1_600, 2_600, 3_600, 4_600], undefined]);
  replica.runTo(5_100);
  expect(answer()).toEqual({ outcome: 'unknown' });
});

test('a backup relays exactly f + 1 vouches to the primary, and then runs the timer from the arrival', () => {
  const replica = new Replica();
  replica.submit(requestOf('a'));
  replica.runTo(400);
  replica.vouch(requestOf('a'), 1, 2);
  expect(only('vouch', replica.runTo(500))).toEqual(['vouch', 'vouch a']);
  expect([vouchCounts(replica), replica.s.viewChangeAt]).toEqual([[1, 2], 1_000]);
  replica.runTo(600);
  replica.vouch(requestOf('a'), 0);
  expect([only('vouch', replica.runTo(700)), replica.s.viewChangeAt]).toEqual([[], 1_000]);
});

test('a backup relays a request that it has not verified, but vouches for it only after a client has sent it', () => {
  const replica = new Replica();
  replica.vouch(requestOf('a'), 1, 2);
  expect(replica.runTo(100)).toEqual(['vouch a', 'status 0']);
  replica.submit(requestOf('a'));
  expect(replica.runTo(200)).toEqual(['requests a', 'vouch', 'vouch a', 'status 0']);
});

test.each([
  ['verified, with f vouches', true, [1], []],
  ['verified, with f + 1 vouches', true, [1, 2], [2]],
  ['verified, with a quorum of vouches', true, [1, 2, 3], []],
  ['unverified, with a quorum of vouches', false, [1, 2, 3], [2]],
])('a primary attaches vouches only if a backup may need them: a request that is %s', (_, isVerified, from, counts) => {
  const replica = new Replica('n1');
  if (isVerified) replica.submit(requestOf('a'));
  replica.vouch(requestOf('a'), ...from);
  replica.persist();
  expect(vouchCounts(replica)).toEqual(counts);
  expect(only('vouch', replica.runTo(100))).toEqual(isVerified ? ['vouch'] : []);
});

test('at most 32 requests are retransmitted per interval, until they have used half of the timeout', () => {
  const replica = new Replica();
  for (let timestamp = 1; timestamp <= 33; timestamp++) replica.submit(requestOf('a', 'c1', timestamp));
  for (const [atMs, count] of [
    [400, 32],
    [500, 33],
  ] as const) {
    replica.during(() => replica.wake('n4', atMs));
    expect(vouchCounts(replica)).toEqual([count]);
  }
});

test('the primary pads to a requested checkpoint only if that is open, and at most once per 32 intervals', () => {
  const replica = new Replica('n1');
  const pad = (sequence: number) => [
    ...replica.receive(1, { type: 'requestCheckpoint', sequence }),
    ...replica.persist(),
  ];
  expect(pad(1)).toEqual([]);
  replica.submit(requestOf('a'));
  expect(pad(1)).toEqual(['prePrepare 0.1 a', 'prePrepare 0.2 empty']);
  replica.submit(requestOf('b'));
  replica.now = 3_199;
  expect(pad(3)).toEqual(['prePrepare 0.3 b']);
  replica.now = 3_200;
  expect([pad(2), pad(3)]).toEqual([[], ['prePrepare 0.4 empty']]);
});

test('a backup passes a request for a checkpoint to the primary', () => {
  const replica = new Replica();
  expect(replica.during(() => replica.step('n4', { type: 'requestCheckpoint', sequence: 1 }))).toEqual([
    'requestCheckpoint 1',
  ]);
});

test('a primary that has left its view proposes none of its queued requests, and pads no slot', () => {
  const replica = new Replica('n1', {}, { pipeline: 1 });
  for (const request of batchOf('ab')) replica.submit(request);
  replica.receive(1, { type: 'requestCheckpoint', sequence: 1 });
  for (const view of [1, 4]) {
    replica.leaveFor(view);
    replica.decided(1, 'a');
    expect(replica.s.slots.has(2)).toBe(false);
  }
  replica.newView(5);
  expect(replica.s.slots.has(2)).toBe(false);
});

test('the timer runs for the oldest vouched request', () => {
  const replica = new Replica();
  for (const [i, request] of batchOf('ab').entries()) {
    replica.runTo(100 * i);
    replica.vouch(request, 1, 2);
  }
  replica.runTo(300);
  expect(replica.s.viewChangeAt).toBe(1_000);
});

test.each([
  ['a client', (replica: Replica, name: string) => replica.submit(requestOf(name))],
  ['a peer', (replica: Replica, name: string) => replica.receive(0, { type: 'requests', requests: batchOf(name) })],
])('a replica is stalled one interval after the first request from %s, whatever arrives later', (_, send) => {
  const replica = new Replica();
  replica.runTo(50);
  send(replica, 'a');
  expect(replica.runTo(150)).toEqual([]);
  send(replica, 'b');
  expect(only('status', replica.runTo(200))).toEqual(['status 0']);
});

test('a request that expires is reported, and the primary does not propose it later', () => {
  const replica = new Replica('n1', {}, { pipeline: 1 });
  for (const request of batchOf('ab')) replica.submit(request);
  replica.runTo(5_100);
  expect([replica.eventsOf('requestsExpired'), replica.s.proposalQueue]).toMatchObject([
    [{ client: 'c1', requests: 2 }],
    [],
  ]);
});

test('a primary orders a replay of a pending request without using its quota of replays', () => {
  const replica = new Replica('n1');
  replica.decided(1, 'b');
  for (const _ of ['first', 'duplicate']) replica.receive(1, { type: 'requests', requests: batchOf('ac') });
  expect(replica.s.replayCounts).toEqual([0, 1, 0, 0]);
});

test('a replica without its member key forwards an overdue request, but signs no vouch that the others would reject', () => {
  const replica = new Replica();
  replica.upgrade('n4', pbft(replica.cluster, { publicKeys: ['9'.repeat(64)] }));
  replica.submit(requestOf('a'));
  const sent = replica.runTo(100);
  expect([only('requests', sent), only('vouch', sent)]).toEqual([['requests a'], []]);
  replica.vouch(requestOf('a'), 1);
  expect(only('vouch', replica.runTo(500))).toEqual([]);
});

test.each([
  [257, 1, 256],
  [3, 2 ** 19, 2],
])('of %i urgent requests of %i bytes, %i are retransmitted per interval', (count, bytes, expected) => {
  const replica = new Replica('n4', { requestBytes: bytes }, { maxRequestsPerClient: count });
  for (let timestamp = 1; timestamp <= count; timestamp++)
    replica.submit({ ...requestOf('a', 'c1', timestamp), operation: new Uint8Array(bytes) });
  replica.during(() => replica.wake('n4', 500));
  expect(vouchCounts(replica)).toEqual([expected]);
});

test('a message of the first epoch omits the epoch', () => {
  const replica = new Replica();
  replica.submit(requestOf('a'));
  expect(replica.mail[0]!.message).not.toHaveProperty('epoch');
});

test('a stalled request keeps its 16 latest callers, and earlier ones get the outcome unknown', () => {
  const replica = new Replica();
  const answers = Array.from({ length: 18 }, () => replica.submit(requestOf('a')));
  replica.decided(1, 'a');
  expect(answers.map((answer) => answer()?.outcome)).toEqual(['unknown', 'unknown', ...new Array(16).fill('applied')]);
});

test('a request whose timer is running is relayed again before a backlog that has been due for longer', () => {
  const replica = new Replica();
  replica.vouch(requestOf('a'), 1, 2);
  replica.runTo(150);
  for (let timestamp = 1; timestamp <= 32; timestamp++) replica.vouch(requestOf('b', 'c2', timestamp), 1, 2);
  expect(only('vouch', replica.runTo(200))).toEqual([`vouch a${'b'.repeat(31)}`]);
});
