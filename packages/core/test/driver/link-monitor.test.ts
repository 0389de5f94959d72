/** The election timeout is 400 ms. The core expects frames from n2 and n3, but not from n4, and x is not a peer. */
import type { LinkActivityListener, Transport } from '@dsys/transport';
import { expect, test } from 'vitest';
import { LinkMonitor } from '../../src/driver/network/link-monitor.ts';
import { Wake } from '../../src/driver/time/deadline-timer.ts';
import { ManualClock } from '../../src/driver/time/manual-clock.ts';

function setup({ reportsEveryRead = false, wasPaused = () => false } = {}) {
  const clock = new ManualClock();
  const hints: string[] = [];
  const [activity, losses] = [new Set<LinkActivityListener>(), new Set<(peer: string) => void>()];
  const subscribeTo =
    <T>(listeners: Set<T>) =>
    (listener: T) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    };
  const monitor = new LinkMonitor({
    transport: {
      onLinkActivity: subscribeTo(activity),
      onPeerLost: subscribeTo(losses),
      reportsEveryRead,
    } as unknown as Transport,
    clock,
    hooks: { timeoutMs: 400, expectsFrames: (peer) => peer !== 'n4' },
    isPeer: (id) => id !== 'x',
    wasPaused,
    onHint: ({ peer, maxSilenceMs }) => hints.push(`${peer} ${maxSilenceMs}`),
  });
  for (const peer of ['n2', 'n3', 'n4', 'x']) monitor.arrived(peer, 10);
  /** Advances the clock, and returns the hints that a report causes then. */
  const reportAfter = (ms: number, peer: string, bytes: number, unfinishedMs = 0): string[] => {
    clock.advance(ms);
    hints.length = 0;
    for (const listener of activity) listener(peer, bytes, unfinishedMs);
    return hints.splice(0);
  };
  const hintsWithin = (ms: number): string[] => {
    clock.advance(ms);
    return hints.splice(0);
  };
  /** Two such frames arrive. Returns the hints that the second causes. */
  const twice = (ms: number, peer: string, bytes: number): string[] => {
    reportAfter(ms, peer, bytes);
    return reportAfter(ms, peer, bytes);
  };
  return { twice, clock, monitor, activity, losses, reportAfter, hintsWithin };
}

test('a frame that stays unfinished gives four hints per timeout, and starts no backoff', () => {
  const { reportAfter, clock } = setup();
  const hints = [0, 50, 100, 150].map((unfinishedMs) => reportAfter(50, 'n2', 30_000, unfinishedMs));
  expect(hints).toEqual([[], ['n2 10050'], [], ['n2 10150']]);
  expect(clock.pending.wakers).toBe(0);
});

test('a second late frame gives hints for all expected peers, which decay within an idle minute', () => {
  const { reportAfter, hintsWithin, clock, losses } = setup();
  expect([reportAfter(1_000, 'n2', 50_000), clock.pending.wakers]).toEqual([[], 0]);
  expect(reportAfter(1_000, 'n2', 50_000)).toEqual(['n2 2000', 'n3 2000']);
  expect(hintsWithin(30_000).at(-1)).toBe('n3 1000');
  hintsWithin(30_000);
  expect([clock.pending.wakers, losses.size]).toEqual([0, 0]);
});

test.each([
  [60_000, false, true],
  [60_001, false, false],
  [100, true, true],
  [101, true, false],
])('silences %i ms apart, with reportsEveryRead %s, start a backoff: %s', (gapMs, reportsEveryRead, expected) => {
  const { reportAfter } = setup({ reportsEveryRead });
  reportAfter(1_000, 'n2', 50_000);
  reportAfter(gapMs, 'n2', 10);
  expect(reportAfter(1_000, 'n2', 50_000).length > 0).toBe(expected);
});

test('late frames from two peers after the same silence start no backoff', () => {
  const { reportAfter } = setup();
  reportAfter(900, 'n2', 50_000);
  expect(reportAfter(1, 'n3', 50_000)).toEqual([]);
});

