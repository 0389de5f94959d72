/**
 * How large an entry each member can take: a record of its disk and a frame of its transport must hold it. The leader refuses
 * larger commands, since one that a majority can't take would stop the cluster for good.
 *
 * A follower says its limit in an answer to an append that was never sent. Version 1 has no field for it, and a leader
 * of the first release ignores answers about entries that it does not have.
 *
 *     appendEntriesResult   matched 0 │ rejectedIndex 2⁵² + bytes │ conflictTerm: number of the cluster │ conflictIndex 1, or 0 and 0
 *
 * With it goes the number of the cluster, which a leader may have yet to learn (`cluster-uid.ts`).
 */
import type { AppendEntriesResult } from './message.js';
import type { Progress } from './progress.js';
import { send } from './send.js';
import type { Outputs, RaftState } from './state.js';

/** No log comes this far. */
const NEVER_SENT = 2 ** 52;
/** A follower says its limit to each new leader, and again after so many heartbeats: the first message may be lost. */
const HEARTBEATS = 10;

/** Follower: tells its leader, if that is due. A node in doubt says nothing that counts. */
export function sayCapacity(s: RaftState, now: number, out: Outputs): void {
  const { entryBytes, heartbeatMs } = s.settings;
  if (entryBytes === null || now < s.capacityAt || s.doubt !== null || s.leader === null || s.durable.term !== s.term)
    return;
  s.capacityAt = now + HEARTBEATS * heartbeatMs;
  const result = { matched: false, rejectedIndex: NEVER_SENT + entryBytes, ...numberSaid(s) } as const;
  // Without a start and a round the message acknowledges nothing.
  const nothing = { boot: 0, round: 0, speaks: s.speaks } as const;
  const { incarnation } = s.identity;
  send(out, s.leader, { type: 'appendEntriesResult', term: s.term, incarnation, ...nothing, result });
}

const numberSaid = ({
  settledNumber,
}: RaftState): { readonly conflictTerm: number; readonly conflictIndex: number } => ({
  conflictTerm: settledNumber,
  conflictIndex: settledNumber === 0 ? 0 : 1,
});

/** Leader: notes a member's limit. Returns whether the message says one; any other answers an append. */
export function hearCapacity(progress: Progress, { result }: AppendEntriesResult): boolean {
  if (result.matched || result.rejectedIndex < NEVER_SENT) return false;
  progress.entryBytes = result.rejectedIndex - NEVER_SENT;
  progress.clusterNumber = result.conflictTerm;
  return true;
}

/** Leader: the largest entry that all members take, as far as they have said so, and at most `bytes`. */
export function withinCapacity({ progress }: RaftState, bytes: number): number {
  let most = bytes;
  for (const { entryBytes } of progress.values()) if (entryBytes < most) most = entryBytes;
  return most;
}
