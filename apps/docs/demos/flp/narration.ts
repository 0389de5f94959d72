/** Describes each delivery and each node's state. */
import type { PaxosState } from '@dsys/paxos';
import { counted } from '../kit/format.ts';
import type { Action, State } from './state.ts';
import {
  ACCEPTORS,
  decisionIn,
  type Escape,
  type InFlightMessage,
  messagesIn,
  type Net,
  numberOf,
  PROPOSED_VALUES,
  stateIn,
  textOf,
} from './system.ts';

const otherOf = (acceptor: string): string => ACCEPTORS.find((id) => id !== acceptor)!;

/** The message in two words. */
export function labelOf({ message }: InFlightMessage): string {
  switch (message.type) {
    case 'prepare':
      return `prepare ${numberOf(message.ballot)}`;
    case 'promise':
      return `promise ${numberOf(message.ballot)}`;
    case 'accept':
      return `take ${textOf(message.value)}`;
    case 'accepted':
      return `voted ${textOf(message.value)}`;
    case 'refused':
      return `no, ${numberOf(message.promised)}`;
    default:
      return 'decided';
  }
}

/** How a node stands. */
export function statusOf(net: Net, id: string): string {
  const { attempt, saved } = stateIn(net, id);
  if (saved.chosen !== null) return `decided: ${textOf(saved.chosen)}`;
  if (attempt !== null) return `has ballot ${numberOf(attempt.ballot)}`;
  if (saved.promised === null) return 'no promise yet';
  const voted = saved.vote !== null && saved.vote.ballot.round === saved.promised.round;
  return voted ? `voted for ${textOf(saved.vote!.value)}` : `promised ${numberOf(saved.promised)}`;
}

const RELIES: Readonly<Record<Escape, string>> = {
  nothing: 'The system is fully asynchronous. You choose when each message arrives.',
  'a pause':
    'A rejected proposer now waits until no message can be in flight. Try to prevent a decision: you have at most 16 deliveries.',
  'a coin': 'A coin now picks the next message. Press Play: a random schedule eventually leads to a decision.',
  'a leader': 'A is now the leader, so B does not retry. Try to prevent a decision: you have at most 24 deliveries.',
};

export function narrate(before: State, action: Action, after: State): string {
  const decision = decisionIn(after.net);
  if (action.type === 'under') {
    if (decision === null) return RELIES[action.under];
    return `This run is over: they have decided on ${decision}. Press Reset, and then choose again.`;
  }
  if (decision !== null) {
    if (after.under !== 'nothing')
      return `They decide: ${decision}. It took ${counted(after.trail.length, 'delivery', 'deliveries')} with ${after.under}.`;
    return `They decide: ${decision}. Could you have kept them from it? Press Reset, and choose another order.`;
  }
  if (before.loop === null && after.loop !== null)
    return `The state is the same as ${counted(after.loop, 'delivery', 'deliveries')} ago, except for higher ballot numbers. This cycle can repeat forever, so they never decide.`;
  const inFlight = messagesIn(before.net).find(({ from, to }) => from === action.from && to === action.to)!;
  return meaningOf(inFlight, stateIn(before.net, inFlight.to), after.net);
}

function meaningOf({ from, to, message }: InFlightMessage, was: PaxosState, net: Net): string {
  const is = stateIn(net, to);
  switch (message.type) {
    case 'prepare':
    case 'accept': {
      const number = numberOf(message.ballot);
      if (is.saved === was.saved)
        return `${to} rejects ${from}’s ballot ${number}, because it has promised ballot ${numberOf(is.saved.promised!)}.`;
      if (message.type === 'prepare') return `${to} promises ${from} to reject ballots below ${number}.`;
      const other = stateIn(net, otherOf(to)).saved.vote;
      const isChosen = other !== null && numberOf(other.ballot) === number;
      const value = textOf(message.value);
      return `${to} votes for ${value}. ${isChosen ? 'Both have: now nothing can stop it.' : `If ${otherOf(to)} does so too, ${value} wins.`}`;
    }
    case 'promise': {
      const { value } = is.attempt!;
      if (value === null) return `${to} has a promise from ${from}. It also needs one from ${otherOf(from)}.`;
      const isOwn = textOf(value) === PROPOSED_VALUES[to];
      return `${to} has both promises, and asks for ${textOf(value)}${isOwn ? '' : ', since an acceptor has voted for that'}. Stop that, or they decide.`;
    }
    case 'refused': {
      const { ballot } = is.attempt!;
      return numberOf(ballot) === numberOf(was.attempt!.ballot)
        ? `${to} learns that ballot ${numberOf(ballot)} is too low.`
        : `${to} learns that ballot ${numberOf(was.attempt!.ballot)} is too low, and retries with ${numberOf(ballot)}.`;
    }
    default:
      return `${to} has the vote of ${from}.`;
  }
}
