/**
 * The leader's half of an upgrade, and of the way back: which version comes next (see `version.ts`), and when. A step
 * is an entry, and waits until every member has the one before on its disk: learners, both halves of a joint
 * configuration, and removed members that were not told yet. All of them must have been heard a moment ago: a node that
 * is down may come back as older software.
 */
import { encodeVersion } from './codec/version.js';
import { appendOwn } from './leader.js';
import type { AppendEntriesResult } from './message.js';
import type { Progress } from './progress.js';
import { replicate } from './replication.js';
import type { Outputs, RaftState } from './state.js';
import type { Version } from './version.js';

/** With each round: takes the next step, if there is one and it is time. */
export function settleVersion(s: RaftState, now: number, out: Outputs): void {
  let announced = s.speaks;
  for (const { speaks } of s.progress.values()) if (speaks < announced) announced = speaks;
  const next = nextVersion(s.version, announced);
  if (next === null || s.transfer !== null || s.isFull || !haveAllTaken(s, now)) return;
  if (next.spoken === next.readable && !agreesWithAll(s)) return;
  appendOwn(s, 'version', encodeVersion(next), now, out);
  replicate(s, now, out);
}

/** The next step towards the wanted version; null where that is in force. */
export function nextVersion({ spoken, readable }: Version, wanted: number): Version | null {
  if (spoken > wanted) return { spoken: wanted, readable };
  if (readable < wanted) return { spoken, readable: wanted };
  if (spoken < wanted) return { spoken: wanted, readable };
  return readable > wanted ? { spoken, readable: wanted } : null;
}

/** Whether the version in force is committed, and on the disk of every node that is sent anything. */
function haveAllTaken(s: RaftState, now: number): boolean {
  const { index } = s.version;
  if (s.commitIndex < index || s.durable.lastIndex < index) return false;
  const { max } = s.settings.electionTimeoutMs;
  for (const { speaks, doubt, matchIndex, heardAt } of s.progress.values())
    if (speaks === 0 || doubt !== null || matchIndex < index || now - heardAt >= max) return false;
  return true;
}

/**
 * Whether every log is a part of this one, as it is once it has an entry of this term. Until then another leader's version may
 * stand behind the entries that both have, on a disk on which older software would start, or which makes a node speak more.
 */
function agreesWithAll({ log, term, progress }: RaftState): boolean {
  for (const { matchIndex } of progress.values())
    if (matchIndex < log.baseIndex || log.termAt(matchIndex) !== term) return false;
  return true;
}

/**
 * A peer has announced the highest version that it speaks. An answer to an earlier round may be from before the peer
 * was started as other software. Among its answers to one round the lowest version holds. With round 0 the peer has
 * heard nothing of this leader.
 */
export function hearVersion(progress: Progress, { round, speaks }: AppendEntriesResult): void {
  if (round < progress.ackedRound || round === 0) return;
  if (round > progress.ackedRound || progress.speaks === 0 || speaks < progress.speaks) progress.speaks = speaks;
}
