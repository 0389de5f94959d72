import { expect, test } from 'vitest';
import { type DiskBackoffState, expireDiskBackoff, recordFlush } from '../../src/algorithms/timeout-backoff.ts';

/** A follower that had a slow flush, and then contact with its leader at time 0. */
function backedOff(): DiskBackoffState {
  const settings = { electionTimeoutMs: { min: 300, max: 600 }, hungDiskMs: 300, maxDiskBackoffMs: 5_000 };
  const s = { settings, diskBackoffMs: 0, inFlight: [], leading: null };
  recordFlush(s, 300);
  expireDiskBackoff(s, 0);
  return s;
}

function hasBackoffAt(s: DiskBackoffState, now: number): boolean {
  expireDiskBackoff(s, now);
  return s.diskBackoffMs > 0;
}

test('a backoff expires after 15 s, also if there was a fast flush', () => {
  const s = backedOff();
  recordFlush(s, 74);
  expect([14_999, 15_000].map((now) => hasBackoffAt(s, now))).toEqual([true, false]);
});

test('another slow flush renews the backoff', () => {
  const s = backedOff();
  recordFlush(s, 75);
  expect([10_000, 24_999, 25_000].map((now) => hasBackoffAt(s, now))).toEqual([true, true, false]);
});

test('a backoff does not expire during a flush', () => {
  expect(hasBackoffAt({ ...backedOff(), inFlight: [{}] }, 15_000)).toBe(true);
});

test.each([
  [300, 400],
  [5_000, 0],
])(
  'with hungDiskMs %i, a flush of a fifth of the election timeout gives a backoff of %i ms',
  (hungDiskMs, backoffMs) => {
    const electionTimeoutMs = { min: 2_000, max: 4_000 };
    const settings = { electionTimeoutMs, hungDiskMs, maxDiskBackoffMs: 5_000 };
    const s = { settings, diskBackoffMs: 0, diskBackoffUntil: 1, inFlight: [], leading: null };
    recordFlush(s, 400);
    expect(s).toMatchObject({ diskBackoffMs: backoffMs, diskBackoffUntil: null });
  },
);
