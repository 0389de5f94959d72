/** The goals of the demos outside the player. */
import { bloomDemo } from '../../demos/bloom/demo.ts';
import { capDemo } from '../../demos/cap/demo.ts';
import { cascadeDemo } from '../../demos/cascade/demo.ts';
import { checkDemo } from '../../demos/check/demo.ts';
import { cmsDemo } from '../../demos/cms/demo.ts';
import { Report } from '../../demos/cms/report.ts';
import { explainDemo } from '../../demos/explain/demo.ts';
import { SAMPLES } from '../../demos/explain/samples.ts';
import { deliveries, LIVELOCK } from '../../demos/flp/adversary.ts';
import { flpDemo } from '../../demos/flp/demo.ts';
import { generalsDemo } from '../../demos/generals/demo.ts';
import { accessLog } from '../../demos/hashring/data/access-log.ts';
import { hllDemo } from '../../demos/hll/demo.ts';
import { pacelcDemo } from '../../demos/pacelc/demo.ts';
import { pbftDemo } from '../../demos/pbft/demo.ts';
import { quorumDemo } from '../../demos/quorum/demo.ts';
import { deliveryDemo } from '../../demos/tabs/delivery.ts';
import { demo as ringDemo } from '../ring-demo.ts';
import type { DemoRuns } from './runs.ts';

const runWith =
  (options: object, ...actions: unknown[]) =>
  () => ({ options, actions: actions.flat() });
const run = (...actions: unknown[]) => runWith({}, ...actions);
const times = (count: number, action: unknown): unknown[] => Array(count).fill(action);

function bloom(): DemoRuns {
  const more = (count) => ({ type: 'more', count });
  const shape = (bitCount, hashCount) => ({ type: 'shape', shape: { layout: 'classic', bitCount, hashCount } });
  const wish = (expected, falsePositiveRate) => ({
    type: 'wish',
    wish: { expected, falsePositiveRate, layout: 'classic' },
  });
  const falsePositive = [more(50), { type: 'hunt' }].reduce(bloomDemo.step, bloomDemo.start(bloomDemo.defaults)).asked;
  const goals = {
    'false-positive': {
      hit: run(more(50), { type: 'hunt' }),
      misses: { 'the word was added': run(more(50), { type: 'ask', word: 'raft' }) },
    },
    'nothing-new': {
      hit: run(more(50), { type: 'add', word: falsePositive }),
      misses: { 'the word is only looked up': run(more(50), { type: 'ask', word: falsePositive }) },
    },
    useless: { hit: run(more(100), shape(256, 12)), misses: { 'the rate is a little lower': run(more(100)) } },
    'hash-count': {
      hit: run(more(37), shape(512, 8)),
      misses: {
        'there are 39 words': run(more(36), shape(512, 8)),
        'there are 1,024 bits': run(more(37), shape(1024, 8)),
      },
    },
    megabytes: {
      hit: run(wish(10_000_000, 0.01)),
      misses: { 'the rate is 2 %': run(wish(10_000_000, 0.02)), 'it takes 18 MB': run(wish(10_000_000, 0.001)) },
    },
  };
  return { demo: bloomDemo, goals };
}

function cap(): DemoRuns {
  const [write, cut, read] = ['write', 'cut', 'read'].map((type) => (node) => ({ type, node }));
  const across = [write('n1'), cut('n3'), write('n1'), read('n3')];
  const goals = {
    old: { misses: { 'the read is on the side of the write': run(across.slice(0, -1), read('n2')) } },
    quorums: { misses: { 'the quorums do not overlap': run(across, { type: 'quorums', r: 1, w: 2 }) } },
    both: {
      hit: 'impossible',
      misses: {
        'the read fails': runWith({ r: 2, w: 2 }, across),
        'the partition has healed': run(across.slice(0, -1), { type: 'heal' }, read('n3')),
      },
    },
  } as const;
  return { demo: capDemo, goals, isSlow: true };
}

function cascade(): DemoRuns {
  const crash = (node) => ({ type: 'crash', node });
  const goals = {
    cascade: { misses: { 'two nodes crash': run(crash('A'), crash('B'), times(4, { type: 'overload' })) } },
    survive: { misses: { 'the capacity is higher': runWith({ pointsPerNode: 200, capacity: 1_800 }, crash('A')) } },
    limit: { misses: { 'there are 10 virtual nodes': runWith({ pointsPerNode: 10 }, crash('A'), crash('B')) } },
  };
  return { demo: cascadeDemo, goals };
}

