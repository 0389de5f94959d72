/** The rules that save work under load: the batch delay, the adaptive resend timeout and the limit on vouches. */
import { expect, test } from 'vitest';
import { signBundle } from '../../sim/symbolic.ts';
import { requestDigest } from '../../src/authentication/digest.ts';
import type { Request } from '../../src/message.ts';
import { withDefaults } from '../../src/options.ts';
import { isSlowVerification, resendTimeout } from '../../src/view-change/timeouts.ts';
import { clusterOf } from '../samples.ts';
import { batchOf, only, Replica, requestOf } from './replica.ts';

/** Returns a primary that has proposed `a` at time 0, and has then received these requests. */
function primaryWith(queued: string, limits = {}): Replica {
  const replica = new Replica('n1', { checkpointSlots: 8, ...limits }, { batchDelayMs: 10 });
  replica.submit(requestOf('a'));
  expect(replica.persist()).toEqual(['prePrepare 0.1 a']);
  for (const request of batchOf(queued)) replica.submit(request);
  return replica;
}

test('a partial batch waits for batchDelayMs while a slot is in flight', () => {
  const replica = primaryWith('bc');
  replica.runTo(9);
  expect(replica.persist()).toEqual([]);
  replica.runTo(10);
  expect(replica.persist()).toEqual(['prePrepare 0.2 bc']);
  replica.submit(requestOf('d'));
  expect([replica.persist(), replica.deadline('n1')]).toEqual([[], 20]);
});

test.each([
  [10, 40],
  [60_000, 100],
])('after a verification delay of %i ms, a partial batch waits for %i ms', (delayMs, waitMs) => {
  const replica = new Replica('n1', { checkpointSlots: 8 }, { batchDelayMs: 10 });
  replica.step('n1', { type: 'slowVerification', delayMs });
  for (const request of batchOf('ab')) replica.submit(request);
  replica.runTo(waitMs - 1);
  expect(replica.persist()).toEqual(['prePrepare 0.1 a']);
  replica.runTo(waitMs);
  expect(replica.persist()).toEqual(['prePrepare 0.2 b']);
});

test('a partial batch is proposed as soon as no slot is in flight', () => {
  const replica = primaryWith('bc');
  replica.decided(1, 'a');
  expect(replica.persist()).toEqual(['prePrepare 0.2 bc']);
});

test.each([{ batchRequests: 2 }, { requestBytes: 1, batchBytes: 2 }])(
  'a batch that reaches %j does not wait',
  (limits) => {
    expect(primaryWith('bc', limits).persist()).toEqual(['prePrepare 0.2 bc']);
    expect(primaryWith('bcd', limits).persist()).toEqual(['prePrepare 0.2 bc']);
  },
);

test('a request that arrives after batchDelayMs does not wait, and an empty queue sets no timer', () => {
  const replica = primaryWith('');
  expect(replica.deadline('n1')).toBe(100);
  replica.now = 10;
  replica.submit(requestOf('b'));
  expect(replica.persist()).toEqual(['prePrepare 0.2 b']);
});

test('batchDelayMs follows a short resendMs, and cannot exceed it', () => {
  expect([{}, { resendMs: 60 }].map((options) => withDefaults(options).batchDelayMs)).toEqual([20, 6]);
  expect(() => withDefaults({ batchDelayMs: 301 })).toThrow(expect.objectContaining({ option: 'batchDelayMs' }));
});

/** Returns a backup with a pending request, whose last verification has taken this long. */
function busyBackup(delayMs: number): Replica {
  const replica = new Replica();
  replica.submit(requestOf('a'));
  replica.step('n4', { type: 'slowVerification', delayMs });
  return replica;
}

test('slow verification postpones STATUS and vouches', () => {
  const replica = busyBackup(50);
  expect([replica.runTo(200), replica.runTo(300)]).toEqual([[], ['requests a', 'vouch', 'status 0']]);
});

test('however slow verification is, a replica retransmits after half of the view change timeout', () => {
  const replica = busyBackup(60_000);
  expect([replica.runTo(400), replica.runTo(500)]).toEqual([[], ['requests a', 'vouch', 'status 0']]);
});

test('the resend timeout returns to resendMs once verification is fast again', () => {
  const replica = busyBackup(50);
  replica.runTo(1_500);
  expect(resendTimeout(replica.s)).toBe(100);
});

test('slow verification postpones only the repetition of STATUS during a view change', () => {
  const replica = busyBackup(60_000);
  replica.leaveFor(1);
  expect([100, 500, 600].map((atMs) => only('status', replica.runTo(atMs)).length)).toEqual([1, 0, 1]);
});

test('a verification is reported only if it extends the batch delay or the resend timeout', () => {
  const { s } = new Replica('n1', {}, { batchDelayMs: 20 });
  expect([5, 6].map((delayMs) => isSlowVerification(s, delayMs))).toEqual([false, true]);
  expect([12, 13].map((delayMs) => isSlowVerification(new Replica().s, delayMs))).toEqual([false, true]);
  expect([50, 51].map((delayMs) => isSlowVerification(busyBackup(50).s, delayMs))).toEqual([false, true]);
});

