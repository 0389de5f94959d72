/**
 * Tracks the largest entry that each member's storage and transport accept. The leader rejects larger commands, because
 * an entry that a majority cannot store would block the cluster permanently.
 *
 * Format version 1 has no field for the limit, so a follower reports it as a rejection of an index that was never sent.
 * A leader of the first release ignores such a response.
 *
 *     appendEntriesResult   matched 0 │ rejectedIndex 2⁵² + bytes │ conflictTerm: cluster UID │ conflictIndex 1, or both 0
 *
 * The response also carries the cluster UID, which the leader may not know yet.
 *
 * `docs/decisions/0052-raft-capacity.md` has the reasons.
 */
import type { AppendEntriesResult } from '../message.ts';
import { send } from '../send.ts';
import type { Outputs, RaftState } from '../state.ts';
import type { Progress } from './progress.ts';

/** An index that no log reaches. */
const NEVER_SENT = 2 ** 52;
/**
 * A follower reports its limit to each new leader, and repeats it after this many heartbeats in case the message was
 * lost.
 */
const HEARTBEATS = 10;

/**
 * On a follower, reports the limit to the leader if a report is due. The current term must be durable. A node that is
 * recovering from corruption does not report.
 */
export function reportSizeLimit(s: RaftState, now: number, out: Outputs): void {
  const { entryBytes, heartbeatMs } = s.settings;
  if (entryBytes === null || now < s.sizeLimitReportAt || s.recovery !== null || s.leader === null) return;
  s.sizeLimitReportAt = now + HEARTBEATS * heartbeatMs;
  const result = { matched: false, rejectedIndex: NEVER_SENT + entryBytes, ...uidFields(s) } as const;
  // With boot 0 and round 0, the message acknowledges nothing.
  const nothing = { boot: 0, round: 0, speaks: s.announcedVersion } as const;
  const { incarnation } = s.identity;
  send(out, s.leader, { type: 'appendEntriesResult', term: s.term, incarnation, ...nothing, result });
}

const uidFields = ({ settledUid }: RaftState): { readonly conflictTerm: number; readonly conflictIndex: number } => ({
  conflictTerm: settledUid,
  conflictIndex: settledUid === 0 ? 0 : 1,
});

/** On the leader, records a member's limit. Returns false if the message is an ordinary AppendEntries response. */
export function recordSizeLimit(progress: Progress, { result }: AppendEntriesResult): boolean {
  if (result.matched || result.rejectedIndex < NEVER_SENT) return false;
  progress.entryBytes = result.rejectedIndex - NEVER_SENT;
  progress.clusterNumber = result.conflictTerm;
  return true;
}

/** Returns the smallest of `bytes` and the limits that the members have reported. */
export function withinSizeLimits({ progress }: RaftState, bytes: number): number {
  let maxBytes = bytes;
  for (const { entryBytes } of progress.values()) if (entryBytes < maxBytes) maxBytes = entryBytes;
  return maxBytes;
}
