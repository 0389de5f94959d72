/**
 * Shrinks a stall. Removing actions would prove nothing, because any protocol stalls if enough of its messages are
 * dropped. So each step removes one fault from the plan and simulates the seed again.
 */
import { STALLED } from '../checking/violation.ts';
import type { ShrinkOptions } from '../runs/shrink.ts';
import type { SimulateOptions } from '../simulate-options.ts';
import type { SimulationResult } from '../simulation-result.ts';
import type { LivenessHooks, LivenessOptions, LivenessPlan } from './types.ts';

/** Yields the options to simulate, and returns the recorded result of the simplest ones that still stall. */
export function* shrinkingPlan(
  system: LivenessHooks,
  stalled: Pick<NonNullable<SimulationResult['liveness']>, 'options' | 'plan'>,
  { replays: maxReplays = 20_000, signal, onProgress }: ShrinkOptions,
): Generator<SimulateOptions, SimulationResult, SimulationResult> {
  let { options, plan } = stalled;
  let replays = 0;
  const isExcluded = (each: LivenessPlan): boolean => system.excludesPlan?.(each) === true;

  // Repeat until nothing changes, because a simpler run may need fewer faults.
  for (let before: SimulateOptions | null = null; before !== options;) {
    before = options;
    for (const simplify of simplifications(options, plan)) {
      if (replays >= maxReplays || signal?.aborted === true) break;
      replays++;
      const candidate = simplify(options, plan);
      const { violation, liveness, actions } = yield { ...candidate, record: onProgress !== undefined };
      if (violation?.invariant !== STALLED) continue;
      // Even a correct system may stall under a plan that it excludes, so such a replay would outlast the bug.
      if (isExcluded(liveness!.plan) && !isExcluded(plan)) continue;

      options = candidate;
      plan = liveness!.plan;
      onProgress?.({ actions: actions.length, replays });
    }
  }

  const result = yield { ...options, record: true };
  if (result.violation?.invariant !== STALLED) {
    throw new RangeError(`cannot shrink the stall of seed ${options.seed}, because the seed no longer stalls`);
  }
  return result;
}

type Simplification = (options: SimulateOptions, plan: LivenessPlan) => SimulateOptions;

/** Returns one step for each thing that can go: the random faults, the idle period, a lasting fault or a slow disk. */
function simplifications({ maxUs }: SimulateOptions, { idleUs, faults, flushUs }: LivenessPlan): Simplification[] {
  const ofPlan =
    (change: (plan: LivenessPlan) => Partial<LivenessPlan>): Simplification =>
    (options, plan) => {
      const given = options.liveness === true ? {} : (options.liveness as LivenessOptions);
      return { ...options, liveness: { ...given, plan: { ...plan, ...change(plan) } } };
    };

  const withoutRandomFaults: Simplification = (options) => ({ ...options, maxUs: 0 });
  return [
    ...(maxUs === 0 ? [] : [withoutRandomFaults]),
    ...(idleUs === null ? [] : [ofPlan(() => ({ idleUs: null }))]),
    ...faults.map((fault) => ofPlan((plan) => ({ faults: plan.faults.filter((each) => each !== fault) }))),
    ...Object.keys(flushUs).map((id) => ofPlan(({ flushUs: { [id]: _removed, ...others } }) => ({ flushUs: others }))),
  ];
}
