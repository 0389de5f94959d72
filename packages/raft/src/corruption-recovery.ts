/**
 * A node whose disk has lost records that were durable. It may have voted, and acknowledged entries, and not know it.
 * So until it is whole again it makes no promise, and no other node counts its answers.
 *
 *     damaged ──a leader is heard──► repairing ──the leader's entry, appended after it was asked,
 *                                                is committed by others and durable here──► repaired
 *
 * Why that is enough is in `docs/decisions/0030-raft-corruption-recovery.md`. In short: no leader of a later term can lack
 * that entry, since others than this node committed it; a candidate that this node voted for before the damage does
 * lack it. So the forgotten votes elect nobody any more, and the forgotten entries are in front of that one.
 */
import type { NodeId } from '@dsys/transport';
import type { DoubtResult } from './message.js';
import { isToThisBoot } from './send.js';
import type { Outputs, RaftState } from './state.js';

/** The state of a node in doubt. */
export interface Doubt {
  /** The last entry that was left of the log. Lost entries were behind it. */
  readonly keptIndex: number;
  /**
   * With this entry in its log, durable and committed, the node is whole. The leader of that term has named it, and it
   * is good in no other term.
   */
  readonly point: { readonly index: number; readonly term: number; readonly leader: NodeId } | null;
}

/**
 * The leader of this term names the entry. An answer to the question of another boot means nothing: damage may have
 * come between.
 */
export function onDoubtResult(s: RaftState, from: NodeId, message: DoubtResult, out: Outputs): void {
  if (s.doubt === null || !isToThisBoot(s, message) || from !== s.leader) return;
  const { term, index } = message;
  const { point } = s.doubt;
  if (point !== null && point.term === term && point.index === index) return;
  s.doubt = { ...s.doubt, point: { index, term, leader: from } };
  out.push({ type: 'event', event: { type: 'damage', what: 'repairing', index } });
}

/** At the end of a step: is that entry here, durable and committed? */
export function maybeEndDoubt(s: RaftState, out: Outputs): boolean {
  const point = s.doubt?.point ?? null;
  if (point === null || s.commitIndex < point.index || s.durable.lastIndex < point.index) return false;
  // A later leader names an entry of its own, and counts no answer of this node until that entry is here.
  if (point.term !== s.term || s.durable.term !== s.term || !hasPoint(s, point)) return false;
  s.doubt = null;
  // The node may have voted in this term and forgotten it. The term has a leader, so its vote is for that one.
  if (s.votedFor === null) s.votedFor = point.leader;
  out.push({ type: 'event', event: { type: 'damage', what: 'repaired', index: point.index } });
  return true;
}

/**
 * A snapshot that ends in the same term ends in the same leader's log. For a snapshot that ends in another term nobody
 * can tell: the leader of that term names an entry of its own.
 */
function hasPoint(
  { log, durable, snapshot }: RaftState,
  point: { readonly index: number; readonly term: number },
): boolean {
  if (log.matches(point.index, point.term)) return true;
  const isCovered = snapshot !== null && durable.snapshotIndex === snapshot.index && snapshot.index >= point.index;
  return isCovered && snapshot.term === point.term;
}
