/** The goals of Paxos, one thing after the other. */
import { hasQuorum, type PaxosTypes } from '@dsys/paxos';
import type { SceneGoal, Stage } from '../player/scene.ts';
import { stagesUpTo } from '../player/states.ts';
import { shortBallot, textOf } from './labels.ts';
import { statesOf } from './narration.ts';
import { accepts, ask, duel, prepares } from './scenarios.ts';

type PaxosStage = Stage<PaxosTypes>;

/** The value that a running node knows to be chosen, or null. */
function knownIn(stage: PaxosStage): string | null {
  const [chosen] = [...statesOf(stage).values()].flatMap(({ saved }) => saved.chosen ?? []);
  return chosen === undefined ? null : textOf(chosen);
}

/** The value, if this step is the first in which any node knows the decision. Otherwise null. */
function decidedBy(before: PaxosStage, after: PaxosStage): string | null {
  const value = knownIn(after);
  return value !== null && stagesUpTo(before).every((stage) => knownIn(stage) === null) ? value : null;
}

/** All votes so far, including those of acceptors that are down or have voted again. A vote may be listed repeatedly. */
const votesUpTo = (stage: PaxosStage) =>
  stagesUpTo(stage)
    .flatMap((each) => [...statesOf(each).values()])
    .flatMap(({ id, saved: { vote }, instance }) => {
      if (vote === null) return [];
      const isFast = vote.ballot.round === 0;
      const quorums = isFast ? instance.fast! : instance.phase2;
      return [{ voter: id, ballot: shortBallot(vote.ballot), value: textOf(vote.value), isFast, quorums }];
    });

/** Whether a quorum has voted for one value in one ballot, even if no node knows that yet. */
function isChosen(stage: PaxosStage): boolean {
  const proposals = Map.groupBy(votesUpTo(stage), ({ ballot, value }) => `${ballot} ${value}`);
  return proposals
    .values()
    .some((votes) => hasQuorum(votes[0]!.quorums, (id) => votes.some(({ voter }) => voter === id)));
}

/** Whether both proposers have begun ballots, at least four in all. */
function haveDuelled(stage: PaxosStage): boolean {
  const counts = ['p1', 'p2'].map((id) => statesOf(stage).get(id)?.attempts ?? 0);
  return !counts.includes(0) && counts[0]! + counts[1]! >= 4;
}

const hasReceived = (stage: PaxosStage, id: string): boolean =>
  stagesUpTo(stage).some(({ last }) => {
    if (last?.act.type !== 'deliver' && last?.act.type !== 'repeat') return false;
    return last.before.world.network.get(last.act.frame)!.to === id;
  });

export const goals: readonly SceneGoal<PaxosTypes>[] = [
  {
    id: 'majority',
    title: 'Have red chosen before a3 receives any message.',
    hint: 'Ask p1 to propose red. Then choose what is delivered: click a message between p1 and a1 or a2.',
    reachedBy: (before, _action, after) => decidedBy(before, after) === 'red' && !hasReceived(after, 'a3'),
    solution: {
      variant: 'three',
      commands: [ask('p1', 'red'), ...prepares('p1', '1.p1'), ...accepts('p1', '1.p1', 'red')],
    },
  },
  {
    id: 'adopt',
    title: 'Have p2 propose red, although its client wants blue.',
    hint: 'One acceptor must have voted for red, and its promise must reach p2 before p2 proposes.',
    reachedBy(_before, _action, after) {
      const p2 = statesOf(after).get('p2');
      return p2?.attempt?.value != null && textOf(p2.attempt.value) === 'red' && textOf(p2.own!) === 'blue';
    },
    solution: {
      variant: 'three',
      commands: [
        ask('p1', 'red'),
        ...prepares('p1', '1.p1'),
        'deliver p1>a1 accept red, 1.p1',
        ask('p2', 'blue'),
        ...prepares('p2', '1.p2', ', voted red'),
        'quiet',
      ],
    },
  },
  {
    id: 'duel',
    title: 'Let two proposers begin four ballots, and have nothing chosen.',
    hint: 'Each prepares a higher ballot just before the other’s accept arrives. This can repeat forever.',
    reachedBy: (_before, _action, after) => haveDuelled(after) && !isChosen(after),
    solution: { variant: 'three', commands: duel },
  },
  {
    id: 'pause',
    title: 'End that duel.',
    hint: 'While one of them waits, the other one gets through. So proposers wait a random time, which grows.',
    reachedBy: (before, _action, after) =>
      decidedBy(before, after) !== null && !isChosen(stagesUpTo(after).find(haveDuelled) ?? after),
    solution: { variant: 'three', commands: [...duel, 'quiet'] },
  },
  {
    id: 'collide',
    title: 'Let the votes of a fast round differ, and have a value chosen all the same.',
    hint: 'Under “Other variants” there is one with a fast round. Two acceptors get red first, the others blue; then a1 settles it.',
    reachedBy: (before, _action, after) =>
      decidedBy(before, after) !== null &&
      new Set(votesUpTo(after).flatMap(({ isFast, value }) => (isFast ? [value] : []))).size > 1,
    solution: {
      variant: 'fast',
      commands: [
        ask('p1', 'red'),
        ask('p2', 'blue'),
        ...['a1', 'a2'].map((to) => `deliver p1>${to} accept red, fast`),
        ...['a3', 'a4'].map((to) => `deliver p2>${to} accept blue, fast`),
        'deliver a2>a1 accepted red',
        'deliver a3>a1 accepted blue',
        ...accepts('a1', '1.a1', 'red', ['a2', 'a3']),
      ],
    },
  },
  {
    id: 'column',
    title: 'Have red chosen by two acceptors of four.',
    hint: 'Under “Other variants” there is a grid. A whole row must promise and a whole column must vote, so the quorums always intersect.',
    reachedBy: (before, _action, after) =>
      after.variant.id === 'grid' &&
      decidedBy(before, after) === 'red' &&
      new Set(votesUpTo(after).flatMap(({ voter, value }) => (value === 'red' ? [voter] : []))).size === 2,
    solution: {
      variant: 'grid',
      commands: [ask('p1', 'red'), ...prepares('p1', '1.p1'), ...accepts('p1', '1.p1', 'red', ['a1', 'a3'])],
    },
  },
  {
    id: 'forget',
    title: 'Have two values chosen, with an acceptor that forgets.',
    hint: 'Under “Other variants”, a1 and a2 vote for red. Then a1 restarts, and p2 asks a1 and a3 alone.',
    reachedBy: (_before, _action, after) => after.world.violation() !== null,
    solution: {
      variant: 'forgetful',
      commands: [
        ask('p1', 'red'),
        ...prepares('p1', '1.p1'),
        ...accepts('p1', '1.p1', 'red'),
        'crash a1 0',
        'restart a1',
        ask('p2', 'blue'),
        ...prepares('p2', '1.p2', '', ['a1', 'a3']),
        ...accepts('p2', '1.p2', 'blue', ['a1', 'a3']),
      ],
    },
  },
];
