/** Short captions for Multi-Paxos. */
import { compareBallots, type LogState, type MultiPaxosTypes } from '@dsys/paxos';
import { ballotNumber } from '../paxos/labels.ts';
import type { Brief } from '../player/captions.ts';
import { type Step, stepsBy } from '../player/states.ts';
import { chosenIn, inSlots, isRecovered, labelOfMessage, shortSlots, stateIn } from './narration.ts';

export const brief: Brief<MultiPaxosTypes> = {
  headline: (before, after, act) =>
    stepsBy(before, after, stateIn, act)
      .map((step) => (step.is.role === 'leader' ? ofLeader(step) : ofOthers(step)))
      .find((text) => text !== null) ?? null,
  label(message) {
    if (message.type === 'prepare') return `prepare ${ballotNumber(message.ballot)}`;
    if (message.type === 'accepted' && message.missing === 0 && message.index > 0) return `accepted ${message.index}`;
    if (message.type !== 'promise') return labelOfMessage(message);
    return message.votes.length === 0 ? 'promise' : `promise: ${shortSlots(message.votes)}`;
  },
};

type LogStep = Step<MultiPaxosTypes, LogState>;

function ofLeader(step: LogStep): string | null {
  const { was, is } = step;
  const { id, log, chosenIndex } = is;
  const chosen = chosenIn(step);
  if (chosen.length > 0) return `Chosen by a majority: ${inSlots(chosen)}.`;
  if (was.role !== 'leader') {
    const open = log.slice(chosenIndex + 1, log.lastIndex);
    if (open.length === 0) return `A majority has promised, so ${id} is the leader.`;
    return open.every(isRecovered)
      ? `${id} leads, and again proposes the values that may be chosen.`
      : `${id} leads, fills the holes with no-ops, and proposes the other values again.`;
  }
  const added = log.slice(was.log.lastIndex + 1, log.lastIndex);
  return added.length > 0 ? `${id} proposes ${inSlots(added)}. No new promises are needed.` : null;
}

function ofOthers({ was, is, got }: LogStep): string | null {
  const { id, log, promised, chosenIndex } = is;
  if (was.role !== is.role)
    return is.role === 'candidate' ? `${id} times out and prepares a new ballot.` : `${id} becomes a follower.`;
  if (got?.type === 'prepare' && promised !== null && compareBallots(got.ballot, promised) === 0)
    return `${id} promises to reject ballots below ${ballotNumber(promised)} in every slot.`;
  const voted = got?.type === 'accept' ? got.entries.filter(({ index }) => was.log.at(index) !== log.at(index)) : [];
  if (voted.length > 0) return `${id} accepts ${inSlots(voted)}.`;
  return chosenIndex > was.chosenIndex ? `${id} learns that the log is chosen up to slot ${chosenIndex}.` : null;
}
