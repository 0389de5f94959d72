/**
 * Shrinks a failing run by delta debugging (Zeller and Hildebrandt, 2002). Removing an action leaves a valid run: an
 * undelivered frame is lost, and an omitted timeout is late. Frame IDs are derived from content, so they stay
 * meaningful. If a message's content changes, for example a counter, the latest frame on its link is used instead.
 *
 * Cheap simplifications are tried first: instant disks and state machines, exact clocks, and no time between actions.
 */
import { type OptionNames, resolveOptions } from '@dsys/codec';
import type { ProtocolTypes } from '@dsys/core';
import { checkHas } from '../checked.ts';
import { RECOVERS, STALLED } from '../checking/violation.ts';
import { shrinkingPlan } from '../liveness/shrink-plan.ts';
import type { LivenessHooks } from '../liveness/types.ts';
import { simulate } from '../simulation.ts';
import type { LivenessResult, TimedAction } from '../simulation-result.ts';
import type { System } from '../system.ts';
import { named } from '../world/action.ts';
import type { Performed } from './replay.ts';
import { type Run, type RunOptions, replayActions, runOf } from './run.ts';

/** Options of {@link shrink}. */
export interface ShrinkOptions {
  /**
   * Maximum number of replays. If it is reached, the result still fails but may not be minimal.
   *
   * @defaultValue 20,000
   */
  readonly replays?: number;
  /** Stops shrinking. The shortest run found so far is returned. */
  readonly signal?: AbortSignal;
  /** Called whenever a simpler failing run is found. */
  readonly onProgress?: (progress: { readonly actions: number; readonly replays: number }) => void;
}

/** A run that can be shrunk, such as a {@link SimulationResult} with recorded actions. */
export interface Shrinkable {
  readonly seed: number | null;
  readonly options: RunOptions;
  readonly actions: readonly TimedAction[];
  readonly violation?: { readonly invariant: string } | null;
  /** Needed to shrink a stall. */
  readonly liveness?: LivenessResult;
}

/**
 * Returns a shorter run that violates the same invariant. Unless shrinking stops early, no single action can be removed
 * from it.
 *
 * For a stall of the liveness mode, it removes faults from the plan instead, and needs no recording. The violation of
 * the returned run lists the faults that remain, and the call that repeats it.
 *
 * @throws RangeError if the run was not recorded, does not fail on replay, or failed only `checkAfterRecovery`.
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import { shrink, simulate, type System } from '@dsys/sim';
 *
 * declare const system: System<ProtocolTypes>;
 * const result = simulate(system, { seed: 7, record: true });
 * if (result.violation !== null) console.log(shrink(system, result).actions);
 * ```
 */
export function shrink<V extends ProtocolTypes>(system: System<V>, run: Shrinkable, options: ShrinkOptions = {}): Run {
  checkHas('system', system, 'protocol');
  if (isStall(run)) {
    const trials = shrinkingStall(system, run, options);
    let trial = trials.next();
    while (trial.done !== true) trial = trials.next(simulate(system, trial.value));
    return runOf(system, trial.value);
  }

  const steps = shrinking(system.name, run, options);
  let next = steps.next();
  while (next.done !== true) {
    const { options, actions, guess } = next.value;
    next = steps.next(replayActions(system, options, actions, { guess, seed: run.seed }));
  }
  return next.value;
}

/** A possibly simpler run. */
interface Candidate {
  readonly options: RunOptions;
  readonly actions: readonly TimedAction[];
}

/** A candidate that the caller must replay. */
export interface Trial extends Candidate {
  readonly guess: boolean;
}

type ReplayResult = Pick<Performed<unknown>, 'violation' | 'happened' | 'effectsDigest'>;

const OPTION_NAMES: OptionNames<ShrinkOptions> = { replays: true, signal: true, onProgress: true };

export const isStall = (run: Shrinkable): boolean => run?.violation?.invariant === STALLED;

/** Like `shrinking`, for a stall. The caller simulates the options that it yields. */
export function shrinkingStall(
  system: LivenessHooks,
  { liveness }: Shrinkable,
  options: ShrinkOptions,
): ReturnType<typeof shrinkingPlan> {
  resolveOptions('shrink', options, OPTION_NAMES);
  if (liveness === undefined) {
    throw new RangeError('a stall cannot be shrunk from its recording: pass the result of the simulation');
  }
  return shrinkingPlan(system, liveness, options);
}

