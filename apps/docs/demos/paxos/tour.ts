/** The guided first minute of Paxos. `test/tour.test.ts` checks the captions' claims against the nodes' states. */
import { linksBetween, severing } from '../player/acts.ts';
import type { Chapter } from '../player/tour.ts';
import { ask } from './scenarios.ts';

export const tour: readonly Chapter[] = [
  {
    title: 'Prepare',
    steps: [
      ['A client wants red. p1 asks to lead ballot 1.p1.', ask('p1', 'red')],
      ['Each acceptor promises to reject lower ballots.', 'round'],
    ],
  },
  {
    title: 'Accept',
    steps: [
      ['A majority has promised, so p1 leads and proposes red.', 'round'],
      [
        'a1 and a2 accept red. The message to a3 is lost.',
        ['deliver p1>a1 accept red, 1.p1', 'deliver p1>a2 accept red, 1.p1', 'drop p1>a3 accept red, 1.p1'],
      ],
    ],
  },
  {
    title: 'Crash',
    steps: [
      ['p1 crashes before the votes arrive.', 'crash p1 0'],
      ['A majority accepted red, so red is chosen. No node knows yet.', 'round'],
    ],
  },
  {
    title: 'Partition',
    steps: [
      ['A partition leaves p2 with a3 alone.', severing(linksBetween(['p2', 'a3'], ['p1', 'a1', 'a2', 'l1'], 'both'))],
      ['Another client wants blue. p2 prepares a higher ballot.', ask('p2', 'blue')],
      ['Only a3 promises, and it has never seen red.', 'round'],
      ['One promise is not a majority, so p2 cannot propose blue.', 'round'],
    ],
  },
  {
    title: 'Heal',
    steps: [
      ['The partition heals.', 'heal all'],
      ['p2 times out and tries again.', 'timeout p2'],
      ['a1 and a2 promise, and report their votes for red.', 'round'],
      ['Red may already be chosen, so p2 must propose red, not blue.', 'round'],
      ['All three acceptors accept red.', 'round'],
      ['p2 counts a majority and announces that red is chosen.', 'round'],
      ['Once a value is chosen, it stays chosen. Press Reset to try it yourself.', 'round'],
    ],
  },
];
