/** Controlled experiments, after "ChAP: Chaos Automation Platform" (Netflix Technology Blog, 2017). */
import { abortable, isFailedAssertion, isProgrammingError, type OptionNames, resolveOptions } from '@dsys/codec';
import { Budget } from '../budget.ts';
import type { Cluster } from '../cluster-types.ts';
import { messageOf, messageWithPlace } from '../errors.ts';
import { percentiles, type Sample } from '../report/summary.ts';
import type { ExperimentOptions, ExperimentResult, InstanceStats } from '../run-types.ts';
import { requireFunctions, requireIntegers, requireNumbers, requireOneOf } from '../validation.ts';
import { requireSuccess } from '../workloads/results.ts';
import { RUN_OPTION_NAMES, Run } from './run.ts';
import { sleep, until, withTimeout } from './waiting.ts';

const NAMES: OptionNames<ExperimentOptions> = {
  ...RUN_OPTION_NAMES,
  control: true,
  experiment: true,
  request: true,
  fault: true,
  durationMs: true,
  requestsPerSecond: true,
  budget: true,
  maxSlowdownMs: true,
};

interface Instance<Id extends string = string> {
  readonly id: Id;
  readonly name: string;
  readonly samples: Sample[];
}

/**
 * Sends the same load to two instances of a service, injects a fault into one, and compares their errors and latencies.
 * It ends the fault as soon as the budget is exceeded.
 *
 * @example
 * ```ts
 * import { type Cluster, experiment } from '@dsys/chaos';
 *
 * declare const system: Cluster<'a' | 'b' | 'cache'>;
 * const { summary } = await experiment(system, {
 *   control: 'a',
 *   experiment: 'b',
 *   request: (id, { signal }) => fetch(`http://${system.nodes[id].address}/home`, { signal }),
 *   fault: (id) => system.partition(id, 'cache'),
 * });
 * console.log(summary);
 * ```
 * @category Experiments
 */
export async function experiment<Id extends string>(
  cluster: Cluster<Id>,
  options: ExperimentOptions<NoInfer<Id>>,
): Promise<ExperimentResult> {
  const run = new Run(cluster, resolveOptions('experiment', options, NAMES));
  const {
    request,
    fault,
    durationMs = 10_000,
    requestsPerSecond = 20,
    budget: limit = 10,
    maxSlowdownMs = 500,
  } = options;

  const candidates = cluster.ids.filter((id) => id !== options.control);
  requireOneOf({ control: options.control }, cluster.ids);
  requireOneOf({ experiment: options.experiment }, candidates);
  requireFunctions({ request, fault });
  requireNumbers({ durationMs, maxSlowdownMs }, 1);
  requireNumbers({ requestsPerSecond }, 0.1, 1000);
  requireIntegers({ budget: limit }, 0);

  const budget = new Budget(limit, maxSlowdownMs);
  const control: Instance<Id> = { id: options.control, name: `Control (${options.control})`, samples: [] };
  const treated: Instance<Id> = { id: options.experiment, name: `Experiment (${options.experiment})`, samples: [] };
  let problem: string | undefined;

  async function send(id: Id): Promise<void> {
    try {
      await withTimeout(async (signal) => requireSuccess(await request(id, { signal })), run.timeoutMs, run.signal);
    } catch (error) {
      if (isFailedAssertion(error)) problem ??= `An assertion failed in a request to ${id}: ${messageWithPlace(error)}`;
      if (isProgrammingError(error)) problem ??= `A request to ${id} has a bug: ${messageWithPlace(error)}`;
      throw error;
    }
  }

  async function comparePair(): Promise<boolean> {
    const pair = await Promise.all([measure(() => send(control.id)), measure(() => send(treated.id))]);
    if (budget.isSpent) return false; // The fault has ended, so this pair does not count.
    control.samples.push(pair[0]);
    treated.samples.push(pair[1]);
    budget.add(...pair);
    return !budget.isSpent;
  }

  async function runPhases(): Promise<void> {
    for (const { id } of [control, treated]) {
      await until(`a successful request to ${id}`, () => send(id).then(() => true), run.waitTimeoutMs, run.signal);
    }
    await run.attempt(async () => {
      await abortable(fault(treated.id), run.signal);
      await repeatAtRate(comparePair, requestsPerSecond, durationMs, run.signal);
    });
    await cluster.recover();
  }

  const startedAt = performance.now();
  await run.execute(() => budget.status(), runPhases);
  if (problem !== undefined) run.problems.push(`${problem}. If the budget covers that, throw an ordinary Error.`);
  return resultOf(run, budget, [control, treated], startedAt);
}

async function measure(call: () => Promise<void>): Promise<Sample> {
  const time = performance.now();
  const error = await call().then(() => undefined, messageOf);
  return { time, latencyMs: performance.now() - time, outcome: error === undefined ? 'ok' : 'fail', error };
}

/** Starts `task` at a fixed rate, without waiting for earlier ones. Returns as soon as one of them returns false. */
async function repeatAtRate(
  task: () => Promise<boolean>,
  perSecond: number,
  durationMs: number,
  signal: AbortSignal,
): Promise<void> {
  const stop = new AbortController();
  const stopped = AbortSignal.any([signal, stop.signal]);
  const tasks: Promise<unknown>[] = [];
  let dueAt = performance.now();
  try {
    for (let i = 0; i < (durationMs * perSecond) / 1000; i++) {
      tasks.push(task().then((shouldContinue) => shouldContinue || stop.abort()));
      // A late timer extends the run. Catching up would send a burst.
      const now = performance.now();
      dueAt = Math.max(now, dueAt + 1000 / perSecond);
      await sleep(dueAt - now, stopped);
    }
    await abortable(Promise.all(tasks), stopped);
  } catch (error) {
    if (!stop.signal.aborted) throw error;
  }
}

function resultOf(run: Run, budget: Budget, instances: [Instance, Instance], startedAt: number): ExperimentResult {
  const [control, treated] = [statsOf(instances[0]), statsOf(instances[1])];
  if (2 * control.errors > control.requests) {
    run.problems.push('Most requests to the control failed; the fault must affect only the experiment instance.');
  }

  let verdict: ExperimentResult['verdict'] = 'aborted';
  if (!budget.isSpent) {
    run.requireSuccesses({ 'requests to the control': control.requests - control.errors });
    verdict = run.problems.length > 0 ? 'unknown' : 'ok';
  }

  const lines = [control, treated].map(
    ({ requests, errors, p50Ms, p99Ms }, i) =>
      `${instances[i]!.name}: ${errors} of ${requests} requests failed; median ${p50Ms} ms, 99th percentile ${p99Ms} ms`,
  );
  const { summary, faults } = run.finish({
    title: 'Controlled experiment',
    verdict,
    headline: `${budget.status()}.`,
    sections: [{ heading: 'Comparison', lines }],
    series: instances,
    startedAt,
    endedAt: performance.now(),
  });
  return { verdict, summary, faults, control, experiment: treated };
}

function statsOf({ samples }: Instance): InstanceStats {
  const errors = samples.filter(({ outcome }) => outcome !== 'ok').length;
  return { requests: samples.length, errors, ...percentiles(samples) };
}
