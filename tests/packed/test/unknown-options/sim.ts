import { seededRandom } from '@dsys/core';
import * as sim from '@dsys/sim';
import type { Rows } from './rows.ts';

const workload = { next: () => null, describe: () => ({ f: 'get' }) };
const core = { step: () => [], deadline: () => null, clone: () => core, fingerprint: () => '' };

export const system = {
  name: 'idle',
  nodes: ['n1', 'n2', 'n3'],
  protocol: { name: 'idle', recover: () => ({ core, outputs: [] }), fingerprintRecords: () => '' },
  options: () => ({}),
  workload: { ...workload, input: (_op, ref) => ({ type: 'get', ref }), outcome: () => ({ type: 'ok' }) },
};
const service = {
  name: 'idle',
  nodes: ['n1'],
  start: () => ({}),
  workload: { ...workload, ask: () => ({ type: 'ok' }) },
};

const BRIEF = { seed: 1, maxEvents: 5 };
const RUN = { version: 2, system: 'idle', seed: 1, options: { fused: true, clocks: {} }, actions: [], violation: null };
const DRAW = { seed: 1, scaleUs: 1_000 };
const RECURRING = { everyUs: [1, 2], forUs: [1, 2] };
const PLAN = { core: ['n1', 'n2'], outside: ['n3'], faults: [], flushUs: {}, idleUs: null };
const DEAD = { kind: 'dead', node: 'n3', afterUs: 0 };

const simulate = (options: object) => sim.simulate(system, { ...BRIEF, ...options });
const withProfile = (fields: object) => simulate({ profile: { ...sim.NO_FAULTS, ...fields } });

async function sleep(options: object): Promise<void> {
  let failure: unknown;
  const start = ({ clock }) => clock.sleep(1, options).catch((error) => (failure = error));
  await sim.simulateService({ name: 'sleeper', nodes: ['n1'], start }, BRIEF);
  if (failure !== undefined) throw failure;
}

export const rows: Rows = {
  simulate,
  'simulate: profile': withProfile,
  'simulate: profile.crash': (unknown) => withProfile({ crash: { ...RECURRING, ...unknown } }),
  'simulate: profile.bandwidth': (unknown) =>
    withProfile({ bandwidth: { bytesPerSecond: 1, queueBytes: 1, ...unknown } }),
  'simulate: tolerated': (tolerated) => simulate({ tolerated, profile: sim.NO_FAULTS }),
  'simulate: tolerated.mixes': (unknown) => simulate({ tolerated: { mixes: [{}, unknown] } }),
  'simulate: liveness': (liveness) => simulate({ liveness }),
  'simulate: liveness.plan': (unknown) => simulate({ liveness: { plan: { ...PLAN, ...unknown } } }),
  'simulate: liveness.plan.faults': (unknown) =>
    simulate({ liveness: { plan: { ...PLAN, faults: [{ ...DEAD, ...unknown }] } } }),
  'simulate: system': (unknown) => sim.simulate({ ...system, ...unknown }, BRIEF),
  'simulate: workload': (unknown) => sim.simulate({ ...system, workload: { ...system.workload, ...unknown } }, BRIEF),
  'new Simulation': (unknown) => new sim.Simulation(system, { ...BRIEF, ...unknown }),
  simulateService: (unknown) => sim.simulateService(service, { ...BRIEF, ...unknown }),
  'simulateService: system': (unknown) => sim.simulateService({ ...service, ...unknown }, BRIEF),
  'simulateService: limits': (limits) => sim.simulateService({ ...service, limits }, BRIEF),
  'ServiceClock.sleep': sleep,

  simulateSeeds: (unknown) => sim.simulateSeeds(system, unknown),
  'simulateSeeds: minimumActivity': (unknown) =>
    sim.simulateSeeds(system, { minimumActivity: { ...sim.MINIMUM_ACTIVITY, ...unknown } }),
  simulateServiceSeeds: (unknown) => sim.simulateServiceSeeds(service, unknown),
  reportOf: (unknown) => sim.reportOf(simulate({}), undefined, { ...sim.MINIMUM_ACTIVITY, ...unknown }),
  reproduceSeed: (unknown) => sim.reproduceSeed(system, { ...BRIEF, ...unknown }),
  'reproduceSeed: limits': (unknown) => sim.reproduceSeed(system, BRIEF, unknown),
  reproduceServiceSeed: (unknown) => sim.reproduceServiceSeed(service, { ...BRIEF, ...unknown }),
  'reproduceServiceSeed: limits': (unknown) => sim.reproduceServiceSeed(service, BRIEF, unknown),

  drawProfile: (unknown) => sim.drawProfile(seededRandom(1), 1_000, unknown),
  profileNamed: (unknown) => sim.profileNamed({ ...DRAW, ...unknown }, 'mild'),
  profileAlone: (unknown) => sim.profileAlone({ ...DRAW, ...unknown }, null),

  replay: (unknown) => sim.replay(system, RUN, unknown),
  replayService: (unknown) => sim.replayService(service, RUN, unknown),
  shrink: (unknown) => sim.shrink(system, RUN, unknown),
  shrinkService: (unknown) => sim.shrinkService(service, RUN, unknown),
  traceOf: (unknown) => sim.traceOf(system, RUN, {}, unknown),
  transcript: (unknown) => sim.transcript([], unknown),
  transcriptOf: (unknown) => sim.transcriptOf(system, RUN, unknown),
  toTestSource: (unknown) => sim.toTestSource(RUN, { from: './system.js', ...unknown }),
  'toTestSource: simulation': (simulation) => sim.toTestSource(RUN, { from: './system.js', simulation }),

  'new World': (unknown) => new sim.World(system, unknown),
  'new World: budget': (budget) => new sim.World(system, { budget }),
  'new World: budget.asks': (unknown) =>
    new sim.World(system, { budget: { asks: [{ node: 'n1', client: 1, op: null, ...unknown }] } }),
  'new ServiceWorld': (unknown) => new sim.ServiceWorld(service, unknown),

  'new Tracer': 'It takes formatters, which the user implements.',
  traceOfService: 'It takes a saved run, and formatters that the user implements.',
  hasKind: 'It inspects a profile, which `simulate` checks.',
  runOf: 'It takes the result of a simulation.',
  violationOf: 'It takes the verdict of a checker, which has further fields.',
  'Summary.add': 'It takes the report of a seed.',
  summaryLines: 'It takes the totals of a batch.',
};
