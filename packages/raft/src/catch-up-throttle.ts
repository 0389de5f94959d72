/**
 * How fast a leader feeds a follower that was away. At full speed the other followers would wait, since the same leader
 * reads, encodes and sends the missing entries.
 *
 *     committed   ├── a heartbeat's time ──┤├── and the next ──┤
 *     sent to it  ├── a quarter more, or a part of a window ───┤        so it comes nearer in any case
 *
 * Where nothing was committed for so long, no other follower can be slowed, or the others wait for this very one. Then
 * it gets as much as its window takes.
 */
import type { Progress } from './progress.js';
import type { RaftState } from './state.js';

/**
 * Entries sent, relative to those committed. Below 1 the follower would never catch up; more than 1 slows the others.
 */
const BEYOND_COMMITTED = 1.25;
/** A learner that is to vote gets so many times as much, since a change of members waits for it. */
const AWAITED = 2;
/**
 * The least share of a window in each heartbeat's time, however little is committed. By default that is 4.4 MB a second.
 * Where all nodes share two busy processor cores, the others keep 0.97 of their rate (the median of 12 rounds); with twice
 * as much they kept 0.74, and the follower was back in half the time.
 */
const LEAST_SHARE = 0.0625;

/**
 * A stretch of a heartbeat's time: when it began, the commit index then, and the bytes that a lagging follower may be
 * sent in it.
 */
export interface Pace {
  readonly since: number;
  readonly commitIndex: number;
  readonly bytes: number;
}

/** The pace of a leader that begins, and knows no rate of commits yet. */
export const unpaced = (commitIndex: number, now: number): Pace => ({
  since: now,
  commitIndex,
  bytes: Number.POSITIVE_INFINITY,
});

/** Whether the log is so short that no follower would be held back. */
export const isPaceMoot = ({ log, settings }: RaftState): boolean =>
  log.bytesBetween(log.baseIndex, log.lastIndex) <= LEAST_SHARE * settings.windowBytes;

/** Leader, with each round: begins a new stretch where the last is over. */
export function maybeSetPace(s: RaftState, now: number): void {
  const { log, commitIndex, settings } = s;
  if (now - s.pace.since < settings.heartbeatMs) return;
  const committed = log.bytesBetween(s.pace.commitIndex, commitIndex);
  const bytes =
    committed === 0
      ? Number.POSITIVE_INFINITY
      : Math.max(BEYOND_COMMITTED * committed, LEAST_SHARE * settings.windowBytes);
  s.leading!.pace = { since: now, commitIndex, bytes };
  for (const progress of s.progress.values()) keepPace(s, progress);
}

/**
 * Sets how far a follower may be sent entries in this stretch. A follower that lacks no more than one stretch takes is
 * not held back.
 */
export function keepPace(s: RaftState, progress: Progress): void {
  const { log, pace, commitIndex } = s;
  const { nextIndex } = progress;
  const bytes = isAwaited(s, progress) ? AWAITED * pace.bytes : pace.bytes;
  const lacks = log.bytesBetween(nextIndex - 1, commitIndex);
  progress.paceEnd =
    lacks <= bytes ? Number.POSITIVE_INFINITY : log.batchEnd(nextIndex, bytes, Number.MAX_SAFE_INTEGER);
}

/**
 * Whether a change of members waits for this learner. The change gives a learner up after some rounds, so each round
 * must be much shorter than the last.
 */
const isAwaited = ({ change, progress }: RaftState, one: Progress): boolean =>
  change?.catchUps.some(({ id }) => progress.get(id) === one) === true;
