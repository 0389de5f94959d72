/** The guided first minute of Raft. `test/tour.test.ts` checks the captions' claims against the nodes' states. */
import { linksBetween, severing } from '../player/acts.ts';
import type { Chapter } from '../player/tour.ts';
import { ask } from './scenarios.ts';

export const tour: readonly Chapter[] = [
  {
    title: 'Elect',
    steps: [
      ['n1 times out and starts a new term: a numbered election round.', 'timeout n1'],
      ['Each node has one vote per term. Both grant n1’s RequestVote.', 'round'],
      ['n1 wins, and replicates a no-op: a log entry without a command.', 'rounds'],
    ],
  },
  {
    title: 'Replicate',
    steps: [
      ['A client sends command “a”. The leader appends and replicates it.', ask('n1', { propose: 'a' })],
      ['The followers write “a” to disk and acknowledge it.', 'round'],
      ['A majority has “a” on disk, so it is committed.', 'round'],
      ['The next heartbeat carries the commit to the followers.', 'timeout n1', 'rounds'],
    ],
  },
  {
    title: 'Crash',
    steps: [
      ['The leader crashes. Without heartbeats, the election timers run down.', 'crash n1 0'],
      ['n3 times out and requests votes for term 3.', 'timeout n3', 'round'],
      ['Two of three votes elect n3. Its log still has “a”.', 'rounds'],
      ['n1 restarts as a follower and catches up.', 'restart n1', 'timeout n3', 'rounds', 'timeout n3', 'rounds'],
    ],
  },
  {
    title: 'Partition',
    steps: [
      ['A partition cuts the leader off from both followers.', severing(linksBetween(['n3'], ['n1', 'n2'], 'both'))],
      [
        'n3 appends “b”, but cannot commit it without a majority. Its client waits.',
        ask('n3', { propose: 'b' }),
        'round',
      ],
      ['n1 times out and requests votes for term 4.', 'timeout n1', 'round'],
      ['n1 is elected. n3 still acts as leader of term 3.', 'rounds'],
      ['The majority side keeps working: it commits “c”.', ask('n1', { propose: 'c' }), 'rounds'],
    ],
  },
  {
    title: 'Heal',
    steps: [
      ['The partition heals, and the new leader sends a heartbeat.', 'heal all', 'timeout n1'],
      ['n3 sees the higher term and steps down.', 'round', 'round', 'round'],
      ['The leader’s entries replace “b”. Its client is told that the write failed.', 'round', 'round', 'round'],
      ['All logs match, and no committed command was lost. Now try it yourself.', 'rounds'],
    ],
  },
];
