/** The bounds and the ends of failure streaks and holds, on a clock without a store. */
import { ManualClock } from '@dsys/core/driver';
import { describe, expect, test } from 'vitest';
import { Alarm } from '../../src/distribute/alarm.ts';
import { Failures, failingClaimMs } from '../../src/distribute/failures.ts';
import { Holds } from '../../src/distribute/holds.ts';

const TTL_MS = 10_000;

function setUp() {
  const clock = new ManualClock();
  const state = { claimedMs: undefined, registration: { key: 'b', createRevision: 5 } };
  const view = { claimedByOtherSinceMs: () => state.claimedMs, get: () => state.registration, wasClosed: () => false };
  let wakes = 0;
  const alarm = new Alarm(clock, () => wakes++);
  const failures = new Failures(clock, TTL_MS);
  failures.hasPeers = true;

  /** Returns the time for which a condition holds. Like an idle group, it checks again only when the alarm fires. */
  function secondsWhile(holds: () => boolean) {
    const startMs = clock.now();
    for (alarm.reset(); holds(); alarm.reset()) {
      expect(clock.pending.wakers).toBe(1);
      for (const before = wakes; wakes === before;) clock.advance(1_000);
    }
    return (clock.now() - startMs) / 1000;
  }

  /** Fails an attempt of an item after some time. */
  function failAfter(attemptMs: number, item = 'x') {
    const startMs = clock.now();
    clock.advance(attemptMs);
    return failures.onFailed(item, startMs);
  }

  /** Fails attempts on their schedule, and returns the restart delays. */
  function delaysUntilRelease(attemptMs = 0) {
    const delays: number[] = [];
    for (let delay = failAfter(attemptMs); delay !== 'release'; delay = failAfter(attemptMs)) {
      delays.push(delay);
      clock.advance(delay);
    }
    return delays;
  }

  /** Shows that another instance has had the claims of the items x and y for some time. */
  function claimElsewhereFor(ms: number) {
    state.claimedMs = clock.now();
    clock.advance(ms);
    alarm.reset();
    failures.review(view, new Map(['x', 'y'].map((item) => [item, 'a'])), 'a', alarm);
  }

  const holds = new Holds(view, alarm, TTL_MS);
  return { clock, state, view, alarm, failures, holds, secondsWhile, failAfter, delaysUntilRelease, claimElsewhereFor };
}

