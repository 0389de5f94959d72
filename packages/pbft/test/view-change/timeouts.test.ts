/** Deadlines, replays and backoff. All timeouts are the defaults: 2 s, and retransmission every 300 ms. */
import { expect, test } from 'vitest';
import { signRequest } from '../../sim/symbolic.ts';
import type { Request } from '../../src/index.ts';
import { clearResults } from '../../src/ordering/recent-results.ts';
import { MAX_FORWARDED } from '../../src/ordering/requests.ts';
import { viewChangeTimeout } from '../../src/view-change/timeouts.ts';
import { Harness } from '../harness.ts';
import { isolating, type Loss, leaveView, runFor, viewsOf } from './timeouts.ts';

const BACKUPS = ['n2', 'n3', 'n4'];

/** The primary n1 receives no requests from other replicas, so it orders only those that the test gives it. */
const censoring: Loss = ({ to, message }) => to === 'n1' && 'requests' in message;

function askBackups(harness: Harness, count: number, first = 1): void {
  for (let timestamp = first; timestamp < first + count; timestamp++)
    for (const id of BACKUPS) harness.ask(id, `${timestamp}`, { timestamp });
}

const requestsOf = ({ cluster }: Harness, count: number): Request[] =>
  Array.from({ length: count }, (_, i) =>
    signRequest(cluster, { client: 'c1', timestamp: i + 1, operation: new TextEncoder().encode(`${i + 1}`) }),
  );

test('a primary that executes the oldest request just in time is replaced at the deadline of the next', () => {
  const harness = new Harness();
  askBackups(harness, 3);
  runFor(harness, 1_800, censoring);
  harness.ask('n1', '1', { timestamp: 1 });
  runFor(harness, 100, censoring);
  expect([viewsOf(harness), harness.applied('n2')]).toEqual(['0 0 0 0', ['1']]);
  runFor(harness, 100, censoring);
  expect([viewsOf(harness), harness.applied('n2')]).toEqual(['1 1 1 1', ['1', '2', '3']]);
});

test('a request that is executed before its deadline stops the timer', () => {
  const harness = new Harness();
  askBackups(harness, 1);
  runFor(harness, 1_800, censoring);
  expect(harness.state('n2').viewChangeAt).toBe(2_000);
  harness.order(1, 1);
  expect(harness.state('n2').viewChangeAt).toBeNull();
});

test('a proposed slot that is not decided in time causes a view change, even if no backup holds a request', () => {
  const harness = new Harness();
  harness.ask('n1', 'a');
  runFor(harness, 2_500, ({ message }) => message.type === 'commit' || 'requests' in message);
  expect(viewsOf(harness)).toBe('1 1 1 1');
});

test('backups do not queue replays of executed requests', () => {
  const harness = new Harness();
  harness.order(1, 3);
  runFor(harness, 300);
  harness.inject({ from: 'n1', to: 'n2', message: { type: 'requests', requests: requestsOf(harness, 4) } });
  expect([...harness.state('n2').pendingRequests.values()]).toMatchObject([{ request: { timestamp: 4 } }]);
});

test('the primary orders a limited number of replays per replica and interval', () => {
  const harness = new Harness();
  harness.order(100, 100);
  const replay = () => {
    harness.inject({ from: 'n4', to: 'n1', message: { type: 'requests', requests: requestsOf(harness, 100) } });
    const { size } = harness.state('n1').pendingRequests;
    harness.settle();
    return size;
  };
  expect([replay(), replay()]).toEqual([MAX_FORWARDED.ordinary, 0]);
  runFor(harness, 300);
  expect(replay()).toBe(MAX_FORWARDED.ordinary);
});

test.each([
  ['joins the view change', []],
  ['receives only the NEW-VIEW', ['suspect', 'viewChange']],
])('a replaced primary that %s passes on new requests, but no replays', (_, missed) => {
  const harness = new Harness();
  harness.order(1, 1);
  runFor(harness, 300);
  harness.inject({ from: 'n4', to: 'n1', message: { type: 'requests', requests: requestsOf(harness, 2) } });
  runFor(harness, 0, isolating('n1'));
  expect(harness.state('n1').pendingRequests.size).toBe(2);

  leaveView(harness, BACKUPS);
  runFor(harness, 600, ({ to, message }) => to === 'n1' && missed.includes(message.type));
  expect([viewsOf(harness), harness.applied('n2')]).toEqual(['1 1 1 1', ['1', '2']]);
});

