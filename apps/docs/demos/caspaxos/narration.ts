/** CASPaxos in words: the state of a node, the label of a message, and why a node did what it did. */
import {
  type CasAttempt,
  type CasPart,
  type CasPaxosCore,
  type CasTypes,
  type CasVote,
  type Cell,
  compareBallots,
  type Work,
} from '@dsys/paxos';
import type { SimNode } from '@dsys/sim';
import { shortBallot } from '../paxos/labels.ts';
import type { Act } from '../player/acts.ts';
import { clientResponses } from '../player/clients.ts';
import type { NodeLook, Stage } from '../player/scene.ts';
import { type Step, stepsBy } from '../player/states.ts';
import { KEY, numberIn } from './system.ts';

/** The part of a node that concerns the one register: its promise and vote as an acceptor, its work as a proposer. */
export interface Register extends Cell {
  readonly id: string;
  /** Null while no request waits. */
  readonly work: Work | null;
  readonly attempt: CasAttempt | null;
  /** The vote that this node has had decided, until it begins its next ballot. */
  readonly decided: CasVote | null;
}

type RegisterStep = Step<CasTypes, Register>;

export function registerIn({ id, executor }: SimNode<CasTypes>): Register {
  const { slots, proposals, cachedVotes } = (executor!.core as CasPaxosCore).state;
  const { promised = null, vote = null } = slots.get(KEY)?.saved ?? {};
  const work = proposals.get(KEY) ?? null;
  return { id, promised, vote, work, attempt: work?.attempt ?? null, decided: cachedVotes.get(KEY) ?? null };
}

/** A ballot that continues from its proposer's previous ballot skips `prepare`. */
export const isShort = ({ ballot, since }: CasVote): boolean => since < ballot.round;

/** The vote that a majority has accepted in this step; null for none. */
export function decidedIn({ was, is }: RegisterStep): CasVote | null {
  const vote = was.attempt?.vote ?? null;
  if (vote === null) return null;
  // If more requests are pending, the node continues from the decided vote immediately.
  const next = is.attempt?.vote ?? null;
  const continues = next !== null && isShort(next) && next.ballot.round === vote.ballot.round + 1;
  return continues || (is.decided !== null && was.decided === null) ? vote : null;
}

/** Whether the value that the node proposes had one of its additions already, from an earlier ballot. */
export const isRepeating = ({ work, attempt }: Register): boolean =>
  attempt?.vote != null &&
  work!.requests[0]!.tries.some(
    ({ ballot, answer }) => answer === attempt.answers[0] && compareBallots(ballot, attempt.ballot) < 0,
  );

export function lookOf({ promised, vote, work, attempt }: Register): NodeLook {
  const held = vote === null ? 'no value' : `${numberIn(vote.value)} from ${shortBallot(vote.ballot)}`;
  const memory = `${held}, ${promised === null ? 'no promise' : `promised ${shortBallot(promised)}`}`;
  const look = (role: string): NodeLook => ({ role, tone: work === null ? 'plain' : 'asks', memory, disk: memory });
  if (work === null) return look(vote === null ? 'empty' : `holding ${numberIn(vote.value)}`);
  if (attempt === null) return look('pausing');
  return look(
    attempt.vote === null ? `preparing ${shortBallot(attempt.ballot)}` : `proposing ${numberIn(attempt.vote.value)}`,
  );
}

export function labelOfPart(part: CasPart): string {
  switch (part.type) {
    case 'prepare':
      return `prepare ${shortBallot(part.ballot)}`;
    case 'promise':
      return `promise ${shortBallot(part.ballot)}, ${part.vote === null ? 'empty' : `has ${numberIn(part.vote.value)}`}`;
    case 'accept':
      return `accept ${numberIn(part.vote.value)}, ${shortBallot(part.vote.ballot)}`;
    case 'accepted':
      return `accepted ${shortBallot(part.ballot)}`;
    case 'refused':
      return `no, ${shortBallot(part.promised)}`;
    default:
      return part.type;
  }
}

/** The reasons of what nodes do, and what clients hear. */
export function changesOf(before: Stage<CasTypes>, after: Stage<CasTypes>, act: Act | null): string[] {
  const steps = act === null ? [] : stepsBy(before, after, registerIn, act);
  return [...steps.flatMap((step) => reasonOf(step) ?? []), ...clientResponses(before, after)];
}

function reasonOf(step: RegisterStep): string | null {
  const { was, is, got } = step;
  const decided = decidedIn(step);
  if (decided !== null)
    return `a majority has accepted it, and the ballot took ${isShort(decided) ? 'one round trip' : 'two round trips'}`;
  const vote = is.attempt?.vote ?? null;
  if (vote !== null && vote !== was.attempt?.vote) return proposing(is, vote);
  if (was.attempt !== null && is.work !== null && is.attempt === null)
    return 'a majority has promised a higher ballot, so it waits a random time';
  if (was.work !== null && is.work !== null && is.work.requests.length > was.work.requests.length)
    return `${is.id} is busy, and keeps the addition for its next proposal`;
  return got === null ? null : meaningOf(got.parts[0]!, step);
}

function proposing(register: Register, vote: CasVote): string {
  if (isShort(vote)) return 'the acceptances of its last change also served as promises, so it skips the prepare phase';
  if (isRepeating(register))
    return 'the latest value of a majority has its addition already, so it does not add that again';
  const added = register.attempt!.answers.length;
  const latest = numberIn(vote.value) - added;
  return `${latest === 0 ? 'a majority has no value yet' : `the latest value of a majority is ${latest}`}, and it adds ${added}`;
}

/** The meaning of a message that has not moved its receiver's own ballot on. */
function meaningOf(part: CasPart, { was, is }: RegisterStep): string | null {
  const { id, promised, vote, attempt } = is;
  if (part.type === 'prepare' || part.type === 'accept') {
    const { ballot } = part.type === 'accept' ? part.vote : part;
    if (part.type === 'accept' && vote !== null && compareBallots(vote.ballot, ballot) === 0)
      // The role change already reports the vote.
      return lookOf(was).role === lookOf(is).role ? `${id} accepts ${numberIn(vote.value)}` : null;
    return compareBallots(ballot, promised!) < 0
      ? `${id} has promised ${shortBallot(promised!)}, and rejects lower ballots`
      : `${id} promises and reports its value`;
  }
  const isCurrent = attempt !== null && 'ballot' in part && compareBallots(part.ballot, attempt.ballot) === 0;
  if (isCurrent && part.type === 'refused') return `${id} may still find a majority`;
  return isCurrent && part.type === 'accepted' ? `${id} needs one more vote` : `${id} no longer needs this answer`;
}