/** The shrinking algorithm as a generator, so that the caller can replay candidates synchronously or asynchronously. */
export function shrinking(
  system: string,
  run: Shrinkable,
  options: ShrinkOptions,
): Generator<Trial, Run, ReplayResult> {
  checkHas('run', run, 'actions');
  resolveOptions('shrink', options, OPTION_NAMES);
  if (run.violation?.invariant === RECOVERS) {
    throw new RangeError(
      `a run that failed checkAfterRecovery can't be shrunk, because removing actions can itself prevent recovery: simulate seed ${run.seed} again`,
    );
  }
  return new Shrinking(system, run, options).shortest();
}

type Step<R> = Generator<Trial, R, ReplayResult>;

class Shrinking {
  private readonly system: string;
  private readonly seed: number | null;
  private readonly limits: ShrinkOptions;
  private invariant = '';
  private replays = 0;
  /** The simplest failing run so far. */
  private best: Candidate;

  constructor(system: string, { seed, options, actions }: Shrinkable, limits: ShrinkOptions) {
    this.system = system;
    this.seed = seed;
    this.limits = limits;
    this.best = { options, actions };
  }

  *shortest(): Step<Run> {
    const { violation, happened } = yield { ...this.best, guess: false };
    if (violation === null) {
      throw new RangeError(
        'cannot shrink a run whose replay violates no invariant: record a failing seed with `record: true`',
      );
    }

    this.invariant = violation.invariant;
    this.best = { options: this.best.options, actions: happened };

    // Repeat until nothing changes, because a simplified run may need fewer actions.
    for (let before: Candidate | null = null; before !== this.best;) {
      before = this.best;
      yield* this.simplify();
      yield* this.removeChunks();
      yield* this.simplifyCrashes();
    }

    const { options, actions } = this.best;
    const last = yield { options, actions, guess: false };
    return runOf({ name: this.system }, { ...last, seed: this.seed, options, actions });
  }

  /** Accepts the candidate if it violates the same invariant, keeping only the actions that were performed. */
  private *takes({ options, actions }: Candidate): Step<boolean> {
    const { replays = 20_000, signal, onProgress } = this.limits;
    if (this.replays >= replays || signal?.aborted === true) return false;
    this.replays++;
    const { violation, happened } = yield { options, actions, guess: true };
    if (violation?.invariant !== this.invariant) return false;
    this.best = { options, actions: happened };
    onProgress?.({ actions: happened.length, replays: this.replays });
    return true;
  }

  private *simplify(): Step<void> {
    const { options } = this.best;
    if (!options.fused) yield* this.takes({ ...this.best, options: { ...options, fused: true } });
    if (Object.keys(options.clocks).length > 0) {
      yield* this.takes({ ...this.best, options: { ...this.best.options, clocks: {} } });
    }
    if (this.best.actions.some(({ at }) => at > 0)) {
      yield* this.takes({ ...this.best, actions: this.best.actions.map(({ action }) => ({ at: 0, action })) });
    }
  }

  /** Simplifies crashes so that no pending record survives. */
  private *simplifyCrashes(): Step<void> {
    for (const [i, { at, action }] of this.best.actions.entries()) {
      if (action.type !== 'crash' || action.survivors === 0 || this.best.actions[i]?.action !== action) continue;
      const worst = { at, action: named({ type: 'crash', node: action.node, survivors: 0 }) };
      yield* this.takes({ ...this.best, actions: this.best.actions.with(i, worst) });
    }
  }

  /** Removes ever smaller chunks of actions, until no single action can be removed. */
  private *removeChunks(): Step<void> {
    let size = Math.ceil(this.best.actions.length / 2);
    while (size >= 1 && this.best.actions.length > 0) {
      let isShorter = false;
      // Start from the end, because later actions are needed less often.
      for (let end = this.best.actions.length; end > 0; end = Math.min(end - size, this.best.actions.length)) {
        const { options, actions } = this.best;
        const fewer = [...actions.slice(0, Math.max(0, end - size)), ...actions.slice(end)];
        if (yield* this.takes({ options, actions: fewer })) isShorter = true;
      }
      if (size === 1 && !isShorter) break;
      size = size === 1 ? 1 : Math.floor(size / 2);
    }
  }
}
