/**
 * The leader's side of upgrades and rollbacks: which version entry to append next (see `version.ts`), and when.
 *
 * Each step waits until every member has the previous one on disk, including learners, both halves of a joint
 * configuration, and removed members that have not been notified. All of them must have responded recently, because a
 * node that is down could return with an older release.
 */
import { encodeVersion } from '../codec/version.ts';
import { appendOwn } from '../election/leader.ts';
import type { AppendEntriesResult } from '../message.ts';
import type { Progress } from '../replication/progress.ts';
import { replicate } from '../replication/replication.ts';
import type { Outputs, RaftState } from '../state.ts';
import type { Version } from './version.ts';

/** Appends the next version entry if one is due. Called every round. */
export function settleVersion(s: RaftState, now: number, out: Outputs): void {
  let announced = s.announcedVersion;
  for (const { speaks } of s.progress.values()) if (speaks < announced) announced = speaks;
  const next = nextVersion(s.version, announced);
  if (next === null || s.transfer !== null || s.isDiskFull || !isVersionReplicated(s, now)) return;
  if (next.spoken === next.readable && !agreesWithAll(s)) return;
  appendOwn(s, 'version', encodeVersion(next), now, out);
  replicate(s, now, out);
}

/** Returns the next step toward the wanted version, or null if that version is in effect. */
export function nextVersion({ spoken, readable }: Version, wanted: number): Version | null {
  if (spoken > wanted) return { spoken: wanted, readable };
  if (readable < wanted) return { spoken, readable: wanted };
  if (spoken < wanted) return { spoken: wanted, readable };
  return readable > wanted ? { spoken, readable: wanted } : null;
}

/** Returns whether the current version entry is committed and durable on every peer. */
function isVersionReplicated(s: RaftState, now: number): boolean {
  const { index } = s.version;
  if (s.commitIndex < index || s.durable.lastIndex < index) return false;
  const { max } = s.settings.electionTimeoutMs;
  for (const { speaks, doubt, matchIndex, heardAt } of s.progress.values()) {
    if (speaks === 0 || doubt !== null || matchIndex < index || now - heardAt >= max) return false;
  }
  return true;
}

/**
 * Returns whether every peer's log is a prefix of this log, which holds once it has an entry of this term. Until then,
 * a peer's divergent suffix may contain another leader's version entry, which could keep an older release from starting
 * or make the peer write a newer format.
 */
function agreesWithAll({ log, term, progress }: RaftState): boolean {
  for (const { matchIndex } of progress.values()) {
    if (matchIndex < log.baseIndex || log.termAt(matchIndex) !== term) return false;
  }
  return true;
}

/**
 * Records the format version that a peer announces. A response to an earlier round is ignored, because the peer may
 * have restarted with another release since. Within one round, the lowest version wins. Round 0 means that the peer has
 * received nothing from this leader.
 */
export function recordVersion(progress: Progress, { round, speaks }: AppendEntriesResult): void {
  if (round < progress.ackedRound || round === 0) return;
  if (round > progress.ackedRound || progress.speaks === 0 || speaks < progress.speaks) progress.speaks = speaks;
}