function check(): DemoRuns {
  // The example is: write 1 from 2 to 8, read null from 12 to 17, read 1 from 19 to 23.
  const sequential = { type: 'load', example: 'sequential' };
  const firstRead = (value, start, end) => ({
    type: 'change',
    id: 1,
    operation: [1, 'read', null, null, value, 'ok', start, end],
  });
  const write = (value, answer) => ({
    type: 'change',
    id: 0,
    operation: [0, 'write', null, value, null, answer, 2, 8],
  });
  const repaired = [sequential, firstRead(1, 12, 17)];
  const goals = {
    edge: {
      hit: run(sequential, firstRead(null, 7, 17)),
      misses: { 'both ends move': run(sequential, firstRead(null, 7, 12)) },
    },
    break: {
      hit: run(repaired, firstRead(2, 12, 17)),
      misses: { 'the value of a write changes, which is no response': run(repaired, write(2, 'ok')) },
    },
    open: {
      hit: run(repaired, write(1, 'info')),
      misses: {
        'nobody reads its value': run(repaired, { type: 'add', operation: [2, 'write', null, 2, null, 'info', 3, 9] }),
      },
    },
    weaker: {
      hit: run(repaired, firstRead(null, 12, 17)),
      misses: {
        'the example is only loaded': run(sequential),
        'nobody wrote the value': run(repaired, firstRead(2, 12, 17)),
      },
    },
  };
  return { demo: checkDemo, goals };
}

function cms(): DemoRuns {
  const ALL = { type: 'read', lines: 3_000 };
  const CONSERVATIVE = { type: 'update', update: 'conservative' };
  const shape = (width, depth) => ({ type: 'shape', width, depth });
  const goals = {
    ghost: {
      hit: run({ type: 'ask', key: '/never/there' }),
      misses: { 'the key has occurred': run({ type: 'ask', key: '/' }) },
    },
    row: { hit: run(ALL, shape(256, 1)), misses: { 'there are four rows': run(ALL, shape(256, 4)) } },
    'top-ten': {
      hit: run(ALL, shape(128, 4), CONSERVATIVE),
      misses: { 'it takes 4,096 bytes': run(shape(256, 4), CONSERVATIVE, ALL) },
    },
    halved: {
      hit: run(ALL, shape(1024, 4), CONSERVATIVE),
      misses: { 'only a part of the log is read': run(shape(1024, 4), CONSERVATIVE) },
    },
  };
  return { demo: cmsDemo(new Report(accessLog())), goals };
}

function explain(): DemoRuns {
  const open = (sample) => ({ type: 'open', sample });
  const turn = (form) => ({ type: 'turn', form });
  const goals = {
    turned: {
      hit: run(turn('dense'), turn('sparse')),
      misses: {
        'it is not turned back': run(open('parquet-duckdb'), turn('bloom'), turn('half')),
        'another blob is turned back': run(turn('dense'), open('parquet-duckdb'), turn('bloom')),
      },
    },
    absent: {
      hit: run(open('guava'), { type: 'ask', key: 'nobody' }),
      misses: { 'the key was added': run(open('guava'), { type: 'ask', key: 'key:5' }) },
    },
    own: {
      hit: run({ type: 'drop', name: 'mine', data: SAMPLES[0].data }),
      misses: { 'it is a sample': run(open('guava')) },
    },
  };
  return { demo: explainDemo, goals };
}

function flp(): DemoRuns {
  const decision = deliveries('A>x A>y x>A y>A A>x A>y x>A y>A');
  const goals = {
    dance: { misses: { 'the state has not repeated yet': run(LIVELOCK.slice(0, -1)) } },
    escape: {
      misses: { 'the assumption comes after the decision': run(decision, { type: 'under', under: 'a pause' }) },
    },
  };
  return { demo: flpDemo, goals };
}

function generals(): DemoRuns {
  const rounds = (count) => times(count, { type: 'round' });
  const turn = (general) => ({ type: 'turn', general });
  const goals = {
    disobey: {
      misses: { 'the commander is the traitor': run({ type: 'generals', nodes: 3 }, turn(0), turn(2), rounds(3)) },
    },
    split: { misses: { 'there is one traitor': run(turn(0), turn(2), rounds(3)) } },
    sign: { misses: { 'they agree by luck': run(turn(0), rounds(3)) } },
  };
  return { demo: generalsDemo, goals };
}

function hashring(): DemoRuns {
  const strategy = (strategy) => ({ type: 'strategy', strategy });
  const points = (pointsPerNode) => ({ type: 'points', pointsPerNode });
  const add = (weight) => ({ type: 'add', id: 'cache-6', weight });
  const remove = (n) => ({ type: 'remove', id: `cache-${n}` });
  const goals = {
    'minimal-removal': {
      hit: run(strategy('rendezvous'), remove(2)),
      misses: {
        'a node is added': run(strategy('rendezvous'), add(1)),
        'most keys move': run(strategy('modulo'), remove(2)),
      },
    },
    'sole-heir': {
      hit: run(points(1), remove(1)),
      misses: { 'only one node is left': runWith({ nodes: ['cache-1', 'cache-2'] }, remove(1)) },
    },
    avalanche: {
      hit: run(strategy('modulo'), add(1)),
      misses: { 'a new strategy moves them': run(strategy('modulo')) },
    },
    'strong-node': {
      hit: run(strategy('maglev'), add(2)),
      misses: { 'it has three times the capacity': run(strategy('maglev'), add(3)) },
    },
    even: { hit: run(strategy('maglev')), misses: { 'there are four nodes': run(remove(1), strategy('maglev')) } },
  };
  return { demo: ringDemo, goals };
}

