/** The phases of a recorded run: initial reads, clients under faults, recovery, final reads, and the check. */
import { randomInt } from 'node:crypto';
import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { type Random, seededRandom, split, unit } from '@dsys/codec/random';
import type { Cluster } from '../cluster-types.js';
import { ChaosError } from '../errors.js';
import type { RecordOptions, RecordResult } from '../run-types.js';
import type { FaultContext } from '../schedule.js';
import { requireFunctions, requireIntegers, requireNumbers } from '../validation.js';
import type { Workload, WorkloadClient } from '../workloads/types.js';
import { Recorder } from './recorder.js';
import { RUN_OPTION_NAMES, Run } from './run.js';
import { abortable, sleep, until } from './waiting.js';

const NAMES: OptionNames<RecordOptions> = {
  ...RUN_OPTION_NAMES,
  workload: true,
  faults: true,
  clients: true,
  intervalMs: true,
  seed: true,
  isDefiniteFailure: true,
};

/**
 * Runs concurrent clients under a fault schedule, ends the faults, reads the final state, and checks the history.
 * Assert that the verdict is `ok`: a run with too little progress is `unknown`.
 *
 * @throws ChaosError if the system already holds data, or a network fault cannot take effect.
 * @example
 * ```ts
 * import { cluster, randomFaults, record, setWorkload } from '@dsys/chaos';
 *
 * const system = await cluster({ nodes: { app: { command: ({ listenPort, dir }) => ['node', 'app.js', listenPort, dir] } } });
 * const url = `http://${system.nodes.app.address}/items`;
 * const { summary } = await record(system, {
 *   workload: setWorkload({
 *     add: (item, { signal }) => fetch(`${url}/${item}`, { method: 'PUT', signal }),
 *     read: async ({ signal }) => (await fetch(url, { signal })).json(),
 *   }),
 *   faults: randomFaults({ kinds: ['kill'] }),
 * });
 * console.log(summary);
 * await system.close();
 * ```
 * @category Recording
 */
export async function record(cluster: Cluster, options: RecordOptions): Promise<RecordResult> {
  const run = new Run(cluster, resolveOptions('record', options, NAMES, { strict: true }));
  const {
    workload,
    faults = ({ progress }) => progress(10 * run.minSuccesses),
    clients: clientCount = 5,
    intervalMs = 20,
    seed = randomInt(2 ** 32),
    isDefiniteFailure = () => false,
  } = options;
  if (typeof workload?.step !== 'function') throw wrongType('workload', 'a workload, such as setWorkload(…)', workload);
  requireFunctions({ faults, isDefiniteFailure });
  requireIntegers({ clients: clientCount }, 1, 10_000);
  requireNumbers({ intervalMs }, 0);
  const random = seededRandom(seed);
  const recorder = new Recorder(run, isDefiniteFailure);
  const clients = Array.from({ length: clientCount }, (_, i) => recorder.client(i, split(random, `client ${i}`)));
  let isScheduleDone = false;

  async function runClient(client: WorkloadClient): Promise<void> {
    while (!isScheduleDone) {
      await workload.step(client);
      await client.sleep(client.below(Math.round(2 * intervalMs) + 1));
    }
  }

  async function runSchedule(): Promise<void> {
    await run.attempt(() => faults(faultContext(run, recorder, split(random, 'faults'))));
    isScheduleDone = true;
    await run.attempt(() => cluster.recover());
  }

  async function runPhases(): Promise<void> {
    await observe('initial', workload, clients, run);
    const [leftover] = workload.check(recorder.history).anomalies;
    if (leftover !== undefined)
      throw new ChaosError(
        'not-empty',
        `The system already holds data; use a new cluster or other keys. ${leftover.explanation[0]}`,
      );
    await abortable(Promise.all([runSchedule(), ...clients.map(runClient)]), run.signal);
    await observe('final', workload, clients, run);
  }

  await run.execute(() => recorder.status(), runPhases);
  return resultOf(run, recorder, workload, seed);
}

/** Reads the whole state. The clients take turns, because each may use another node. */
async function observe(phase: string, workload: Workload, clients: WorkloadClient[], run: Run): Promise<void> {
  const deadline = performance.now() + run.waitTimeoutMs;
  for (let turn = 0; !(await workload.observe(clients[turn % clients.length]!)); turn++) {
    if (performance.now() > deadline)
      throw new ChaosError('timeout', `The ${phase} state could not be read within ${run.waitTimeoutMs} ms.`);
    await sleep(100, run.signal);
  }
}

function faultContext({ cluster, waitTimeoutMs, signal }: Run, { counts }: Recorder, random: Random): FaultContext {
  return {
    cluster,
    random: () => unit(random),
    sleep: (ms) => sleep(ms, signal),
    until(what, check) {
      requireFunctions({ check });
      return until(what, check, waitTimeoutMs, signal);
    },
    async progress(count) {
      requireIntegers({ count }, 1);
      // The timeout applies to a stall, so that a large count can take any time.
      for (const target = counts.ok + count; counts.ok < target; ) {
        const before = counts.ok;
        await until('an operation to succeed', () => counts.ok > before, waitTimeoutMs, signal);
      }
    },
  };
}

function resultOf(run: Run, recorder: Recorder, workload: Workload, seed: number): RecordResult {
  const { history, counts } = recorder;
  const endedAt = performance.now();
  const { anomalies, successes, isUndecided } = workload.check(history);
  run.requireSuccesses(successes);
  if (isUndecided) run.problems.push('The checker reached its step limit; use fewer clients or more keys.');
  let verdict: RecordResult['verdict'] = run.problems.length > 0 ? 'unknown' : 'ok';
  if (anomalies.length > 0) verdict = 'illegal';
  const anomalous = new Set(anomalies.flatMap(({ invocations }) => invocations));
  const samples = [...recorder.samples].map(([index, sample]) => ({ ...sample, isAnomalous: anomalous.has(index) }));
  const found = anomalies.map(({ name }) => name).join(', ') || 'no anomaly';
  const summary = run.finish({
    title: `Workload: ${workload.name}`,
    verdict,
    headline: `found ${found}. ${recorder.status()}. To repeat the schedule, pass { seed: ${seed} }.`,
    sections: anomalies.map(({ name, title, explanation }) => ({ heading: `${name}: ${title}`, lines: explanation })),
    series: [{ name: 'All clients', samples }],
    startedAt: history[0]?.time ?? endedAt,
    endedAt,
  });
  return { verdict, summary, anomalies, counts, history, seed };
}
