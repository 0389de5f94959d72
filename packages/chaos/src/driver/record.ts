/** Records a run: its options, the context of its schedule, and its verdict. */
import { randomInt } from 'node:crypto';
import { abortable, type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { type Random, seededRandom, split, unit } from '@dsys/codec/random';
import type { Cluster } from '../cluster-types.ts';
import type { RecordOptions, RecordResult } from '../run-types.ts';
import type { FaultContext } from '../schedule.ts';
import { requireFunctions, requireIntegers, requireNumbers } from '../validation.ts';
import type { Findings } from '../workloads/types.ts';
import { Holds } from './holds.ts';
import { Phases } from './phases.ts';
import { Recorder } from './recorder.ts';
import { RUN_OPTION_NAMES, Run } from './run.ts';
import { sleep, until } from './waiting.ts';

const NAMES: OptionNames<RecordOptions> = {
  ...RUN_OPTION_NAMES,
  workload: true,
  faults: true,
  settle: true,
  settleMs: true,
  clients: true,
  intervalMs: true,
  seed: true,
  isDefiniteFailure: true,
};

/**
 * Runs concurrent clients under a fault schedule, and checks their history. After the faults, every client must complete
 * each kind of operation, and read the final state. Assert that the verdict is `ok`: a run that proves too little is
 * `unknown`.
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
 *     read: ({ signal }) => fetch(url, { signal }),
 *   }),
 *   faults: randomFaults({ kinds: ['kill'] }),
 * });
 * console.log(summary);
 * await system.close();
 * ```
 * @category Recording
 */
export async function record(cluster: Cluster, options: RecordOptions): Promise<RecordResult> {
  const run = new Run(cluster, resolveOptions('record', options, NAMES));
  const {
    workload,
    faults = ({ progress }) => progress(10 * run.minSuccesses),
    settle = () => undefined,
    settleMs = 5000,
    clients: clientCount = 5,
    intervalMs = 20,
    seed = randomInt(2 ** 32),
    isDefiniteFailure = () => false,
  } = options;
  if (typeof workload?.step !== 'function') throw wrongType('workload', 'a workload, such as setWorkload(…)', workload);

  requireFunctions({ faults, settle, isDefiniteFailure });
  requireIntegers({ clients: clientCount }, 1, 10_000);
  requireNumbers({ intervalMs, settleMs }, 0);

  const random = seededRandom(seed);
  const recorder = new Recorder(run, isDefiniteFailure);
  const holds = new Holds(run, recorder.history, clientCount);
  const clients = Array.from({ length: clientCount }, (_, i) => ({
    ...recorder.client(i, split(random, `client ${i}`)),
    hold: (maxMs: number) => holds.hold(maxMs),
  }));
  const phases = new Phases(run, recorder, workload, clients);
  const context: FaultContext = {
    ...faultContext(run, recorder, holds, split(random, 'faults')),
    awaitRecovery: () => phases.awaitRecovery({ isLast: false }),
  };
  let phase = '';

  async function runPhases(): Promise<void> {
    await phases.readInitialState();
    await phases.runClients(() => faults(context), intervalMs);
    phase = '; waiting for the system to settle';
    // A timeout here skips the final reads, because they would report delayed writes as lost.
    await abortable(settle(context), run.signal);
    await abortable(workload.settle?.(context), run.signal);
    await phases.readFinalState(settleMs);
  }

  await run.execute(() => `${recorder.status()} (seed ${seed})${phase}`, runPhases);
  return resultOf(run, recorder, workload.name, phases.findings(), seed);
}

function faultContext(run: Run, { counts }: Recorder, holds: Holds, random: Random): FaultContext {
  const { cluster, waitTimeoutMs, signal } = run;
  return {
    cluster,
    random: () => unit(random),
    note: (line) => void run.notes.add(line),
    async sleep(ms) {
      await sleep(ms, signal);
      await holds.waitForHolder();
    },
    until(what, check, timeoutMs = waitTimeoutMs) {
      requireFunctions({ check });
      requireNumbers({ timeoutMs }, 1);
      return until(what, check, timeoutMs, signal);
    },
    async progress(count) {
      requireIntegers({ count }, 1);
      holds.progressWaits++;
      try {
        // The timeout applies to a stall, so that a large count can take any time.
        for (const target = counts.ok + count; counts.ok < target;) {
          const before = counts.ok;
          await until('an operation to succeed', () => counts.ok > before, waitTimeoutMs, signal);
        }
      } finally {
        holds.progressWaits--;
      }
      await holds.waitForHolder();
    },
  };
}

function resultOf(run: Run, recorder: Recorder, workload: string, findings: Findings, seed: number): RecordResult {
  const { history, counts } = recorder;
  const endedAt = history.at(-1)?.time ?? performance.now();
  const { successes, isUndecided } = findings;
  const anomalies = [...findings.anomalies, ...recorder.anomalies()];
  run.requireSuccesses(successes);
  if (isUndecided) run.problems.push('The checker reached its step limit; use fewer clients or more keys.');

  let verdict: RecordResult['verdict'] = run.problems.length > 0 ? 'unknown' : 'ok';
  if (anomalies.length > 0) verdict = 'illegal';
  const anomalous = new Set(anomalies.flatMap(({ invocations }) => invocations));
  const samples = [...recorder.samples].map(([index, sample]) => ({ ...sample, isAnomalous: anomalous.has(index) }));
  const found = anomalies.map(({ name }) => name).join(', ') || 'no anomaly';
  const { summary, faults } = run.finish({
    title: `Workload: ${workload}`,
    verdict,
    headline: `found ${found}. ${recorder.status()}. To repeat the schedule, pass { seed: ${seed} }.`,
    sections: anomalies.map(({ name, title, explanation }) => ({ heading: `${name}: ${title}`, lines: explanation })),
    series: [{ name: 'All clients', samples }],
    startedAt: history[0]?.time ?? endedAt,
    endedAt,
  });
  return { verdict, summary, anomalies, counts, faults, history, seed };
}
