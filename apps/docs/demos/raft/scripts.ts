/** The runs of the Raft widgets, by topic and case. `test/widgets.test.ts` checks the captions against the nodes. */
import { linksBetween, severing } from '../player/acts.ts';
import type { Script } from '../player/script.ts';
import { ask } from './scenarios.ts';

/** A timeout and all messages that follow from it: an election on a follower, or a heartbeat on the leader. */
const timeout = (id: string): string[] => [`timeout ${id}`, 'rounds'];
const propose = (id: string, command: string): string => ask(id, { propose: command });
const N1_LEADS = [...timeout('n1'), ...timeout('n1')];

const election: Script = [
  ['Three followers have no leader. The ring around each node is its election timer.', []],
  ['n1 times out first. It starts term 2, votes for itself and requests votes.', 'timeout n1'],
  ['n2 and n3 have not voted in term 2, so both vote for n1.', 'round'],
  ['n1 has a majority and leads term 2. Its heartbeats reset the other timers.', 'rounds'],
];

const splitVote: Script = [
  election[0]!,
  ['All three time out before any request arrives. Each votes for itself.', ['timeout n1', 'timeout n2', 'timeout n3']],
  ['A node has one vote per term, so every request is refused.', 'round'],
  ['Term 2 has no leader. Each candidate waits for a new random timeout.', 'round'],
  ['n2 times out before the others, and wins term 3.', ...timeout('n2')],
];

const replication: Script = [
  ['n1 leads. Each log holds the configuration and the no-op that a new leader appends.', ...N1_LEADS],
  ['A client sends “a”. The leader appends it and sends it to the followers.', propose('n1', 'a')],
  ['The followers write “a” to disk and acknowledge it.', 'round'],
  ['A majority has “a” on disk, so the leader commits it and answers the client.', 'round'],
  ['The next heartbeat carries the commit index to the followers.', ...timeout('n1')],
];

const oneFollowerDown: Script = [
  ['n1 leads, and n3 is down.', ...N1_LEADS, 'crash n3 0'],
  replication[1]!,
  ['Only n2 stores and acknowledges “a”.', 'round'],
  ['n1 and n2 are a majority, so “a” is committed without n3.', 'round'],
];

const twoFollowersDown: Script = [
  ['n1 leads, and both followers are down.', ...N1_LEADS, 'crash n2 0', 'crash n3 0'],
  replication[1]!,
  ['One copy is not a majority. “a” stays uncommitted, and the client gets no result.', 'round'],
];

const failover: Script = [
  [
    'n1 leads, and all three nodes have committed the command “a”.',
    ...N1_LEADS,
    propose('n1', 'a'),
    'rounds',
    ...timeout('n1'),
  ],
  ['The leader crashes, and its heartbeats stop.', 'crash n1 0'],
  ['n3 times out, and n2 elects it. The new leader already has “a”.', ...timeout('n3')],
  ['Two of three nodes are a majority, so the cluster commits “b”.', propose('n3', 'b'), 'rounds'],
  ['n1 restarts as a follower and catches up. All logs match.', 'restart n1', ...timeout('n3'), ...timeout('n3')],
];

const partition: Script = [
  [
    'A partition has cut the leader n1 off from both followers.',
    ...N1_LEADS,
    severing(linksBetween(['n1'], ['n2', 'n3'], 'both')),
  ],
  ['n1 appends “a”, but cannot commit it without a majority.', propose('n1', 'a'), 'round'],
  ['n3 elects n2 for term 3. n1 still acts as the leader of term 2.', ...timeout('n2')],
  ['Only the majority side can commit. It commits “b”.', propose('n2', 'b'), 'rounds'],
  [
    'The partition heals. n1 sees the higher term, steps down and discards the uncommitted “a”.',
    'heal all',
    ...timeout('n2'),
    ...timeout('n2'),
  ],
];

const snapshot: Script = [
  [
    'n3 is down, and has missed “a” and “b”.',
    ...N1_LEADS,
    'crash n3 0',
    propose('n1', 'a'),
    'rounds',
    propose('n1', 'b'),
    'rounds',
    ...timeout('n1'),
  ],
  ['The leader writes a snapshot and discards the entries that it covers.', ask('n1', 'snapshot')],
  [
    'n3 restarts. The entries that it needs are gone, so it receives the snapshot.',
    'restart n3',
    ...timeout('n1'),
    ...timeout('n1'),
  ],
  ['Replication continues with the entry after the snapshot.', propose('n1', 'c'), 'rounds', ...timeout('n1')],
];

const members: Script = [
  ['n1, n2 and n3 are the voters. An empty node, n4, is to replace n3.', ...N1_LEADS],
  [
    'n4 joins as a learner. It receives the log, but does not vote.',
    ask('n1', { voters: ['n1', 'n2', 'n4'], learners: [] }),
    'round',
    'round',
    'round',
    'round',
    'round',
  ],
  ['n4 has caught up. The leader appends a no-op, to check that the new voters can write.', 'round', 'round'],
  ['In the joint configuration, a commit needs a majority of the old and of the new voters.', 'round', 'round'],
  ['The leader commits the final configuration. n1, n2 and n4 are the voters.', 'rounds'],
];

interface Topic {
  /** The label of the choice, if there are several cases. */
  readonly choice?: string;
  readonly cases: Readonly<Record<string, Script>>;
  readonly showsLogs: boolean;
}

export const TOPICS: Readonly<Record<string, Topic>> = {
  election: { choice: 'Candidates', cases: { one: election, three: splitVote }, showsLogs: false },
  replication: {
    choice: 'Followers down',
    cases: { 0: replication, 1: oneFollowerDown, 2: twoFollowersDown },
    showsLogs: true,
  },
  failover: { cases: { failover }, showsLogs: true },
  partition: { cases: { partition }, showsLogs: true },
  snapshot: { cases: { snapshot }, showsLogs: true },
  members: { cases: { members }, showsLogs: false },
};
