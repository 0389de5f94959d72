/**
 * The leader's knowledge of a peer, and every way in which it changes. `matchIndex` decides what is committed, so it is
 * written here alone: to other files these fields are read-only.
 *
 *     probe      one append at a time, until one fits     ──raiseMatch, becomeReplicate──►  replicate
 *     replicate  one after the other without waiting      ──a gap: becomeProbe──►           probe
 *     snapshot   what it needs next is gone from the log  ──it has that: becomeProbe──►     probe
 */
import type { Leaving, Sending } from './state.js';

/** How a leader feeds a peer. */
export interface Progress {
  /** Only answers of this disk count. */
  readonly incarnation: number;
  /** See the top of `progress.ts`. */
  readonly mode: 'probe' | 'replicate' | 'snapshot';
  /** The highest index known to be durable there and equal here. Falls only where its disk was damaged. */
  readonly matchIndex: number;
  /** The next entry to send, on the belief that all before arrived. Above `matchIndex`. */
  readonly nextIndex: number;
  /** In `probe`: the last index of the message that is out, 0 for none. */
  readonly probeEnd: number;
  /** The highest round it has answered. */
  readonly ackedRound: number;
  /** When it last answered, ms. */
  readonly heardAt: number;
  /**
   * The peer is in doubt since this boot, and whole once it has the entry at `index`. Until then it counts for nothing.
   */
  readonly doubt: { readonly boot: number; readonly index: number } | null;
  /** The peer is whole since this boot: messages of doubt from it, or from an earlier one, come late. */
  readonly soundBoot: number;
  /** The peer is a member no more. */
  readonly leaving: Leaving | null;
  /** In `snapshot`: the transfer to the peer. `@dsys/core/snapshots` writes it. */
  sending: Sending | null;
  /** The last index that it may be sent for now, where it lags (`catch-up-throttle.ts`). */
  paceEnd: number;
  /** The highest version that it would speak, 0 while it has not said (`upgrading.ts`). */
  speaks: number;
  /** The number of its cluster, 0 where it knows none; null while it has not said, as members of the first release (`entry-size-limit.ts`). */
  clusterNumber: number | null;
  /** The largest entry that it can take, as far as it has said (`entry-size-limit.ts`). */
  entryBytes: number;
}

type Changing = { -readonly [Field in keyof Progress]: Progress[Field] };

/** The progress of a peer that has said nothing yet. The leader probes the peer's log from `nextIndex` on. */
export const unknownProgress = (incarnation: number, nextIndex: number, now: number): Progress => ({
  incarnation,
  mode: 'probe',
  matchIndex: 0,
  nextIndex,
  probeEnd: 0,
  paceEnd: Number.POSITIVE_INFINITY,
  ackedRound: 0,
  speaks: 0,
  clusterNumber: null,
  entryBytes: Number.POSITIVE_INFINITY,
  heardAt: now,
  sending: null,
  leaving: null,
  doubt: null,
  soundBoot: 0,
});

/** The peer has everything up to `index` on its disk. Answers may come late and out of order: neither index goes back for one (R16). */
export function raiseMatch(progress: Changing, index: number): void {
  if (index > progress.matchIndex) progress.matchIndex = index;
  if (progress.nextIndex <= progress.matchIndex) progress.nextIndex = progress.matchIndex + 1;
}

/** Appends go out one at a time, from `nextIndex` on. */
export function becomeProbe(progress: Changing, nextIndex: number): void {
  progress.mode = 'probe';
  progress.probeEnd = 0;
  progress.nextIndex = nextIndex;
  progress.sending = null;
}

/**
 * The probe fitted. Appends that were sent along with it are there too, on their way to that disk. If they are not, the next heartbeat
 * will tell.
 */
export function becomeReplicate(progress: Changing): void {
  progress.mode = 'replicate';
  progress.nextIndex = Math.max(progress.nextIndex, progress.probeEnd + 1);
  progress.probeEnd = 0;
}

/** No appends any more: the peer is sent a snapshot. */
export function becomeSnapshot(progress: Changing): void {
  progress.mode = 'snapshot';
  progress.probeEnd = 0;
}

/**
 * The peer says that it has a snapshot up to `index`. A peer in doubt may have said so before it was damaged: then it
 * is only a belief (R42).
 */
export function endSnapshot(progress: Changing, index: number): void {
  if (progress.doubt === null) raiseMatch(progress, index);
  becomeProbe(progress, Math.max(progress.matchIndex, index) + 1);
}

/** Entries up to `end` are out. */
export function noteSent(progress: Changing, end: number): void {
  if (progress.mode === 'probe') progress.probeEnd = end;
  else progress.nextIndex = end + 1;
}

/** The peer has answered, in this round. Returns whether it is the highest that the peer has answered. */
export function noteHeard(progress: Changing, round: number, now: number): boolean {
  progress.heardAt = now;
  if (round <= progress.ackedRound) return false;
  progress.ackedRound = round;
  return true;
}

/** The peer's disk was damaged: nothing that it said before holds. The only way in which `matchIndex` falls. */
export function becomeDoubtful(progress: Changing, doubt: NonNullable<Progress['doubt']>, nextIndex: number): void {
  progress.doubt = doubt;
  progress.matchIndex = 0;
  progress.ackedRound = 0;
  becomeProbe(progress, nextIndex);
}

/** The peer is whole again, since this boot. */
export function becomeSound(progress: Changing, boot: number): void {
  progress.soundBoot = boot;
  progress.doubt = null;
}

/** The peer is a member (null), or is one no more. */
export function setLeaving(progress: Changing, leaving: Leaving | null): void {
  progress.leaving = leaving;
}