test('a new primary orders a replay that it has received during the view change', () => {
  const harness = new Harness();
  harness.order(1, 1);
  runFor(harness, 300);
  leaveView(harness, BACKUPS);
  harness.inject({ from: 'n4', to: 'n2', message: { type: 'requests', requests: requestsOf(harness, 1) } });
  harness.settle();
  expect([viewsOf(harness), harness.state('n4').lastExecuted]).toEqual(['1 1 1 1', 2]);
});

test('a client’s retry of a request that was executed long ago is answered by a backup', () => {
  const harness = new Harness();
  harness.order(1, 1);
  for (const id of harness.cluster.ids) clearResults(harness.state(id));
  harness.ask('n3', '1', { timestamp: 1 });
  harness.settle();
  expect(harness.answers('n3')).toMatchObject([{ outcome: 'applied' }]);
});

/** Each request has its own slot, and each hop and write takes 100 ms, so 40 requests take 16 s. */
function overloaded(harness = new Harness({ batchRequests: 1 }, { pipeline: 1 }), firstTimestamp = 1): Harness {
  const [last, endMs] = [firstTimestamp + 39, harness.now + 60_000];
  askBackups(harness, 40, firstTimestamp);
  while (!harness.applied('n4').includes(`${last}`) && harness.now < endMs) {
    harness.now += 100;
    harness.deliver();
    for (const id of harness.cluster.ids) {
      harness.step(id, { type: 'timeout' });
      harness.flush(id);
    }
  }
  return harness;
}

test('overload doubles the timeout instead of causing a view change every two seconds, and the backoff decays', {
  tags: 'extended',
}, () => {
  const harness = overloaded();
  expect(harness.applied('n4').length).toBeGreaterThanOrEqual(40);
  expect(viewsOf(harness)).toBe('2 2 2 2');
  expect(viewChangeTimeout(harness.state('n4'))).toBe(8_000);
  const timeouts = [128_000, 64_000].map((ms) => {
    harness.wake('n4', harness.now + ms);
    return viewChangeTimeout(harness.state('n4'));
  });
  expect(timeouts).toEqual([4_000, 2_000]);
});

test('the backoff outlasts 20 s of prompt commits, so a repeated burst causes fewer view changes', {
  tags: 'extended',
}, () => {
  const harness = overloaded();
  for (let timestamp = 41; timestamp <= 60; timestamp++) {
    askBackups(harness, 1, timestamp);
    runFor(harness, 1_000);
  }
  expect([viewsOf(harness), viewChangeTimeout(harness.state('n4'))]).toEqual(['2 2 2 2', 8_000]);

  overloaded(harness, 61);
  expect([viewsOf(harness), harness.applied('n4').includes('100')]).toEqual(['3 3 3 3', true]);
});

test('replacing a crashed primary does not extend the timeout', () => {
  const harness = new Harness();
  harness.order(9, 9);
  askBackups(harness, 1);
  runFor(harness, 2_500, isolating('n1'));
  expect(viewsOf(harness, BACKUPS)).toBe('1 1 1');
  expect(viewChangeTimeout(harness.state('n3'))).toBe(2_000);
});

test('the deadlines of pending requests restart with each view', () => {
  const harness = new Harness();
  askBackups(harness, 1);
  const noOrdering: Loss = ({ message }) => message.type === 'prePrepare' || message.type === 'vouchedPrePrepare';
  runFor(harness, 1_500, noOrdering);
  leaveView(harness, BACKUPS);
  runFor(harness, 1_900, noOrdering);
  expect(viewsOf(harness)).toBe('1 1 1 1');
  expect(harness.state('n3').viewChangeAt).toBe(3_500);
});

test('slow writes on all disks extend the timeout and cause no view change, until the disks recover', () => {
  const harness = new Harness();
  askBackups(harness, 1);
  while (harness.applied('n4').length === 0 && harness.now < 10_000) {
    harness.deliver();
    for (let i = 0; i < 9; i++) {
      harness.now += 100;
      for (const id of harness.cluster.ids) harness.step(id, { type: 'timeout' });
    }
    for (const id of harness.cluster.ids) harness.flush(id);
  }
  expect([viewsOf(harness), harness.applied('n4')]).toEqual(['0 0 0 0', ['1']]);
  expect(viewChangeTimeout(harness.state('n4'))).toBeGreaterThan(4_000);
  runFor(harness, 4_500);
  expect(viewChangeTimeout(harness.state('n4'))).toBe(2_000);
});

test.each([
  [2_000, 16_000],
  [100, 8_000],
])('two doublings for overload and writes of %i ms give a timeout of %i ms', (writeLatencyMs, timeoutMs) => {
  const { state } = new Harness().core('n2');
  expect(viewChangeTimeout({ ...state, overloadDoublings: 2, writeLatencyMs })).toBe(timeoutMs);
});
