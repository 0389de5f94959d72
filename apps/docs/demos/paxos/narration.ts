/** Describes Paxos node states, messages and the reason for each event. */
import type { Ballot, PaxosCore, PaxosTypes } from '@dsys/paxos';
import type { SimNode } from '@dsys/sim';
import { type Act, listed } from '../player/acts.ts';
import { historySince } from '../player/clients.ts';
import type { NodeLook, Stage } from '../player/scene.ts';
import { statesBy } from '../player/states.ts';
import { shortBallot, textOf } from './labels.ts';

type State = PaxosCore['state'];

export const stateIn = ({ executor }: SimNode<PaxosTypes>): State => (executor!.core as PaxosCore).state;

/** The states of all nodes that are up. */
export const statesOf = (stage: Stage<PaxosTypes>): ReadonlyMap<string, State> => statesBy(stage, stateIn);

export const knows = (stage: Stage<PaxosTypes>, id: string): boolean =>
  (statesOf(stage).get(id)?.saved.chosen ?? null) !== null;
export const isProposing = (stage: Stage<PaxosTypes>, id: string): boolean =>
  (statesOf(stage).get(id)?.attempt ?? null) !== null;

export function labelOfMessage(message: PaxosTypes['message']): string {
  switch (message.type) {
    case 'prepare':
      return `prepare ${shortBallot(message.ballot)}`;
    case 'promise':
      return `promise ${shortBallot(message.ballot)}${message.vote === null ? '' : `, voted ${textOf(message.vote.value)}`}`;
    case 'accept':
      return `accept ${textOf(message.value)}, ${shortBallot(message.ballot)}`;
    case 'accepted':
      return `accepted ${textOf(message.value)}`;
    case 'refused':
      return `no, ${shortBallot(message.promised)}`;
    case 'chosen':
      return `${textOf(message.value)} is chosen`;
    default:
      return 'is it decided?';
  }
}

/** Reads well after “a1 is now …”. */
export function roleOf({ id, saved, attempt }: State): string {
  if (saved.chosen !== null) return `sure of ${textOf(saved.chosen)}`;
  if (id.startsWith('l')) return 'learner';
  if (id.startsWith('p')) {
    if (attempt === null) return 'proposer';
    return attempt.value === null ? `preparing ${shortBallot(attempt.ballot)}` : `proposing ${textOf(attempt.value)}`;
  }
  if (saved.promised === null) return 'acceptor';
  const isVote = saved.vote !== null && saved.vote.ballot === saved.promised;
  return isVote ? `for ${textOf(saved.vote!.value)}` : `bound to ${shortBallot(saved.promised)}`;
}

/** The memory that a node goes by, in words. */
export function memoryOf({ id, saved, attempt, votes }: State): string {
  if (saved.chosen !== null) return `${textOf(saved.chosen)} is chosen`;
  if (id.startsWith('a')) {
    const { promised, vote } = saved;
    if (promised === null) return 'no promise, no vote';
    const voted = vote === null ? 'no vote' : `voted for ${textOf(vote.value)} in ${describeBallot(vote.ballot)}`;
    // A vote implies the promise for its ballot.
    return vote?.ballot === promised ? voted : `promised ${shortBallot(promised)}, ${voted}`;
  }
  if (attempt === null) return 'no decision yet';
  const { ballot, promises, value } = attempt;
  if (value === null) return `${shortBallot(ballot)}, promised by ${listed([...promises.keys()]) || 'nobody'}`;
  const voters = [...votes]
    .filter(([, vote]) => shortBallot(vote.ballot) === shortBallot(ballot))
    .map(([voter]) => voter);
  return `${textOf(value)} in ${describeBallot(ballot)}, accepted by ${listed(voters) || 'nobody'}`;
}

export const describeBallot = (ballot: Ballot): string => (ballot.round === 0 ? 'the fast round' : shortBallot(ballot));

export function toneOf({ saved, attempt }: State): NodeLook['tone'] {
  if (saved.chosen !== null) return 'leads';
  return attempt === null ? 'plain' : 'asks';
}

/** The reasons of what nodes do, and what clients hear. */
export function changesOf(before: Stage<PaxosTypes>, after: Stage<PaxosTypes>, act: Act | null): string[] {
  const clauses: string[] = [];
  const known = statesOf(before);
  for (const [id, is] of statesOf(after)) {
    const was = known.get(id);
    if (was === undefined) {
      if (after.variant.fault !== null) clauses.push(`but ${id} has forgotten what it promised, and its vote`);
      continue;
    }
    if (was.attempt?.value === null && is.attempt !== null && is.attempt.value !== null)
      clauses.push(
        textOf(is.attempt.value) === textOf(is.own!)
          ? `${enough(is, 'phase1')} has promised and reports no vote, so ${id} may propose its own value`
          : `${enough(is, 'phase1')} has promised and reports a vote for ${textOf(is.attempt.value)}, so ${id} must propose that value`,
      );
    const { vote } = is.saved;
    // Its own ballot, which no promise had to open: it settles the collision of a fast round.
    if (vote !== null && vote !== was.saved.vote && vote.ballot.id === id)
      clauses.push(
        `the votes of the fast round collide, and ${id} resolves the collision by proposing ${textOf(vote.value)}`,
      );
  }
  if (act?.type === 'deliver' || act?.type === 'repeat') clauses.push(...meaningOf(before, act.frame, after));
  for (const { type, value } of historySince(before, after))
    if (type === 'ok') clauses.push(`the client receives: ${String(value)}`);
    else if (type === 'info') clauses.push('the client gets no response, so the outcome is unknown');
  return clauses;
}

/** The acceptors that had to agree, in words. */
function enough({ instance }: State, phase: 'phase1' | 'phase2'): string {
  if (instance.fast !== null && phase === 'phase2') return 'a quorum';
  const system = instance[phase];
  return system.kind === 'grid' ? `a whole ${system.quorum}` : 'a majority';
}

/** The meaning of a message to its receiver. */
function meaningOf(before: Stage<PaxosTypes>, id: string, after: Stage<PaxosTypes>): string[] {
  const { to, bytes } = before.world.network.get(id)!;
  const [was, is] = [statesOf(before).get(to)!, statesOf(after).get(to)!];
  const message = before.variant.system.protocol.decodeMessage(bytes);
  switch (message.type) {
    case 'prepare':
    case 'accept': {
      const { promised, vote, chosen } = is.saved;
      if (is.saved !== was.saved || promised === null || chosen !== null) return [];
      return vote !== null && shortBallot(vote.ballot) === shortBallot(message.ballot)
        ? [`${to} has voted in this ballot already, for ${textOf(vote.value)}`]
        : [`${to} has promised ${shortBallot(promised)}, and rejects lower ballots`];
    }
    case 'refused':
      return is.attempt === null ? [] : [`${to} will try a higher ballot when its timer runs out`];
    case 'accepted':
      if (is.saved.chosen !== null && was.saved.chosen === null)
        return [`${enough(is, 'phase2')} has voted for ${textOf(is.saved.chosen)} in one ballot, so it is chosen`];
      return is.votes === was.votes ? [`${to} ${is.saved.chosen === null ? 'knew that' : 'is sure already'}`] : [];
    case 'promise':
      return is.attempt === was.attempt ? [`${to} had enough of them already`] : [];
    default:
      return [];
  }
}
