/** The runs of the Multi-Paxos widgets. `test/widgets.test.ts` checks the captions against the nodes. */
import { ask } from '../paxos/scenarios.ts';
import type { Script } from '../player/script.ts';

const slots: Script = [
  ['Three nodes have empty logs and no leader.', []],
  ['n1 runs the prepare phase once, for all slots, and becomes the leader.', 'timeout n1', 'rounds'],
  ['Command A needs only the accept phase. It is chosen for slot 1 in one round trip.', ask('n1', 'A'), 'rounds'],
  ['B is chosen for slot 2 under the same promise.', ask('n1', 'B'), 'rounds'],
];

const takeover: Script = [
  [
    'n1 and n2 chose A while n3 was down, so the log of n3 is empty.',
    'timeout n1',
    'rounds',
    'crash n3 0',
    ask('n1', 'A'),
    'rounds',
    'restart n3',
  ],
  ['The leader crashes, and n3 prepares a higher ballot.', 'crash n1 0', 'timeout n3'],
  ['n2 promises, and reports A. In Raft, it would refuse to vote for a node with an older log.', 'round'],
  ['n3 leads, and completes its log with A.', 'rounds'],
];

export const SCRIPTS: Readonly<Record<string, Script>> = { slots, takeover };
