/** The goals of the demos in the player. Runs are written as in `demos/player/scenario.ts`. */
import { add } from '../../demos/caspaxos/goals.ts';
import { casPaxosScene } from '../../demos/caspaxos/scene.ts';
import { twoPhaseScene } from '../../demos/explore/scene.ts';
import { multiPaxosScene } from '../../demos/multi-paxos/scene.ts';
import { accepts, ask, duel, prepares } from '../../demos/paxos/scenarios.ts';
import { paxosScene } from '../../demos/paxos/scene.ts';
import { actsOf } from '../../demos/player/scenario.ts';
import { demoOf } from '../../demos/player/scene.ts';
import { pingScene } from '../../demos/protocol/scene.ts';
import * as raft from '../../demos/raft/scenarios.ts';
import { raftScene } from '../../demos/raft/scene.ts';
import type { DemoRuns } from './runs.ts';

/** `goalsOf` gets a function from a variant and commands to a run. */
function sceneRuns(scene, goalsOf: (run) => DemoRuns['goals']): DemoRuns {
  const demo = demoOf(scene);
  const run =
    (variant, ...commands) =>
    () => ({ options: { variant }, actions: actsOf(scene, demo.start({ variant }), commands.flat(), demo.step) });
  return { demo, goals: goalsOf(run) };
}

const restart = (id: string, as = ''): string[] => [`crash ${id} 0`, `restart ${id}${as}`];
/** The proposer has a1 and a2 promise its first ballot. */
const prepared = (id: string, value: string): string[] => [ask(id, value), ...prepares(id, `1.${id}`)];
const RED_CHOSEN = [...prepared('p1', 'red'), ...accepts('p1', '1.p1', 'red')];
const RETRIES = ['timeout p1', 'timeout p1', 'timeout p1'];

const paxos = sceneRuns(paxosScene, (run) => ({
  majority: {
    misses: {
      'blue is chosen': run('three', 'crash a3 0', ask('p2', 'blue'), 'quiet', 'restart a3'),
      'a3 has promised': run('three', RED_CHOSEN.toSpliced(1, 0, 'deliver p1>a3 prepare 1.p1')),
      'a3 has promised and forgotten it': run(
        'forgetful',
        RED_CHOSEN.toSpliced(1, 0, 'deliver p1>a3 prepare 1.p1', ...restart('a3')),
      ),
    },
  },
  adopt: {
    misses: {
      'p1 adopts blue': run(
        'three',
        prepared('p2', 'blue'),
        'deliver p2>a1 accept blue, 1.p2',
        'crash p2 0',
        ask('p1', 'red'),
        'timeout p1',
        'quiet',
      ),
      'its client wants red': run('three', ask('p2', 'red'), 'quiet'),
    },
  },
  duel: {
    misses: {
      'one proposer begins all four': run('three', ask('p1', 'red'), RETRIES),
      'they begin three': run('three', duel.slice(0, -1)),
      'red is chosen, and no node knows': run('three', RED_CHOSEN.slice(0, -2), ask('p2', 'blue'), RETRIES),
    },
  },
  pause: {
    misses: {
      'one proposer has begun all four': run('three', ask('p1', 'red'), RETRIES, 'quiet'),
      'red was chosen before the duel': run('three', RED_CHOSEN.slice(0, -2), ask('p2', 'blue'), RETRIES, 'quiet'),
    },
  },
  collide: {
    misses: {
      'all vote for red, and blue comes late': run('fast', ask('p1', 'red'), ask('p2', 'blue'), 'quiet'),
      'classic ballots conflict': run('three', duel, 'quiet'),
    },
  },
  column: {
    misses: {
      'blue is chosen': run('grid', prepared('p2', 'blue'), 'crash a2 0', 'crash a4 0', 'quiet'),
      'all four vote, and two then crash': run('grid', ask('p1', 'red'), 'quiet', 'crash a2 0', 'crash a4 0'),
      'there are three acceptors': run('three', RED_CHOSEN),
    },
  },
  forget: {
    misses: {
      'p2 asks an acceptor that remembers': run(
        'forgetful',
        RED_CHOSEN,
        restart('a1'),
        'crash a1 0',
        ask('p2', 'blue'),
        'quiet',
      ),
    },
  },
}));

