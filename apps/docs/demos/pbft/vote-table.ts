/**
 * A replica's votes, displayed as growing certificates: a row per message kind, with a cell per replica.
 *
 *     PREPARE  2 of 3      a    b    c    d
 *                         Ann  Ann  ···       ··· is in flight: a click delivers it
 */
import type { Vote } from '@dsys/pbft';
import { type InFlightMessage, type Kind, ledgerOf, messagesTo, primaryIn, shownEntry, stateIn } from './messages.ts';
import { hasTimers, repliesIn, type State, traitorsIn } from './state.ts';
import { BUYERS, type Buyer, buyerOf, REPLICAS } from './system.ts';

/** One vote: received, in flight, or neither. */
export interface Cell {
  /** The buyer or view in the received vote, or null before it arrives. */
  readonly received: string | null;
  readonly message: InFlightMessage | null;
}

export interface Seat {
  readonly from: string;
  /** An equivocating replica sends two votes, each with a separate cell. */
  readonly cells: readonly Cell[];
}

export interface Row {
  readonly title: 'PREPARE' | 'COMMIT' | 'VIEW-CHANGE' | 'REPLY';
  readonly seats: readonly Seat[];
  /** Votes for the same thing. */
  readonly have: number;
  /** Null while there are too few. */
  readonly done: string | null;
}

type VoteLabel = string | null;

const nameOf = (vote: Vote | null | undefined): VoteLabel => (vote ? buyerOf(vote.digest) : null);

/** The largest number of matching votes. */
function agreeing(votes: readonly VoteLabel[]): number {
  return Math.max(...votes.map((one) => (one === null ? 0 : votes.filter((other) => other === one).length)));
}

const equivocates = (state: State, id: string): boolean => state.scene !== 'silent' && traitorsIn(state).includes(id);

/** The certificates of an honest replica for the entry that it is about. */
export function rowsOf(state: State, id: string): Row[] {
  const { net } = state;
  const { slots, lastExecuted, view, isActive, viewChanges } = stateIn(net, id);
  const messages = messagesTo(net, id);
  const entry = shownEntry(net, id);
  const slot = slots.get(entry);
  // In a new view an entry that is not final is voted on again.
  const of = isActive && !slot?.decided ? view : (slot?.proposal?.view ?? view);
  const prepares = REPLICAS.map((from, i): VoteLabel => {
    const vote = from === primaryIn(of) ? slot?.proposal : slot?.prepares[i];
    return vote?.view === of ? nameOf(vote) : null;
  });
  const commits = REPLICAS.map((from, i): VoteLabel => {
    if (slot?.decided?.signatures.some(({ replica }) => replica === i)) return buyerOf(slot.decided.digest);
    const received = slot?.commits[i] ?? null;
    // A replica discards COMMITs for executed entries, so one that was sent and is no longer in flight counts as
    // received.
    const isLate = received === null && lastExecuted >= entry && !traitorsIn(state).includes(from);
    return nameOf(isLate ? stateIn(net, from).slots.get(entry)?.commits[i] : received);
  });
  const row = (title: Row['title'], kinds: readonly Kind[], votes: readonly VoteLabel[], done: string | null): Row => ({
    ...{ title, done, have: agreeing(votes) },
    seats: REPLICAS.map((from, i) => {
      const coming = messages.filter((message) => message.from === from && kinds.includes(message.kind));
      return { from, cells: cellsOf(votes[i]!, coming, title !== 'VIEW-CHANGE' && equivocates(state, from)) };
    }),
  });
  const rows = [
    row('PREPARE', ['PRE-PREPARE', 'PREPARE'], prepares, slot?.prepared?.view === of ? 'prepared' : null),
    row('COMMIT', ['COMMIT'], commits, slot?.decided ? 'committed' : null),
  ];
  if (!hasTimers(state)) return rows;
  const wanted = viewChanges.map((each) => (each !== null && each.view === view && view > 0 ? `${view}` : null));
  return [
    ...rows,
    row('VIEW-CHANGE', ['SUSPECT', 'VIEW-CHANGE', 'NEW-VIEW'], wanted, view > 0 && isActive ? `view ${view}` : null),
  ];
}

/** The replies that a buyer has received. Each names the owner of the house. */
export function repliesTo(state: State, buyer: Buyer): Row {
  const coming = repliesIn(state).filter(({ to }) => to === buyer);
  const received = REPLICAS.map((id) =>
    state.replies.includes(`${id} ${buyer}`) ? ledgerOf(state.net, id)[0]! : null,
  );
  const have = agreeing(received);
  const seats = REPLICAS.map((from, i) => {
    return {
      from,
      cells: cellsOf(
        received[i]!,
        coming.filter((message) => message.from === from),
        false,
      ),
    };
  });
  return { title: 'REPLY', seats, have, done: have >= 2 ? 'accepted' : null };
}

/**
 * An in-flight vote takes precedence so that it can be delivered even if the cell holds a vote from an earlier view.
 */
function cellsOf(vote: VoteLabel, coming: readonly InFlightMessage[], isTraitor: boolean): Cell[] {
  const cellOf = (received: VoteLabel, message: InFlightMessage | null = null): Cell => ({
    received: message === null ? received : null,
    message,
  });
  if (!isTraitor) return [cellOf(vote, coming[0])];
  return BUYERS.map((buyer) =>
    cellOf(
      vote === buyer ? vote : null,
      coming.find(({ says }) => says === buyer),
    ),
  );
}
