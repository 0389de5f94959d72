/** Reduces failing runs to one short run. */
import { parseAction, shrink, type TimedAction } from '@dsys/sim';
import { Cluster } from './cluster.ts';
import type { Meter } from './meter.ts';
import type { Plan } from './plan.ts';
import type { Violation } from './properties.ts';
import { Recovery, SHORT_TIMEOUT_SECONDS, TIMEOUT_SECONDS } from './recovery.ts';
import { type Subject, systemOf } from './system.ts';

/** A shrunk run is only locally minimal, so several are shrunk, and the shortest is kept. */
const CANDIDATES = 3;
const COST_PER_CANDIDATE = 25_000;
const COST_FOR_LIVENESS = 40_000;

export interface FailingRun {
  readonly plan: Plan;
  readonly isFused: boolean;
  readonly actions: readonly TimedAction[];
  readonly violation: Violation;
  /** For a liveness failure, the positions in `actions` of the fault-free phase and of the request that is stuck. */
  readonly recoveryStart: number | null;
  readonly requestStart: number | null;
}

export function failingRunOf(cluster: Cluster): FailingRun {
  const { plan, isFused, actions, violation, isUnsafe, recoveryStart, requestStart } = cluster;
  return {
    plan,
    isFused,
    actions,
    violation: violation!,
    recoveryStart: isUnsafe ? null : recoveryStart,
    requestStart,
  };
}

/** Prefers a safety violation, because it explains more than a lack of progress does. */
export function shortestOf(subject: Subject, runs: readonly FailingRun[], meter: Meter): FailingRun {
  const sizeOf = ({ plan, actions, recoveryStart }: FailingRun): number =>
    plan.nodes.length * (recoveryStart ?? actions.length);
  const bySize = runs.toSorted((a, b) => sizeOf(a) - sizeOf(b));

  const unsafe = bySize.filter(({ recoveryStart }) => recoveryStart === null).slice(0, CANDIDATES);
  if (unsafe.length === 0) return shrinkFaults(subject, bySize[0]!, meter.signalAfter(COST_FOR_LIVENESS));
  return unsafe
    .map((run) => shrinkActions(subject, run, meter.signalAfter(COST_PER_CANDIDATE)))
    .sort((a, b) => a.actions.length - b.actions.length)[0]!;
}

function shrinkActions(subject: Subject, run: FailingRun, signal: AbortSignal): FailingRun {
  const recorded = { seed: null, options: { fused: run.isFused, clocks: {} }, actions: run.actions };
  const { options, actions, violation } = shrink(systemOf(subject, run.plan), recorded, { signal });
  return {
    ...run,
    isFused: options.fused === true,
    actions: actions.map(([at, id]) => ({ at, action: parseAction(id) })),
    violation: { ...run.violation, text: violation!.detail },
  };
}

/** Removing a delivery can stall any protocol. So this removes only faults, and runs the fault-free phase again. */
function shrinkFaults(subject: Subject, run: FailingRun, signal: AbortSignal): FailingRun {
  const system = systemOf(subject, run.plan);

  function failureAfter(faults: readonly TimedAction[], timeoutSeconds: number): FailingRun | null {
    const trial = new Cluster(system, run.plan).run((cluster) => {
      for (const { at, action } of faults) {
        cluster.world.advance(at);
        cluster.perform(action);
      }
      new Recovery(cluster).run(timeoutSeconds);
    });
    return !trial.isUnsafe && trial.violation?.property === run.violation.property ? failingRunOf(trial) : null;
  }

  let faults = run.actions.slice(0, run.recoveryStart!);
  for (let size = faults.length; size >= 1; size = Math.floor(size / 2)) {
    for (let end = faults.length; end > 0 && !signal.aborted; end = Math.min(end - size, faults.length)) {
      const fewer = faults.toSpliced(Math.max(0, end - size), Math.min(size, end));
      const failure = failureAfter(fewer, SHORT_TIMEOUT_SECONDS);
      if (failure !== null) faults = failure.actions.slice(0, failure.recoveryStart!);
    }
  }

  // The shrunk run may be merely slow.
  return failureAfter(faults, TIMEOUT_SECONDS) ?? run;
}
