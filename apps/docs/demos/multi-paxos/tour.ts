/** The guided first minute of Multi-Paxos. `test/tour.test.ts` checks the captions' claims against the nodes' states. */
import { ask } from '../paxos/scenarios.ts';
import { linksBetween, severing } from '../player/acts.ts';
import type { Chapter } from '../player/tour.ts';

export const tour: readonly Chapter[] = [
  {
    title: 'Elect',
    steps: [
      ['n1 times out and prepares a ballot for all slots.', 'timeout n1'],
      ['n2 and n3 promise to reject lower ballots.', 'round'],
      ['A majority has promised, so n1 is the leader.', 'rounds'],
    ],
  },
  {
    title: 'Replicate',
    steps: [
      ['A client sends command A. The leader assigns it slot 1.', ask('n1', 'A')],
      ['The followers accept A. No new promises are needed.', 'round'],
      ['A majority has accepted A: chosen in one round trip.', 'round'],
    ],
  },
  {
    title: 'Crash',
    steps: [
      ['The leader proposes B for slot 2.', ask('n1', 'B')],
      ['It crashes before it learns whether B is chosen.', ['round', 'crash n1 0'], 'round'],
      ['n3 times out and prepares a higher ballot.', 'timeout n3', 'round'],
      ['n3 leads. It finds a vote for B, and proposes B again.', 'round', 'round'],
      ['B is chosen. The crash has lost nothing.', 'round'],
      ['n1 restarts as a follower and catches up.', 'restart n1', 'timeout n3', 'rounds', 'timeout n3', 'rounds'],
    ],
  },
  {
    title: 'Partition',
    steps: [
      ['A partition cuts the leader off from both followers.', severing(linksBetween(['n3'], ['n1', 'n2'], 'both'))],
      ['n3 proposes C, but no majority can accept it.', ask('n3', 'C'), 'round'],
      ['n1 times out and prepares a higher ballot.', 'timeout n1', 'round'],
      ['n2 has promised, so n1 leads the majority side.', 'rounds'],
      ['The majority side keeps working: D is chosen for slot 3.', ask('n1', 'D'), 'round', 'round'],
    ],
  },
  {
    title: 'Heal',
    steps: [
      ['The partition heals, and the new leader sends a heartbeat.', 'heal all', 'timeout n1'],
      ['n3 sees the higher ballot and steps down.', 'rounds', 'timeout n1', 'round', 'round'],
      ['D replaces C, which was never chosen.', 'round'],
      ['All logs match, and no chosen command was lost. Now try it yourself.', 'rounds'],
    ],
  },
];
