/**
 * The errors for a leader's message that proves that safety is already lost (Raft Figure 3). The node stops, because
 * following that leader would overwrite committed entries, and ignoring it would leave two histories in service.
 *
 * The stop outlasts restarts, so each check must be a proof. Only messages of the node's current term are checked, and
 * the node knows only of commits from that term or earlier ones. By Leader Completeness, the sender has all those entries.
 * A wiped or restored node merely knows of fewer commits. A low `prevLogIndex` or commit index proves nothing, because
 * both can lag in a correct cluster.
 *
 * `docs/decisions/0165-old-copies.md` has the reasons, and the cases that remain undetected.
 */
import { contradictedHistory, type SafetyViolation } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { uidInRound } from './membership/cluster-uid.ts';
import type { LogEntry } from './replication/entry.ts';
import type { RaftState } from './state.ts';

/** Returns the error for a violation of Election Safety. */
export const secondLeader = (s: RaftState, from: NodeId): SafetyViolation =>
  contradictedHistory('raft', s.id, `${from} and ${s.id} both lead term ${s.term}`);

/** Returns the error for a violation of Leader Completeness. */
export const leaderLacksEntry = (s: RaftState, index: number): SafetyViolation =>
  contradictedHistory('raft', s.id, `The leader ${s.leader} lacks entry ${index}, which ${s.id} has committed`);

/**
 * Throws if an entry of the current leader has a later term than this node's last committed entry, but no later index.
 * Unlike the consistency check, this works for entries that this node has compacted.
 *
 * It cannot stop a healthy node. The leader has this node's last committed entry, and terms never decrease along a log,
 * so none of the leader's entries up to that index has a later term. A leader never changes its entries, so this holds
 * however long the message was delayed.
 */
export function checkLeaderEntry(s: RaftState, index: number, term: number): void {
  const isContradicted = index <= s.commitIndex && term > s.log.termAt(s.commitIndex);
  if (isContradicted && !mayBeForeignLeader(s)) throw leaderLacksEntry(s, index);
}

/**
 * Throws if the current leader sends another command than the one that this node has committed at that index. Comparing
 * terms misses this if members that forgot an election have used its term again.
 *
 * It cannot stop a healthy node, because the leader has every committed entry, and replication copies a command unchanged.
 */
export function checkLeaderCommand(s: RaftState, { index, kind, bytes }: LogEntry): void {
  if (index > s.commitIndex || index <= s.log.baseIndex || kind !== 'command') return;

  const own = s.log.at(index).bytes;
  const isContradicted = own.length !== bytes.length || own.some((byte, i) => byte !== bytes[i]);
  if (isContradicted && !mayBeForeignLeader(s)) throw leaderLacksEntry(s, index);
}

/** A leader that sends no UID may belong to another cluster, and then proves nothing about this one. */
const mayBeForeignLeader = (s: RaftState): boolean => s.settledUid !== 0 && uidInRound(s.receivedRound) === 0;