describe('a failure streak', () => {
  test('avoids its item for at least a TTL, and at most 30 s longer', () => {
    const { clock, alarm, failures, secondsWhile, delaysUntilRelease } = setUp();
    const fail = () => failures.onFailed('x', clock.now());
    expect([delaysUntilRelease(), failures.isAvoided('x', alarm)]).toEqual([[250, 500, 1_000, 2_000, 4_000], true]);
    expect(secondsWhile(() => failures.isAvoided('x', alarm))).toBe(18);
    const avoided = Array.from({ length: 4 }, () => {
      expect(fail()).toBe('release');
      return secondsWhile(() => failures.isAvoided('x', alarm));
    });
    expect(avoided).toEqual([16, 30, 30, 30]);
  });

  test.each([
    ['the item is removed', undefined, undefined, 0],
    ['the item runs on the instance where it is placed', 'b', 0, 19],
    ['the item has not come back for an hour', 'a', 0, 3_600],
    ['the item has not been tried for an hour', 'b', undefined, 3_600],
  ])('ends when %s', (_, owner, claimedMs, seconds) => {
    const { state, view, alarm, failures, secondsWhile } = setUp();
    failures.onFailed('x', 0);
    state.claimedMs = claimedMs;
    const lasted = secondsWhile(() => {
      failures.review(view, new Map(owner ? [['x', owner]] : []), 'a', alarm);
      return failures.has('x');
    });
    expect(lasted).toBe(seconds);
  });

  test('ends when the work is stopped after it has outlasted its failures', () => {
    const { clock, failures } = setUp();
    failures.onFailed('x', 0);
    failures.onStopped('x', 0);
    expect(failures.has('x')).toBe(true);
    clock.advance(1_000);
    failures.onStopped('x', 0);
    expect(failures.has('x')).toBe(false);
  });

  test('starts over after an attempt of 30 s, which does not count as a failure', () => {
    const { failAfter, delaysUntilRelease } = setUp();
    delaysUntilRelease();
    expect([failAfter(30_000), ...delaysUntilRelease(5_000)]).toEqual([250, 500, 1_000]);
  });

  test.each([
    [0, 6],
    [600, 5],
    [2_124, 4],
    [2_125, 3],
    [29_999, 3],
  ])('of attempts that last %i ms releases its item after %i of them, within failingClaimMs', (attemptMs, attempts) => {
    const { clock, delaysUntilRelease } = setUp();
    expect(delaysUntilRelease(attemptMs).length + 1).toBe(attempts);
    expect(clock.now()).toBeLessThanOrEqual(failingClaimMs(attemptMs));
  });

  test('does not take two short faults for a lasting one', () => {
    const { failAfter } = setUp();
    expect([0, 0, 0, 20_000].map((ms) => failAfter(ms))).toEqual([250, 500, 1_000, 2_000]);
  });

  test('releases a released item again at its next failure', () => {
    const { failAfter, delaysUntilRelease } = setUp();
    delaysUntilRelease();
    expect(failAfter(20_000)).toBe('release');
  });

  test.each([
    [[30_000], 0, false],
    [[30_000, 30_000], 60_999, true],
    [[30_000, 30_000], 61_000, false],
    [[30_000, 30_000, 0], 60_999, true],
    [[0, 600_000], 0, true],
    [[0, 600_001], 0, false],
  ])('after failed attempts of %j ms, fails slowly at an age of %i ms: %s', (attempts, ageMs, expected) => {
    const { clock, failures, failAfter } = setUp();
    for (const ms of attempts) failAfter(ms);
    expect(failures.failsSlowly('x', clock.now() - ageMs)).toBe(expected);
  });

  test('blames this instance only for a failure that follows a run elsewhere', () => {
    const { failures, failAfter, claimElsewhereFor } = setUp();
    const fail = () => failAfter(0);
    const runElsewhere = () => claimElsewhereFor(19_000);
    const blamed = [fail, runElsewhere, fail, runElsewhere, fail, fail].map((step) => {
      step();
      return failures.failsOnlyHere('x');
    });
    expect(blamed).toEqual([false, false, true, true, true, false]);
  });

  test.each([
    [40_999, false],
    [41_000, true],
  ])('if another item took 10 s to fail, a claim of %i ms counts as a run elsewhere: %s', (claimMs, expected) => {
    const { failures, failAfter, claimElsewhereFor } = setUp();
    failAfter(10_000, 'y');
    failAfter(0);
    claimElsewhereFor(claimMs);
    failAfter(0);
    expect(failures.failsOnlyHere('x')).toBe(expected);
  });

  test.each(['onStopped', 'onFailed'])('does not blame an instance that has run other work until %s', (end) => {
    const { failures, failAfter, claimElsewhereFor } = setUp();
    failAfter(0);
    claimElsewhereFor(30_000);
    failures[end]('y', 0);
    failAfter(0);
    expect(failures.failsOnlyHere('x')).toBe(false);
  });
});

describe('a hold', () => {
  test('doubles from three TTLs to ten minutes', () => {
    const { state, holds, secondsWhile } = setUp();
    holds.detectCrash([state.registration], 1);
    const held = Array.from({ length: 7 }, () => {
      holds.onFailedHandover('x');
      return secondsWhile(() => holds.keeps('x', state.registration));
    });
    expect(held).toEqual([30, 60, 120, 240, 480, 600, 600]);
  });

  test('does not grow with failures that come before it has run out', () => {
    const { state, holds, secondsWhile } = setUp();
    holds.detectCrash([state.registration], 1);
    for (let i = 0; i < 5; i++) holds.onFailedHandover('x');
    expect(secondsWhile(() => holds.keeps('x', state.registration))).toBe(30);
  });

  test.each([
    ['a handover has succeeded', 0, 101],
    ['it is not used', undefined, 1_200],
  ])('is forgotten when %s, and leaves no timer', (_, claimedMs, seconds) => {
    const { clock, state, holds, secondsWhile } = setUp();
    holds.onFailedHandover('x');
    state.claimedMs = claimedMs;
    const lasted = secondsWhile(() => {
      holds.forgetSettled();
      return holds.has('x');
    });
    expect([lasted, clock.pending.wakers]).toEqual([seconds, 0]);
  });

  test.each([
    { ageMs: 10_000, joinedRevision: 4, crashed: 5 },
    { ageMs: 10_000, joinedRevision: 5, crashed: undefined },
    { ageMs: 5_000, joinedRevision: 4, crashed: undefined },
    { ageMs: 101_000, joinedRevision: 4, crashed: undefined },
  ])('follows only from a registration that ends like an early crash: %o', ({ ageMs, joinedRevision, crashed }) => {
    const { clock, state, alarm, holds } = setUp();
    holds.detectCrash([state.registration], joinedRevision);
    clock.advance(ageMs);
    alarm.reset();
    state.registration = undefined;
    expect([holds.detectCrash([], joinedRevision), holds.detectCrash([], joinedRevision)]).toEqual([
      crashed,
      undefined,
    ]);
  });
});
