/** Looks for runs that violate a property. */
import type { Stage } from '../model.ts';
import { Cluster } from './cluster.ts';
import type { Meter } from './meter.ts';
import { type Plan, planOf } from './plan.ts';
import { Recovery, TIMEOUT_SECONDS } from './recovery.ts';
import { Scheduler } from './scheduler.ts';
import { type FailingRun, failingRunOf } from './shrink.ts';
import { type Subject, systemOf } from './system.ts';

/** The cost of a search that finds nothing. */
export const BUDGET = 80_000;
/** After the first safety violation, the search continues for this long, to find a simpler one. */
const SECOND_LOOK = 15_000;
/** The cost of creating a cluster, which also bounds the number of runs. */
const COST_PER_RUN = 5;

export interface Findings {
  readonly failures: readonly FailingRun[];
  readonly runs: number;
  readonly events: number;
}

export function search(subject: Subject, stage: Stage, seedSet: number, meter: Meter, maxFailures = 20): Findings {
  const failures: FailingRun[] = [];
  let [runs, events, end] = [0, 0, BUDGET];
  while (meter.spent < end && failures.length < maxFailures) {
    const cluster = simulate(subject, planOf(stage, runs++, seedSet));
    meter.spend(COST_PER_RUN);
    events += cluster.actions.length;
    if (cluster.violation === null) continue;
    if (cluster.isUnsafe) end = Math.min(end, meter.spent + SECOND_LOOK);
    failures.push(failingRunOf(cluster));
  }
  return { failures, runs, events };
}

function simulate(subject: Subject, plan: Plan): Cluster {
  return new Cluster(systemOf(subject, plan), plan).run((cluster) => {
    new Scheduler(cluster).run();
    if (plan.recovery !== null) new Recovery(cluster).run(TIMEOUT_SECONDS);
  });
}
