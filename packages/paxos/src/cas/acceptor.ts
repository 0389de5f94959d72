/**
 * The CASPaxos acceptor (CASPaxos §2.2). For each key, it rejects ballots below the highest one it has promised, and
 * votes at most once per ballot. A vote also promises the same proposer's next ballot.
 *
 * The handlers only update memory. `answerDurable` sends promises and votes once they are on disk.
 */
import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots } from '../ballot.ts';
import { onTombstoneVote } from './apply-changes.ts';
import { MEMBERS_KEY } from './message.ts';
import { type CasState, type Cell, cellIn, mayVote, type Slot, sendTo, type Turn } from './state.ts';
import { type CasVote, isBelow, isNextBallot, nextBallot } from './vote.ts';

/** The durable cell of a key that has no records. */
export const UNWRITTEN: Cell = { promised: null, vote: null };

/** Phase 1b: promises the ballot for this key, unless a higher ballot is already promised. */
export function onPrepare(s: CasState, t: Turn, from: NodeId, key: string, ballot: Ballot): void {
  if (!mayVote(s)) return;

  const slot = s.slots.get(key);
  const cell = cellIn(s, slot);
  const order = cell.promised === null ? 1 : compareBallots(ballot, cell.promised);
  if (order < 0) {
    refuse(s, t, from, key, ballot, cell.promised!);
  } else if (order === 0 && slot !== undefined) {
    resendResponse(s, t, slot);
  } else {
    change(s, t, key, slot, { promised: ballot, vote: cell.vote });
  }
}

/** Phase 2b: votes for the new value of this key, unless a higher ballot is promised. */
export function onAccept(s: CasState, t: Turn, from: NodeId, key: string, vote: CasVote): void {
  if (!mayVote(s)) return;

  const slot = s.slots.get(key);
  const cell = cellIn(s, slot);
  const { ballot, value } = vote;

  // Detect a duplicate first, because its vote has raised the promise above its own ballot.
  if (slot !== undefined && cell.vote !== null && compareBallots(ballot, cell.vote.ballot) === 0) {
    if (value === null) s.tombstones.set(key, t.now); // Its proposer is still handling the tombstone.
    return resendResponse(s, t, slot);
  }

  // Reject a ballot below the promise.
  if (cell.promised !== null && compareBallots(ballot, cell.promised) < 0) {
    return refuse(s, t, from, key, ballot, cell.promised);
  }

  if (value === null) onTombstoneVote(s, key, vote);

  // Vote, and promise the proposer's next ballot (CASPaxos §2.2.1).
  change(s, t, key, slot, { promised: nextBallot(ballot), vote });
}

/** Replaces the in-memory cell of a key. */
function change(s: CasState, t: Turn, key: string, known: Slot | undefined, cell: Cell): void {
  assert(s.isVoter && s.hasIdentity && !s.hasLostState, 'only a voter with an intact log promises or votes');
  assert(!isBelow(cell.promised!, cellIn(s, known).promised), 'the promise for a key never decreases');

  const slot = known ?? { key, saved: cell, asked: UNWRITTEN, durable: UNWRITTEN, written: null };
  if (known === undefined) s.slots.set(key, slot);
  slot.saved = cell;
  t.changed.push(slot);
  noteDeleted(s, t.now, key, cell);
}

/**
 * Updates the tombstone index `tombstones` after a cell changes. A key with only a promise also counts: after a read
 * of an absent key or a failed ballot, only garbage collection removes it.
 */
export function noteDeleted({ tombstones }: CasState, now: number, key: string, { vote }: Cell): void {
  if (vote === null ? key !== MEMBERS_KEY : vote.value === null) {
    tombstones.set(key, now);
  } else if (tombstones.size > 0) {
    tombstones.delete(key);
  }
}

/** Sends the vote and the promise that have just become durable. */
export function answerDurable(s: CasState, t: Turn, key: string, cell: Cell, before: Cell): void {
  const { promised, vote } = cell;
  if (vote !== null && vote !== before.vote) {
    sendTo(s, t, vote.ballot.id, { type: 'accepted', key, ballot: vote.ballot });
  }
  if (promised === null || promised === before.promised || isImpliedByVote(cell)) return;
  sendTo(s, t, promised.id, { type: 'promise', key, ballot: promised, vote, floor: vote === null ? s.floor : null });
}

/** Handles a duplicate request. Resends the response unless a pending write will trigger it. */
function resendResponse(s: CasState, t: Turn, { key, saved, durable }: Slot): void {
  if (saved === durable) answerDurable(s, t, key, durable, UNWRITTEN);
}

/** Whether the cell's promise is the one implied by its vote. */
export const isImpliedByVote = ({ promised, vote }: Cell): boolean =>
  vote !== null && promised !== null && isNextBallot(vote.ballot, promised);

/**
 * Rejects a stale ballot and reports the ballot to exceed. A rejection does not affect safety, so it does not wait for
 * the disk.
 */
function refuse(s: CasState, t: Turn, from: NodeId, key: string, ballot: Ballot, promised: Ballot): void {
  sendTo(s, t, from, { type: 'refused', key, ballot, promised });
}
