/**
 * Deletion. A deleted key leaves a tombstone on every acceptor. Removing it too early would let a quorum report an
 * older value from another acceptor, which would resurrect the key (CASPaxos §3.1).
 *
 *     1. A quorum accepts the tombstone in ballot t, and the client gets its result.
 *     2. The proposer waits until every acceptor has voted in t, so that none has an older value.
 *     3. It sends `forget`. Each acceptor removes the key if it is unchanged since t, and raises its *floor*:
 *        for all unknown keys, it rejects ballots below the successor of t.
 *
 * The floor fences off delayed messages from before the deletion, and proposers that still cache an old value. This
 * differs from §3.1, which contacts every proposer, increments its age, and has acceptors remember the ages.
 *
 * Nothing waits for the removal to be durable. After a crash, the key returns to its state before step 3.
 */

import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots } from '../ballot.ts';
import { isImpliedByVote } from './acceptor.ts';
import { onTombstoneChosen } from './apply-changes.ts';
import { voteRecordBytes } from './record.ts';
import { broadcast, type CasState, type Slot, type Turn } from './state.ts';
import type { CasVote } from './vote.ts';

/** The fields of a node's state for removing deleted keys. */
export interface DeletionFields {
  /** Upper bound on the ballots of collected tombstones. Acts as the promise for every key that is not in `slots`. */
  floor: Ballot | null;
  /** Keys without a value (deleted or only promised), with the time of their last activity. */
  readonly tombstones: Map<string, number>;
  /** Chosen tombstones that wait for the votes of all acceptors. */
  readonly pendingDeletes: Map<string, Clearing>;
  /** When to retry unfinished removals. */
  tombstoneGcAtMs: number | null;
}

/**
 * A chosen tombstone that waits for the votes of all acceptors.
 *
 * @internal
 */
export interface Clearing {
  readonly vote: CasVote;
  readonly voters: readonly NodeId[];
}

/** Tracks a chosen tombstone until all acceptors have voted for it. */
export function trackTombstone(s: CasState, t: Turn, key: string, clearing: Clearing): void {
  s.pendingDeletes.set(key, clearing);
  maybeRemoveKey(s, t, key, clearing);
}

/** Counts a vote for a tombstone that arrives after the decision. */
export function onLateVote(s: CasState, t: Turn, from: NodeId, key: string, ballot: Ballot): void {
  const clearing = s.pendingDeletes.get(key);
  if (clearing === undefined || compareBallots(clearing.vote.ballot, ballot) !== 0) return;
  if (!clearing.voters.includes(from)) trackTombstone(s, t, key, { ...clearing, voters: [...clearing.voters, from] });
}

/**
 * Handles a rejection that arrives after the tombstone is chosen. The acceptor has promised a higher ballot, so it will
 * never vote in this one. The other proposer may have failed, so `sweep` retries the key in a new ballot.
 */
export function onLateRefusal({ pendingDeletes, cachedVotes }: CasState, key: string, ballot: Ballot): void {
  const vote = pendingDeletes.get(key)?.vote;
  if (vote === undefined || compareBallots(vote.ballot, ballot) !== 0) return;
  pendingDeletes.delete(key);
  if (cachedVotes.get(key) === vote) cachedVotes.delete(key); // The next ballot may be too low as well.
}

function maybeRemoveKey(s: CasState, t: Turn, key: string, { vote, voters }: Clearing): void {
  if (voters.length < s.nodes.length) return;
  s.pendingDeletes.delete(key);
  broadcast(t, { type: 'forget', key, ballot: vote.ballot });
}

/** Acceptor: removes the key, because all acceptors have accepted its tombstone in this ballot. */
export function onRemoveKey(s: CasState, t: Turn, key: string, ballot: Ballot): void {
  const slot = s.slots.get(key);
  const vote = slot?.saved.vote ?? null;
  if (slot === undefined || vote?.value !== null || compareBallots(vote.ballot, ballot) !== 0) return;
  onTombstoneChosen(s, t, key, vote);
  if (slot.saved === slot.durable && isImpliedByVote(slot.saved)) collect(s, t, slot);
}

/**
 * Removes a key that has no value. Its promise is preserved by the floor, which acts as the promise for all unknown
 * keys.
 */
export function collect(s: CasState, t: Turn, { key, saved, durable }: Slot): void {
  assert(saved.vote === null || saved.vote.value === null, 'only a key without a value is removed');
  const promised = saved.promised!;
  if (s.floor === null || compareBallots(promised, s.floor) > 0) s.floor = promised;

  t.dropped.push({ type: 'dropped', key, ballot: promised });
  s.liveBytes -= voteRecordBytes(key, durable.vote);
  s.slots.delete(key);
  s.tombstones.delete(key);
  s.cachedVotes.delete(key);
}
