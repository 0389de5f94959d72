/**
 * The acceptor: for each key it promises to take part in no lower ballot than the highest that it was asked about, and votes
 * at most once in a ballot (CASPaxos §2.2). A vote is a promise of the same proposer's next ballot.
 *
 * Promises and votes are only noted here. They are said in `answerDurable`, once they are on the disk.
 */
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots } from '../ballot.js';
import { MEMBERS_KEY } from './message.js';
import { type CasState, type Cell, cellIn, mayVote, type Slot, type Turn, tell } from './state.js';
import { type CasVote, isNextBallot, nextBallot } from './vote.js';

/** The durable cell of a key without records. */
export const UNWRITTEN: Cell = { promised: null, vote: null };

export function onPrepare(s: CasState, t: Turn, from: NodeId, key: string, ballot: Ballot): void {
  if (!mayVote(s)) return;
  const slot = s.slots.get(key);
  const cell = cellIn(s, slot);
  const order = cell.promised === null ? 1 : compareBallots(ballot, cell.promised);
  if (order < 0) refuse(s, t, from, key, ballot, cell.promised!);
  else if (order === 0 && slot !== undefined) answerAgain(s, t, slot);
  else change(s, t, key, slot, { promised: ballot, vote: cell.vote });
}

export function onAccept(s: CasState, t: Turn, from: NodeId, key: string, vote: CasVote): void {
  if (!mayVote(s)) return;
  const slot = s.slots.get(key);
  const cell = cellIn(s, slot);
  const { ballot, value } = vote;
  if (slot !== undefined && cell.vote !== null && compareBallots(ballot, cell.vote.ballot) === 0) {
    if (value === null) s.deleted.set(key, t.now); // its proposer sees to it
    return answerAgain(s, t, slot);
  }
  if (cell.promised !== null && compareBallots(ballot, cell.promised) < 0)
    return refuse(s, t, from, key, ballot, cell.promised);
  change(s, t, key, slot, { promised: nextBallot(ballot), vote });
}

/** The acceptor goes by another cell from now on. */
function change(s: CasState, t: Turn, key: string, known: Slot | undefined, cell: Cell): void {
  const slot = known ?? { key, saved: cell, asked: UNWRITTEN, durable: UNWRITTEN, written: null };
  if (known === undefined) s.slots.set(key, slot);
  slot.saved = cell;
  t.changed.push(slot);
  noteDeleted(s, t.now, key, cell);
}

/**
 * Keeps `deleted` up to date with a cell that has changed. A key that was only promised has no value either: if its ballot finds no majority,
 * or its proposer ends, only a sweep frees its room.
 */
export function noteDeleted({ deleted }: CasState, now: number, key: string, { vote }: Cell): void {
  if (vote === null ? key !== MEMBERS_KEY : vote.value === null) deleted.set(key, now);
  else if (deleted.size > 0) deleted.delete(key);
}

/** The cell is on the disk: says what is new about it. */
export function answerDurable(s: CasState, t: Turn, key: string, cell: Cell, before: Cell): void {
  const { promised, vote } = cell;
  if (vote !== null && vote !== before.vote) tell(s, t, vote.ballot.id, { type: 'accepted', key, ballot: vote.ballot });
  if (promised === null || promised === before.promised || isSaidByVote(cell)) return;
  tell(s, t, promised.id, { type: 'promise', key, ballot: promised, vote, floor: vote === null ? s.floor : null });
}

/** The answer got lost, or will come from the disk. */
function answerAgain(s: CasState, t: Turn, { key, saved, durable }: Slot): void {
  if (saved === durable) answerDurable(s, t, key, durable, UNWRITTEN);
}

/** Whether the promise is the one that goes with the vote. */
export const isSaidByVote = ({ promised, vote }: Cell): boolean =>
  vote !== null && promised !== null && isNextBallot(vote.ballot, promised);

/** A refusal names the ballot that the proposer has to pass. It claims nothing that a crash could undo, so it leaves at once. */
function refuse(s: CasState, t: Turn, from: NodeId, key: string, ballot: Ballot, promised: Ballot): void {
  tell(s, t, from, { type: 'refused', key, ballot, promised });
}