function hll(): DemoRuns {
  const add = (part, count) => ({ type: 'add', part, count });
  const seeds = Array.from({ length: 8 }, (_, i) => ({ type: 'seed', seed: i + 1 }));
  const goals = {
    again: {
      hit: runWith({ a: 100 }, { type: 'again' }),
      misses: { 'there are 99': runWith({ a: 99 }, { type: 'again' }) },
    },
    rank: { hit: run(add('a', 10_000), seeds), misses: { 'the ranks stay lower': run(add('a', 1_000)) } },
    precise: {
      hit: runWith({ precision: 12, a: 10_000 }, seeds),
      misses: { 'there are 9,999': runWith({ precision: 12, a: 9_999 }, seeds) },
    },
    'below-zero': {
      hit: runWith({ a: 1_000, b: 1_000 }, seeds),
      misses: { 'the days have much in common': runWith({ a: 1_000, b: 1_000, both: 1_000 }, seeds) },
    },
  };
  return { demo: hllDemo, goals };
}

function pacelc(): DemoRuns {
  const measure = (setting) => ({ type: 'measure', setting });
  const goals = {
    quick: { misses: { 'reads ask two nodes': run(measure('2-2')) } },
    later: { misses: { 'reads come too soon': runWith({ afterMs: 5 }, measure('1-1')) } },
    far: { misses: { 'the slow write is not linearizable': runWith({ delayMs: 200 }, measure('1-3')) } },
  };
  return { demo: pacelcDemo, goals, isSlow: true };
}

function pbft(): DemoRuns {
  const [ASK, ROUND, TIME] = ['ask', 'round', 'time'].map((type) => ({ type }));
  const solution = (id) => pbftDemo.goals.find((goal) => goal.id === id).solution().actions;
  const deliver = (kind, from, to, says) => ({ type: 'deliver', kind, from, to, says });
  const goals = {
    three: {
      misses: {
        'dune gets one vote': run(solution('three').toSpliced(-1, 0, deliver('PREPARE', 'bolt', 'dune', 'Ann'))),
      },
    },
    one: { hit: 'impossible', misses: { 'there are two traitors': runWith({ scene: 'two' }, solution('two')) } },
    two: {
      misses: {
        'it takes nine messages': runWith(
          { scene: 'two' },
          solution('two').toSpliced(-1, 0, deliver('PREPARE', 'bolt', 'corn', 'Ann')),
        ),
      },
    },
    silent: {
      misses: {
        'the view has changed, but the sale is not final': runWith(
          { scene: 'silent' },
          ASK,
          TIME,
          ROUND,
          TIME,
          times(4, ROUND),
        ),
      },
    },
  } as const;
  return { demo: pbftDemo, goals, isSlow: true };
}

function quorum(): DemoRuns {
  const [add, read] = ['add', 'read'].map((type) => (client) => ({ type, client }));
  const [crash, restart] = ['crash', 'restart'].map((type) => (node) => ({ type, node }));
  const goals = {
    siblings: { misses: { 'Bob reads first': run(add('Ada'), read('Bob'), add('Bob')) } },
    resolve: { misses: { 'the siblings are only read': run(add('Ada'), add('Bob'), read('Ada')) } },
    repair: {
      misses: {
        'a write updates it': runWith(
          { topic: 'repair' },
          crash('n3'),
          add('Ada'),
          read('Ada'),
          restart('n3'),
          add('Ada'),
          read('Ada'),
        ),
      },
    },
    handoff: {
      misses: {
        'the replica has missed nothing': runWith({ topic: 'handoff' }, add('Ada'), crash('n3'), restart('n3')),
      },
    },
    sloppy: {
      misses: {
        'the second crash follows the write': runWith({ topic: 'handoff' }, crash('n2'), add('Ada'), crash('n3')),
      },
    },
  };
  return { demo: quorumDemo, goals };
}

function tabs(): DemoRuns {
  const goals = {
    lost: {
      hit: run('send', 'cut'),
      misses: { 'the lost frame was refused': run(times(5, 'send'), times(4, 'deliver'), 'cut') },
    },
    gap: {
      hit: run('send', 'cut', 'reconnect', 'send', 'deliver'),
      misses: { 'the last frame is the lost one': run('send', 'send', 'deliver', 'cut', 'reconnect') },
    },
    full: {
      hit: run(times(5, 'send')),
      misses: { 'one frame is delivered first': run(times(4, 'send'), 'deliver', 'send') },
    },
  };
  return { demo: deliveryDemo, goals };
}

export const DEMO_RUNS: Readonly<Record<string, DemoRuns>> = {
  bloom: bloom(),
  cap: cap(),
  cascade: cascade(),
  check: check(),
  cms: cms(),
  explain: explain(),
  flp: flp(),
  generals: generals(),
  hashring: hashring(),
  hll: hll(),
  pacelc: pacelc(),
  pbft: pbft(),
  quorum: quorum(),
  tabs: tabs(),
};
