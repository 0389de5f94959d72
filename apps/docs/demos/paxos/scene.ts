/** Paxos in the player: the learner between the proposers, and the acceptors below them. */
import type { PaxosTypes } from '@dsys/paxos';
import { named, type System, World } from '@dsys/sim';
import type { NodeLook, Scene, Stage, Variant } from '../player/scene.ts';
import { firstToFire } from '../player/timers.ts';
import { brief, pictureLabelOf } from './captions.ts';
import { colours } from './colours.ts';
import { goals } from './goals.ts';
import { changesOf, isProposing, knows, labelOfMessage, memoryOf, roleOf, stateIn, toneOf } from './narration.ts';
import { fastRound, forgetfulAcceptors, gridOfFour, threeAcceptors } from './system.ts';
import { tour } from './tour.ts';

/** The nodes that want to know the decision. */
const ALL = ['p1', 'p2', 'l1'];

/** Before the demo starts, each node has queried once for a decision, and the queries were dropped. */
function openingOf(system: System<PaxosTypes, unknown>): string[] {
  const world = new World(system, { network: 'bag', budget: { drops: 100 }, fused: true }).boot();
  const timeouts = world.enabled().filter(({ type }) => type === 'timeout');
  for (const action of timeouts) world.perform(action);
  const drops = world.network.inOrder().map(({ id }) => named({ type: 'drop', frame: id }));
  return [...timeouts, ...drops].map(({ id }) => id);
}

const opened = (variant: Omit<Variant<PaxosTypes>, 'opening'>): Variant<PaxosTypes> => ({
  ...variant,
  opening: openingOf(variant.system),
});

const isAsked = (stage: Stage<PaxosTypes>, value: string): boolean =>
  stage.world.history().some((event) => event.type === 'invoke' && event.value === value);

/** First a client asks for red, later another one for blue. In between the proposer that has waited longest tries again. */
function begin(stage: Stage<PaxosTypes>): string | null {
  const ask = (node: string, op: string): string | null =>
    isAsked(stage, op) || !stage.world.canAsk(node) ? null : named({ type: 'ask', node, client: 1, op }).id;
  const waiting = [...stage.world.nodes.keys()].filter((id) => isProposing(stage, id));
  const first = firstToFire(stage.timers, waiting);
  return first === null ? (ask('p1', 'red') ?? ask('p2', 'blue')) : `timeout ${first}`;
}

export const paxosScene: Scene<PaxosTypes> = {
  name: 'paxos',
  version: 1,
  from: '../demos/paxos/system.ts',
  variants: [
    {
      id: 'three',
      title: 'three acceptors, as in the paper',
      fault: null,
      system: threeAcceptors,
      exported: 'threeAcceptors',
    },
    {
      id: 'fast',
      title: 'four acceptors, and a fast round',
      fault: null,
      system: fastRound,
      exported: 'fastRound',
    },
    {
      id: 'grid',
      title: 'a grid of four: a row promises, a column votes',
      fault: null,
      system: gridOfFour,
      exported: 'gridOfFour',
    },
    {
      id: 'forgetful',
      title: 'broken: an acceptor forgets when it restarts',
      fault: 'an acceptor loses its promise and its vote when it restarts.',
      conclusion:
        'the two majorities shared only an acceptor that had lost its vote, so two values were chosen. Real Paxos writes every promise and vote to disk before it replies.',
      system: forgetfulAcceptors,
      exported: 'forgetfulAcceptors',
    },
  ].map(opened),
  look(node): NodeLook {
    const state = stateIn(node);
    const memory = memoryOf(state);
    return { role: roleOf(state), label: pictureLabelOf(state), tone: toneOf(state), memory, disk: memory };
  },
  label: labelOfMessage,
  changes: changesOf,
  brief,
  colours,
  asks: () => ['red', 'blue'].map((op) => ({ op, title: `Propose ${op}` })),
  timeoutTitle: (node) => (stateIn(node).attempt === null ? 'Ask for the decision' : 'Try again'),
  rows({ variant }) {
    const acceptors = variant.system.nodes.filter((id) => id.startsWith('a'));
    // The grid leans, so that no line leads through a node.
    const grid = [
      ['a1', '', '', 'a2', ''],
      ['', 'a3', '', '', 'a4'],
    ];
    return [['p1', 'l1', 'p2'], ...(variant.id === 'grid' ? grid : [acceptors])];
  },
  // In a fast round acceptors talk to the learner themselves.
  isLinked: ({ variant }, from, to) =>
    from.startsWith('p') !== to.startsWith('p') ||
    (variant.id === 'fast' && from.startsWith('l') !== to.startsWith('l')),
  isFused: true,
  begin,
  isStop: (before, after) => !ALL.every((id) => knows(before, id)) && ALL.every((id) => knows(after, id)),
  intro: 'Red or blue? Nodes take the colour of the value they hold. Press Play.',
  tour,
  goals,
};
