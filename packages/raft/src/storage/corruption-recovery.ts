/**
 * Recovery of a node that has lost durable records. It may have forgotten votes and acknowledged entries. Until the
 * leader has repaired its log, it does not vote and does not count toward any quorum. The messages and records call
 * this condition `doubt`.
 *
 *     damaged ──a leader responds──► repairing ──an entry that the leader appended after the request
 *                                                is committed by others and durable here──► repaired
 *
 * This is safe because every later leader has that entry, since other nodes committed it, while a candidate that this
 * node voted for before the corruption does not. So the forgotten votes can no longer elect a leader, and all forgotten
 * entries precede that entry. `docs/decisions/0030-raft-corruption-recovery.md` has the full argument.
 */
import type { NodeId } from '@dsys/transport';
import type { DoubtResult } from '../message.ts';
import { isForThisBoot } from '../send.ts';
import type { Outputs, RaftState } from '../state.ts';

/** @internal The state of a node that is recovering from log corruption. */
export interface CorruptionRecovery {
  /** The last entry that survived the corruption. */
  readonly keptIndex: number;
  /**
   * The repair point: the node is repaired once this entry is durable and committed. The leader chooses it, and it is
   * valid only in that leader's term.
   */
  readonly point: { readonly index: number; readonly term: number; readonly leader: NodeId } | null;
}

/**
 * Records the repair point from the current leader. A response to another boot is ignored, because the log may have
 * been corrupted again since.
 */
export function onRepairPoint(s: RaftState, from: NodeId, message: DoubtResult, out: Outputs): void {
  if (s.recovery === null || !isForThisBoot(s, message) || from !== s.leader) return;
  const { term, index } = message;
  const { point } = s.recovery;
  if (point !== null && point.term === term && point.index === index) return;
  s.recovery = { ...s.recovery, point: { index, term, leader: from } };
  out.push({ type: 'event', event: { type: 'damage', what: 'repairing', index } });
}

/** Ends the recovery if the repair point is durable and committed. Called at the end of each step. */
export function maybeFinishRepair(s: RaftState, out: Outputs): boolean {
  const point = s.recovery?.point ?? null;
  if (point === null || s.commitIndex < point.index || s.durable.lastIndex < point.index) return false;
  // A later leader chooses a new repair point, and does not count this node until it has that entry.
  if (point.term !== s.term || s.durable.term !== s.term || !hasPoint(s, point)) return false;
  s.recovery = null;
  // The node may have forgotten a vote in this term. The term has a leader, so record the vote for that leader.
  if (s.votedFor === null) s.votedFor = point.leader;
  out.push({ type: 'event', event: { type: 'damage', what: 'repaired', index: point.index } });
  return true;
}

/**
 * Returns whether the log or the snapshot contains the repair point. A snapshot that ends in the same term comes from
 * the same leader's log. A snapshot from another term proves nothing, and that term's leader chooses a new repair
 * point.
 */
function hasPoint(
  { log, durable, snapshot }: RaftState,
  point: { readonly index: number; readonly term: number },
): boolean {
  if (log.matches(point.index, point.term)) return true;
  const isCovered = snapshot !== null && durable.snapshotIndex === snapshot.index && snapshot.index >= point.index;
  return isCovered && snapshot.term === point.term;
}
