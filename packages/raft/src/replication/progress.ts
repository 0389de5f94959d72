/**
 * The leader's replication state per peer, and all its transitions. `matchIndex` determines what is committed, so only
 * this file writes it.
 *
 *     probe      one message at a time, until the logs match   ──match: becomeReplicate──►      replicate
 *     replicate  pipelined messages                            ──gap: becomeProbe──►            probe
 *     snapshot   the next entry has been compacted             ──installed: becomeProbe──►      probe
 */
import type { Leaving } from '../membership/state.ts';
import type { Sending } from '../snapshots/state.ts';

/** @internal The leader's replication state for one peer. */
export interface Progress {
  /** The peer's incarnation. Responses from any other incarnation are ignored. */
  readonly incarnation: number;
  /**
   * `probe` sends one message at a time until the logs match, `replicate` pipelines messages, and `snapshot` sends a
   * snapshot.
   */
  readonly mode: 'probe' | 'replicate' | 'snapshot';
  /** The highest index known to be replicated and durable on the peer. It decreases only after corruption. */
  readonly matchIndex: number;
  /** The next index to send, assuming that all earlier messages arrived. Always above `matchIndex`. */
  readonly nextIndex: number;
  /** In `probe` mode, the last index of the message in flight, or 0. */
  readonly probeEnd: number;
  /** The highest round that the peer has acknowledged. */
  readonly ackedRound: number;
  /** The time of the peer's last response, in ms. */
  readonly heardAt: number;
  /** The time of the last slow-link hint that counted as contact with the peer, in ms. */
  slowLinkAt?: number;
  /**
   * Set while the peer is recovering from corruption: its boot count and its repair point. It counts toward no quorum
   * until it is repaired.
   */
  readonly doubt: { readonly boot: number; readonly index: number } | null;
  /** The boot in which the peer was repaired. `inDoubt` messages up to this boot are stale. */
  readonly soundBoot: number;
  /** Set if the peer has been removed from the cluster. */
  readonly leaving: Leaving | null;
  /** In `snapshot` mode, the state of the snapshot transfer. */
  sending: Sending | null;
  /** The last index that the catch-up throttle allows sending. */
  paceEnd: number;
  /** The highest format version that the peer has announced, or 0 if unknown. */
  speaks: number;
  /** The cluster UID that the peer has reported, 0 if it knows none, or `null` if it has not reported. */
  clusterNumber: number | null;
  /** The largest entry that the peer accepts, in bytes, if it has reported a limit. */
  entryBytes: number;
}

type MutableProgress = { -readonly [Field in keyof Progress]: Progress[Field] };

/** Returns the progress of a peer that has not responded yet. Probing starts at `nextIndex`. */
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

/**
 * Records that the peer has all entries up to `index` on disk. Responses can be late or reordered, so neither index
 * ever decreases here.
 */
export function raiseMatch(progress: MutableProgress, index: number): void {
  if (index > progress.matchIndex) progress.matchIndex = index;
  if (progress.nextIndex <= progress.matchIndex) progress.nextIndex = progress.matchIndex + 1;
}

/** Switches to sending one message at a time, starting at `nextIndex`. */
export function becomeProbe(progress: MutableProgress, nextIndex: number): void {
  progress.mode = 'probe';
  progress.probeEnd = 0;
  progress.nextIndex = nextIndex;
  progress.sending = null;
}

/**
 * Switches to pipelining after a successful probe. It assumes that the entries sent with the probe have arrived; if
 * not, the next heartbeat is rejected.
 */
export function becomeReplicate(progress: MutableProgress): void {
  progress.mode = 'replicate';
  progress.nextIndex = Math.max(progress.nextIndex, progress.probeEnd + 1);
  progress.probeEnd = 0;
}

/** Stops sending entries while the peer receives a snapshot. */
export function becomeSnapshot(progress: MutableProgress): void {
  progress.mode = 'snapshot';
  progress.probeEnd = 0;
}

/**
 * Records that the peer has installed a snapshot up to `index`. A recovering peer may have sent this before the
 * corruption, so its match index is not raised.
 */
export function endSnapshot(progress: MutableProgress, index: number): void {
  if (progress.doubt === null) raiseMatch(progress, index);
  becomeProbe(progress, Math.max(progress.matchIndex, index) + 1);
}

/** Records that the entries up to `end` were sent. */
export function recordSent(progress: MutableProgress, end: number): void {
  if (progress.mode === 'probe') {
    progress.probeEnd = end;
  } else {
    progress.nextIndex = end + 1;
  }
}

/** Records a response. Returns whether `round` is the highest that the peer has acknowledged. */
export function recordResponse(progress: MutableProgress, round: number, now: number): boolean {
  progress.heardAt = now;
  if (round <= progress.ackedRound) return false;
  progress.ackedRound = round;
  return true;
}

/**
 * Discards all acknowledgements of a peer whose log was corrupted. This is the only way in which `matchIndex`
 * decreases.
 */
export function markRecovering(
  progress: MutableProgress,
  recovery: NonNullable<Progress['doubt']>,
  nextIndex: number,
): void {
  progress.doubt = recovery;
  progress.matchIndex = 0;
  progress.ackedRound = 0;
  becomeProbe(progress, nextIndex);
}

/** Records that the peer was repaired in this boot. */
export function markRepaired(progress: MutableProgress, boot: number): void {
  progress.soundBoot = boot;
  progress.doubt = null;
}

/** Marks the peer as removed, or as a member if `leaving` is null. */
export function setLeaving(progress: MutableProgress, leaving: Leaving | null): void {
  progress.leaving = leaving;
}