const N1_LEADS = ['timeout n1', 'quiet'];
const PROPOSE = raft.ask('n1', { propose: 'a' });
const moveTo = (...voters: string[]): string => raft.ask('n1', { voters, learners: [] });
const HEARTBEATS = [...N1_LEADS, ...N1_LEADS, ...N1_LEADS];

const raftRuns = sceneRuns(raftScene, (run) => ({
  elect: { misses: { 'the deciding vote is in flight': run('three', raft.election.commands.slice(0, -1)) } },
  commit: {
    misses: { 'only the leader has applied it': run('three', raft.committed.commands, 'applied n1', 'applied n1') },
  },
  split: {
    misses: {
      'one vote is not on disk': run('three', raft.split.commands.slice(0, -1)),
      'it takes twelve events': run('three', restart('n1'), restart('n2'), restart('n3'), raft.split.commands),
    },
  },
  heal: {
    misses: {
      'a follower only catches up': run('three', N1_LEADS, 'crash n3 0', PROPOSE, 'quiet', 'restart n3', HEARTBEATS),
    },
  },
  'figure-8': { misses: { 'only a minority had the entry': run('three', raft.healed.commands) } },
  lose: {
    misses: {
      'the lost entry was not committed': run('three', raft.figure8.commands),
      'another property breaks': run('forgetful', raft.votedTwice.commands),
    },
  },
  move: {
    misses: {
      'no command is committed on the way': run('three', N1_LEADS, PROPOSE, 'quiet', moveTo('n4', 'n5', 'n6'), 'quiet'),
      'there is one new node': run('three', N1_LEADS, moveTo('n4'), PROPOSE, 'quiet'),
      'the move is refused during another change': run(
        'three',
        N1_LEADS,
        moveTo('n1', 'n2', 'n4'),
        moveTo('n4', 'n5', 'n6'),
        PROPOSE,
        'quiet',
      ),
    },
  },
  repair: {
    misses: {
      'the node is still recovering': run(
        'three',
        N1_LEADS,
        PROPOSE,
        'quiet',
        'crash n2 0',
        'rot n2 4',
        'restart n2',
        'quiet',
      ),
      'the lost entry was not committed': run(
        'three',
        raft.election.commands,
        ['flushed n1', 'deliver n1>n2 Append 2, term 2', 'flushed n2', 'drop n2>n1 has to 2'],
        ['crash n2 0', 'rot n2 4', 'restart n2', 'quiet'],
        HEARTBEATS,
      ),
      'the disk is intact': run('three', N1_LEADS, PROPOSE, 'quiet', restart('n2'), HEARTBEATS),
    },
  },
  upgrade: {
    misses: {
      'all three are down at once': run(
        'releases',
        N1_LEADS,
        ['n1', 'n2', 'n3'].map((id) => `crash ${id} 0`),
        ['n1', 'n2', 'n3'].map((id) => `restart ${id} next`),
        HEARTBEATS,
        HEARTBEATS,
      ),
      'one node keeps its release': run(
        'releases',
        N1_LEADS,
        restart('n2', ' next'),
        restart('n3', ' next'),
        HEARTBEATS,
      ),
    },
  },
  break: { misses: { 'a lost disk breaks the correct variant': run('three', raft.diskLost.commands) } },
}));

const multiPaxos = sceneRuns(multiPaxosScene, (run) => ({
  second: {
    misses: {
      'a new leader has it chosen': run(
        'three',
        N1_LEADS,
        ask('n1', 'A'),
        'quiet',
        'crash n1 0',
        'timeout n2',
        'quiet',
        ask('n2', 'B'),
        'quiet',
      ),
    },
  },
  recover: {
    misses: {
      'the old leader finishes it after a restart': run(
        'three',
        N1_LEADS,
        ask('n1', 'A'),
        'drop n1>n2 accept 1:A',
        'drop n1>n3 accept 1:A',
        restart('n1'),
        N1_LEADS,
      ),
    },
  },
  hole: {
    misses: {
      'the lost command was the last one': run(
        'three',
        N1_LEADS,
        ask('n1', 'A'),
        'drop n1>n2 accept 1:A',
        'drop n1>n3 accept 1:A',
        'crash n1 0',
        'timeout n3',
        'quiet',
      ),
    },
  },
}));