test.each([
  [50_000, false],
  [20_000, true],
])('late frames with prompt ones of %i bytes between them start a backoff: %s', (bytes, expected) => {
  const { reportAfter } = setup();
  reportAfter(1_000, 'n2', 50_000);
  for (let i = 0; i < 3; i++) reportAfter(150, 'n2', bytes);
  expect(reportAfter(1_000, 'n2', 50_000).length > 0).toBe(expected);
});

test('a frame that was not expected does not count as the first late one', () => {
  const { reportAfter } = setup();
  reportAfter(1_000, 'n4', 50_000);
  reportAfter(0, 'n2', 10);
  expect(reportAfter(1_000, 'n2', 50_000)).toEqual([]);
});

test('frames that waited for a pause of this process start no backoff', () => {
  expect(setup({ wasPaused: () => true }).twice(1_000, 'n2', 50_000)).toEqual([]);
});

test.each([
  [49, [false, false, false]],
  [50, [true, true, false]],
])('a timer that is %i ms late reveals a pause before it fires, just after, and later: %j', (lateMs, expected) => {
  let [now, fire] = [0, () => {}];
  const clock = { now: () => now, wakeAfter: (_: number, task: () => void) => (fire = task) };
  const wake = new Wake(clock as never, () => {});
  wake.arm(400, now);
  now = 400 + lateMs;
  const before = wake.wasPaused();
  fire();
  const after = wake.wasPaused();
  now += 50;
  expect([before, after, wake.wasPaused()]).toEqual(expected);
});

test.each([
  ['of a similar size ends', 400, 'n2', 37_500, 0],
  ['that is smaller does not end', 400, 'n2', 37_499, 1],
  ['from another peer does not end', 400, 'n3', 50_000, 1],
  ['just after a late one does not end', 399, 'n2', 50_000, 1],
])('a prompt frame %s the backoff', (_, ms, peer, bytes, remaining) => {
  const { twice, reportAfter, hintsWithin, clock, losses } = setup();
  twice(1_000, 'n2', 50_000);
  reportAfter(ms, peer, 10);
  reportAfter(0, peer, bytes);
  hintsWithin(100);
  expect([clock.pending.wakers, losses.size]).toEqual([remaining, remaining]);
});

test.each([
  [500_000, 'n2 4000'],
  [1_000_000, 'n2 4000'],
  [2_000_000, 'n2 8000'],
])('one stalled frame of %i bytes at most doubles the backoff for its size', (bytes, expected) => {
  const { twice, reportAfter, hintsWithin } = setup();
  twice(1_000, 'n2', 1_000_000);
  reportAfter(9_099, 'n2', bytes);
  expect(hintsWithin(1)[0]).toBe(expected);
});

test('two longer delays raise the backoff, and a shorter one does not lower it', () => {
  const { reportAfter, hintsWithin } = setup();
  for (const ms of [200, 10_000, 10_000, 900]) reportAfter(ms, 'n2', 1_000_000);
  expect(hintsWithin(100)).toEqual(['n2 19900', 'n3 19900']);
});

test.each([
  ['is on time', 199, 'n2', 1_000_000],
  ['is small', 200, 'n2', 16_383],
  ['is later than its size explains', 1_001, 'n2', 50_000],
  ['was not expected', 1_000, 'n4', 1_000_000],
  ['is not from a peer', 1_000, 'x', 1_000_000],
])('a frame that %s starts no backoff', (_, ms, peer, bytes) => {
  expect(setup().twice(ms, peer, bytes)).toEqual([]);
});

test('a peer that the transport has lost gets no more hints', () => {
  const { twice, hintsWithin, losses } = setup();
  twice(300, 'n2', 16_384);
  for (const listener of losses) listener('n2');
  expect(hintsWithin(100)).toEqual(['n3 599']);
});

test('stop ends the timer and the subscriptions', () => {
  const { twice, monitor, clock, activity, losses } = setup();
  twice(1_000, 'n2', 50_000);
  monitor.stop();
  expect([clock.pending.wakers, activity.size, losses.size]).toEqual([0, 0, 0]);
});
