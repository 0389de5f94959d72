/** The goals of Paxos, one thing after the other. */
import type { PaxosTypes } from '@dsys/paxos';
import type { SceneGoal, Stage } from '../player/scene.ts';
import { textOf } from './labels.ts';
import { statesOf } from './narration.ts';
import { accepts, ask, duel, prepares } from './scenarios.ts';

const isChosen = (stage: Stage<PaxosTypes>): boolean =>
  [...statesOf(stage).values()].some(({ saved }) => saved.chosen !== null);

/** The number of ballots that proposers have started. */
const ballots = (stage: Stage<PaxosTypes>): number =>
  [...statesOf(stage).values()].reduce((sum, { attempts }) => sum + attempts, 0);

export const goals: readonly SceneGoal<PaxosTypes>[] = [
  {
    id: 'majority',
    title: 'Have red chosen before a3 receives any message.',
    hint: 'Ask p1 to propose red. Then choose what is delivered: click a message between p1 and a1 or a2.',
    reachedBy: (_before, _action, after) => isChosen(after) && statesOf(after).get('a3')?.saved.promised === null,
    solution: {
      variant: 'three',
      commands: [ask('p1', 'red'), ...prepares('p1', '1.p1'), ...accepts('p1', '1.p1', 'red')],
    },
  },
  {
    id: 'adopt',
    title: 'Have p2 propose red, although its client wants blue.',
    hint: 'One acceptor must have voted for red, and its promise must reach p2 before p2 proposes.',
    reachedBy: (_before, _action, after) =>
      [...statesOf(after).values()].some(
        ({ attempt, own }) => attempt !== null && attempt.value !== null && textOf(attempt.value) !== textOf(own!),
      ),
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
    reachedBy: (_before, _action, after) => ballots(after) >= 4 && !isChosen(after),
    solution: { variant: 'three', commands: duel },
  },
  {
    id: 'pause',
    title: 'End that duel.',
    hint: 'While one of them waits, the other one gets through. So proposers wait a random time, which grows.',
    reachedBy: (before, _action, after) => ballots(after) >= 4 && !isChosen(before) && isChosen(after),
    solution: { variant: 'three', commands: [...duel, 'quiet'] },
  },
  {
    id: 'collide',
    title: 'Let the votes of a fast round differ, and have a value chosen all the same.',
    hint: 'Under “Other variants” there is one with a fast round. Two acceptors get red first, the others blue; then a1 settles it.',
    reachedBy: (before, _action, after) =>
      after.variant.id === 'fast' &&
      !isChosen(before) &&
      isChosen(after) &&
      new Set(
        [...statesOf(before).values()].flatMap(({ votes }) => [...votes.values()].map(({ value }) => textOf(value))),
      ).size > 1,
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
    reachedBy: (_before, _action, after) => {
      const voters = [...statesOf(after).values()].filter(({ id, saved }) => id.startsWith('a') && saved.vote !== null);
      return after.variant.id === 'grid' && isChosen(after) && voters.length === 2;
    },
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
