/** The runs of the Paxos widgets. `test/widgets.test.ts` checks the captions against the nodes. */
import type { Script } from '../player/script.ts';
import { ask } from './scenarios.ts';

const ballot: Script = [
  ['Two proposers, three acceptors and a learner must agree on red or blue.', []],
  ['Prepare: p1 wants red, and starts ballot 1.p1.', ask('p1', 'red')],
  ['The acceptors promise to reject lower ballots. None has a vote to report.', 'round'],
  ['Accept: a majority has promised, so p1 may propose its own value.', 'round'],
  ['A majority accepts red in one ballot, so red is chosen.', 'round'],
  ['p1 counts the votes and announces the decision.', 'rounds'],
];

const adoption: Script = [
  [
    'a1 and a2 have accepted red, so red is chosen. p1 crashed before it could announce that.',
    ask('p1', 'red'),
    'round',
    'round',
    'drop p1>a3 accept red, 1.p1',
    'round',
    'crash p1 0',
    'round',
  ],
  ['a1 crashes too. p2 wants blue, and prepares a higher ballot.', ['crash a1 0', ask('p2', 'blue')]],
  ['a2 and a3 promise. a2 is in both majorities, and reports its vote for red.', 'round'],
  ['Red may be chosen, so p2 must propose red instead of blue.', 'round'],
  ['Red is chosen again. The decision has not changed.', 'rounds'],
];

/** Each prepare is sent one round after the other proposer's, so it arrives just before that proposer's accept. */
const duel: Script = [
  [
    'The acceptors have promised ballot 1.p1, and p2 is preparing a higher one.',
    ask('p1', 'red'),
    'round',
    ask('p2', 'blue'),
  ],
  ['p1 proposes red, but the acceptors have promised 1.p2 in the meantime.', 'round'],
  [
    'Red is rejected. p1 retries with 2.p1, which overtakes the proposal of blue.',
    'round',
    'timeout p1',
    ['a1', 'a2', 'a3'].map((id) => `deliver p1>${id} prepare 2.p1`),
  ],
  ['Blue is rejected too. If p2 also retried at once, this could go on forever.', 'round'],
  ['p2 backs off instead, so p1 finishes its ballot and red is chosen.', 'rounds'],
];

export const SCRIPTS: Readonly<Record<string, Script>> = { ballot, adoption, duel };
