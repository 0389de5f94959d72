/** Short captions and labels for Paxos. */
import type { Ballot, PaxosCore, PaxosTypes } from '@dsys/paxos';
import type { Brief } from '../player/captions.ts';
import { type Step, stepsBy } from '../player/states.ts';
import { shortBallot, textOf } from './labels.ts';
import { labelOfMessage, roleOf, stateIn } from './narration.ts';

type State = PaxosCore['state'];

const roundOf = (ballot: Ballot): string => (ballot.round === 0 ? 'the fast round' : `ballot ${shortBallot(ballot)}`);

export const brief: Brief<PaxosTypes> = {
  headline(before, after, act) {
    if (act.type === 'restart' && after.variant.fault !== null)
      return `${act.node} restarts without its promise and its vote.`;
    const headlines = stepsBy(before, after, stateIn, act).map(headlineOf);
    return headlines.find((text) => text !== null) ?? null;
  },
  label(message) {
    if (message.type === 'accept') return `accept ${textOf(message.value)}`;
    if (message.type === 'refused') return 'rejected';
    if (message.type !== 'promise') return labelOfMessage(message);
    return message.vote === null ? 'promise' : `promise: ${textOf(message.vote.value)}`;
  },
};

/** A node's label names the value that gives it its colour. */
export function pictureLabelOf(state: State): string {
  const { saved, attempt, own } = state;
  if (saved.chosen !== null) return `learned ${textOf(saved.chosen)}`;
  if (saved.vote !== null) return `accepted ${textOf(saved.vote.value)}`;
  if (attempt?.value === null && own !== null) return `wants ${textOf(own)}`;
  return attempt === null && saved.promised !== null ? `promised ${shortBallot(saved.promised)}` : roleOf(state);
}

function headlineOf({ was, is, got }: Step<PaxosTypes, State>): string | null {
  const { id, saved, attempt, own } = is;
  if (saved.chosen !== null) {
    if (was.saved.chosen !== null) return null;
    const value = textOf(saved.chosen);
    return got?.type === 'accepted'
      ? `A quorum has accepted ${value}, so ${id} knows that it is chosen.`
      : `${id} learns that ${value} is chosen.`;
  }
  if (attempt !== null) {
    const ballot = shortBallot(attempt.ballot);
    const isNew = was.attempt === null || shortBallot(was.attempt.ballot) !== ballot;
    if (isNew && attempt.value === null) return `${id} prepares ballot ${ballot}.`;
    if (attempt.value !== null && (isNew || was.attempt?.value === null))
      return own === null || textOf(attempt.value) === textOf(own)
        ? `${id} proposes ${textOf(attempt.value)} in ${roundOf(attempt.ballot)}.`
        : `A promise reports a vote for ${textOf(attempt.value)}, so ${id} must propose it.`;
  }
  if (saved.vote !== null && saved.vote !== was.saved.vote)
    return `${id} accepts ${textOf(saved.vote.value)} in ${roundOf(saved.vote.ballot)}.`;
  if ((got?.type !== 'prepare' && got?.type !== 'accept') || saved.promised === null) return null;
  const [asked, promised] = [shortBallot(got.ballot), shortBallot(saved.promised)];
  if (asked !== promised) return `${id} rejects ballot ${asked}, because it has promised ${promised}.`;
  return got.type === 'prepare' ? `${id} promises to reject ballots below ${promised}.` : null;
}