const casPaxos = sceneRuns(casPaxosScene, (run) => ({
  again: { misses: { 'another node makes the second change': run('three', add('n1'), 'quiet', add('n2'), 'quiet') } },
  collide: {
    misses: {
      'they take turns': run(
        'three',
        [add('n1'), 'quiet', add('n2'), 'quiet', add('n1'), 'quiet'],
        'timeout n1',
        'quiet',
      ),
      'the refused node crashes': run('three', add('n1'), add('n2'), 'quiet', 'crash n1 0'),
    },
  },
  down: { misses: { 'the node has restarted': run('three', add('n1'), restart('n3'), 'quiet') } },
}));

const ping = (id: string): string[] => [`ask ${id} 1 null`, 'quiet'];
/** n2 votes for n1, restarts, and gets the request of n3 for the same term. */
const ASKED_TWICE = [
  ...['timeout n1', 'flushed n1', 'deliver n1>n2 ask, term 1', 'flushed n2', ...restart('n2')],
  ...['timeout n3', 'flushed n3', 'deliver n3>n2 ask, term 1', 'quiet'],
];

const protocol = sceneRuns(pingScene, (run) => ({
  elect: {
    hit: run('right', N1_LEADS),
    misses: { 'no other node is up': run('right', 'crash n2 0', 'crash n3 0', N1_LEADS) },
  },
  count: {
    hit: run('right', N1_LEADS, ping('n1')),
    misses: { 'only the leader has it on disk': run('right', N1_LEADS, 'crash n2 0', 'crash n3 0', ping('n1')) },
  },
  survive: {
    hit: run('right', N1_LEADS, ping('n1'), restart('n1'), 'timeout n2', 'quiet', ping('n2')),
    misses: {
      'a follower crashes': run('right', N1_LEADS, ping('n1'), 'crash n3 0', ping('n1')),
      'the same node is elected again': run(
        'right',
        N1_LEADS,
        ping('n1'),
        'crash n3 0',
        restart('n1'),
        N1_LEADS,
        ping('n1'),
      ),
    },
  },
  break: { hit: run('forgetful', ASKED_TWICE), misses: { 'the voter remembers': run('right', ASKED_TWICE) } },
}));

const BEGIN = 'ask coordinator 1 "t1"';
const votes = (id: string): string[] => [`deliver coordinator>${id} prepare`, `flushed ${id}`];
const VOTED = [BEGIN, ...votes('p1'), ...votes('p2'), 'deliver p1>coordinator yes', 'deliver p2>coordinator yes'];
/** p1 commits. The coordinator restarts, and p2 asks it again. */
const P2_ASKS_AGAIN = [
  ...['deliver coordinator>p1 commit', 'flushed p1', ...restart('coordinator'), 'timeout p2'],
  'deliver p2>coordinator yes',
];

const explore = sceneRuns(twoPhaseScene, (run) => ({
  commit: {
    hit: run('right', BEGIN, 'quiet'),
    misses: { 'one participant commits': run('right', VOTED, 'crash p2 0', 'quiet') },
  },
  abort: {
    hit: run('right', BEGIN, restart('coordinator'), 'quiet'),
    misses: { 'the decision was on disk': run('right', VOTED, 'flushed coordinator', P2_ASKS_AGAIN, 'quiet') },
  },
  break: {
    hit: run('forgetful', VOTED, P2_ASKS_AGAIN, 'deliver coordinator>p2 abort', 'flushed p2'),
    misses: { 'the commit arrives before the abort': run('forgetful', VOTED, P2_ASKS_AGAIN, 'quiet') },
  },
}));

export const SCENE_RUNS: Readonly<Record<string, DemoRuns>> = {
  caspaxos: casPaxos,
  explore,
  'multi-paxos': multiPaxos,
  paxos,
  protocol,
  raft: raftRuns,
};