test.each([
  { replicas: 4, delayMs: 0, ordinary: 32, urgent: 256 },
  { replicas: 4, delayMs: 28, ordinary: 8, urgent: 64 },
  { replicas: 4, delayMs: 200, ordinary: 1, urgent: 4 },
  { replicas: 13, delayMs: 0, ordinary: 8, urgent: 64 },
  { replicas: 13, delayMs: 20, ordinary: 1, urgent: 8 },
  { replicas: 13, delayMs: 200, ordinary: 1, urgent: 4 },
])(
  'a backup vouches for fewer requests at a time in a larger or slower cluster: %j',
  ({ replicas, delayMs, ...limits }) => {
    const replica = new Replica('n4', { replicas: clusterOf(replicas).replicas }, { viewChangeTimeoutMs: 4_000 });
    for (let i = 1; i <= 300; i++) replica.submit(requestOf('a', `c${i % 3}`, i));
    const vouchesAt = (atMs: number) => {
      replica.now = atMs;
      replica.step('n4', { type: 'slowVerification', delayMs });
      return vouchesSentAt(replica, atMs);
    };
    expect({ ordinary: vouchesAt(1_500), urgent: vouchesAt(2_000) }).toEqual(limits);
  },
);

/** Fires the timers at this time, and returns the number of vouches that the backup sends. */
function vouchesSentAt(replica: Replica, atMs: number): number {
  replica.now = atMs;
  replica.during(() => replica.step('n4', { type: 'timeout' }));
  return replica.last.flatMap(({ message }) => (message.type === 'vouch' ? message.vouches : [])).length;
}

test.each([
  [499, 2],
  [500, 5],
])('%i ms after an execution, a backup vouches early for %i of five requests', (atMs, count) => {
  const replica = new Replica();
  replica.decided(1, 'a');
  replica.now = 100;
  for (const request of batchOf('bcdef')) replica.submit(request);
  expect(vouchesSentAt(replica, atMs)).toBe(count);
});

test('while verification is slow, a stalled replica repeats STATUS only after the resend timeout', () => {
  expect(only('status', busyBackup(60_000).runTo(1_000))).toHaveLength(2);
});

test.each([
  { delayMs: 12.5, behind: 2, sent: 2 },
  { delayMs: 13, behind: 2, sent: 1 },
  { delayMs: 13, behind: 3, sent: 3 },
])('a busy replica resends one slot to a peer that is within the pipeline: %j', ({ delayMs, behind, sent }) => {
  const replica = new Replica('n4', { checkpointSlots: 8 }, { pipeline: 2 });
  for (const [i, name] of [...'abc'].entries()) replica.decided(i + 1, name);
  replica.step('n4', { type: 'slowVerification', delayMs });
  expect(only('decided', replica.status(3 - behind))).toHaveLength(sent);
});

test('a busy replica resends no votes to a peer that has not entered the view', () => {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'a');
  replica.persist();
  expect(replica.status(0, 0, false)).toEqual(['prepare 0.1 a']);
  replica.step('n4', { type: 'slowVerification', delayMs: 50 });
  expect([replica.status(0, 0, false), replica.status(0)]).toEqual([[], ['prepare 0.1 a']]);
});

test('a backup with a backlog first vouches for the request that another replica has vouched for', () => {
  const replica = new Replica();
  replica.decided(1, 'a');
  for (const request of batchOf('bcd')) replica.submit(request);
  replica.now = 200;
  replica.vouch(requestOf('e'), 1);
  expect(replica.runTo(200)).toContain('vouch e');
});

/** Returns a backup to which another has forwarded bundled requests. By default, they are one bundle, `abcd`. */
function backupWithBundle(requestsOf = ({ cluster }: Replica) => signBundle(cluster, 'c1', batchOf('abcd'))): Replica {
  const replica = new Replica();
  for (const peer of replica.peers) replica.receive(peer, { type: 'bundleReply' });
  replica.receive(1, { type: 'requests', requests: requestsOf(replica) });
  return replica;
}

test('a bundle gets one vouch while its first request is pending, and then one for each request', () => {
  const replica = backupWithBundle();
  expect(vouchesSentAt(replica, 500)).toBe(1);
  replica.decided(1, 'a');
  expect(vouchesSentAt(replica, 600)).toBe(3);
});

test('a backup joins another replica that vouches for a later request of a bundle', () => {
  const replica = backupWithBundle();
  replica.vouch(requestOf('c'), 1);
  expect(replica.runTo(100)).toContain('vouch c');
});

test('a bundle expires together with its first request', () => {
  const replica = backupWithBundle();
  replica.runTo(5_100);
  expect(replica.eventsOf('requestsExpired')).toMatchObject([{ requests: 4 }]);
});

test('requests whose bundles start with each other are both vouched for', () => {
  const replica = backupWithBundle(({ cluster }): readonly Request[] =>
    ['ab', 'ba']
      .map(batchOf)
      .map((batch) => ({ ...batch[1]!, bundle: batch.map((each) => requestDigest(cluster, each)) })),
  );
  expect(vouchesSentAt(replica, 100)).toBe(2);
});
