import { type OptionNames, resolveOptions, withoutUndefined } from '@dsys/codec';
import type { ProtocolTypes } from '@dsys/core';
import { checkObject } from '../checked.ts';
import { JUDGED } from '../checking/violation.ts';
import { type Run, replayActions, runOf } from '../runs/run.ts';
import { type ShrinkOptions, shrink, shrinking } from '../runs/shrink.ts';
import {
  SERVICE_OPTION_NAMES,
  type SimulateServiceOptions,
  shrinkService,
  simulateService,
} from '../services/simulate.ts';
import type { ServiceSystem } from '../services/system.ts';
import { knownOptions, SIMULATE_OPTION_NAMES, type SimulateOptions } from '../simulate-options.ts';
import { simulate } from '../simulation.ts';
import type { SimulationResult } from '../simulation-result.ts';
import type { System } from '../system.ts';
import { type Judge, reportOf, violationOf } from './seed-report.ts';

/** A replayable run of a failing seed. */
export interface ReproducedSeed {
  /** The run, shrunk if possible. */
  readonly run: Run;
  /** The reason why the run could not be shrunk, or null if it was shrunk. */
  readonly whole: string | null;
}

/** Options of {@link reproduceSeed}. */
export interface ReproduceOptions {
  /** History checker that is applied at the end of the run. Default: none. */
  readonly judge?: Judge | undefined;
  /** Stops shrinking. The shortest run found so far is returned. */
  readonly signal?: AbortSignal | undefined;
  /** Progress callback, as in {@link ShrinkOptions}. */
  readonly onProgress?: ShrinkOptions['onProgress'] | undefined;
}

const LIMIT_NAMES: OptionNames<ReproduceOptions> = { judge: true, signal: true, onProgress: true };

/** Reruns a failing seed with recording enabled, and shrinks the run. Returns null if the seed does not fail. */
export function reproduceSeed<V extends ProtocolTypes, Op>(
  system: System<V, Op>,
  options: SimulateOptions,
  limits: ReproduceOptions = {},
): ReproducedSeed | null {
  checkObject('limits', limits);
  const { judge, ...how } = resolveOptions('reproduceSeed', limits, LIMIT_NAMES);
  knownOptions('reproduceSeed', options, SIMULATE_OPTION_NAMES);
  const result = simulate(system, { ...options, record: true });
  const whole = wholeRun(system, result, judge);
  if (whole === null) return null;

  const forShrinking = limitsOf(how);
  try {
    if (whole.violation?.invariant !== JUDGED) {
      return { run: shrink(system as System<V>, result, forShrinking), whole: null };
    }
    return { run: shrinkWithChecker(system as System<V>, result, judge!, forShrinking), whole: null };
  } catch (error) {
    return { run: whole, whole: (error as Error).message };
  }
}

/** Like {@link reproduceSeed}, for services. A run that only the `judge` rejects is not shrunk. */
export async function reproduceServiceSeed<S, Op>(
  system: ServiceSystem<S, Op>,
  options: SimulateOptions,
  limits: ReproduceOptions = {},
): Promise<ReproducedSeed | null> {
  checkObject('limits', limits);
  const { judge, ...how } = resolveOptions('reproduceServiceSeed', limits, LIMIT_NAMES);
  knownOptions<SimulateServiceOptions>('reproduceServiceSeed', options, SERVICE_OPTION_NAMES);
  const result = await simulateService(system, { ...options, record: true });
  const whole = wholeRun(system, result, judge);
  if (whole === null) return null;
  if (whole.violation?.invariant === JUDGED) {
    return { run: whole, whole: 'the violation is visible only in the complete history' };
  }

  try {
    return { run: await shrinkService(system, result, limitsOf(how)), whole: null };
  } catch (error) {
    return { run: whole, whole: (error as Error).message };
  }
}

function limitsOf({ signal, onProgress }: Omit<ReproduceOptions, 'judge'>): ShrinkOptions {
  return { ...(signal !== undefined && { signal }), ...(onProgress !== undefined && { onProgress }) };
}

function wholeRun(system: { readonly name: string }, result: SimulationResult, judge: Judge | undefined): Run | null {
  const { violation } = reportOf(result, judge);
  return violation === null ? null : { ...runOf(system, result), violation };
}

/** Checking a history takes longer than a replay, so the replay limit is lower. */
const MAX_CHECKED_REPLAYS = 3_000;

/** Like `shrink`, but runs the history checker at the end of each replay. */
function shrinkWithChecker<V extends ProtocolTypes>(
  system: System<V>,
  result: SimulationResult,
  judge: Judge,
  limits: ShrinkOptions,
): Run {
  const steps = shrinking(system.name, result, { replays: MAX_CHECKED_REPLAYS, ...withoutUndefined(limits) });
  let next = steps.next();
  while (next.done !== true) {
    const { options, actions, guess } = next.value;
    const replayed = replayActions(system, options, actions, { guess, seed: result.seed });
    const violation = replayed.violation ?? violationOf(judge(replayed.world.history()));
    next = steps.next({ ...replayed, violation });
  }
  return next.value;
}
