/** Saved runs: JSON that reproduces a run in Node.js or a browser, without the random scheduler. */

import { DecodeError, type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import type { ProtocolTypes, Violation } from '@dsys/core';
import { checkHas } from '../checked.ts';
import type { SimulationResult, TimedAction } from '../simulation-result.ts';
import type { System } from '../system.ts';
import { parseAction } from '../world/action.ts';
import { World } from '../world/world.ts';
import { compared } from './mismatch.ts';
import { currentRelease } from './release.ts';
import { atOnce, type Performed, type ReplayedIn, replaying } from './replay.ts';

/** The format version in which runs are saved. {@link parseRun} also reads version 1. */
export const RUN_VERSION = 2;

/** A saved run. */
export interface Run {
  readonly version: 1 | typeof RUN_VERSION;
  /** Version of the `@dsys` packages that recorded the run. A run of version 1 has none, and a manual one needs none. */
  readonly release?: string;
  /** Name of the system. */
  readonly system: string;
  /** The seed that produced the run, or null if the run was written manually. */
  readonly seed: number | null;
  readonly options: RunOptions;
  /** The actions in chronological order, each with its time in microseconds: `[1500, "timeout n1"]`. */
  readonly actions: readonly (readonly [at: number, action: string])[];
  readonly violation: Violation | null;
  /**
   * Digest of the frames, events, client history, disks and clocks of the run. With it, a replay detects a difference
   * even if every action applies. Remove it if you edit the actions.
   */
  readonly effectsDigest?: string;
}

/** The settings that a replay needs. */
export interface RunOptions {
  /** Whether flushes and state machine tasks complete immediately. */
  readonly fused: boolean;
  /** Clock drift (parts per million) and offset (microseconds) by node. Omitted nodes have exact clocks. */
  readonly clocks: Readonly<Record<string, { readonly ppm: number; readonly offsetUs: number }>>;
}

/** The result of {@link replay}. */
export interface Replayed<V extends ProtocolTypes> extends ReplayedIn<World<V>> {}

/** Options of {@link replay}. */
export interface ReplayOptions {
  /**
   * Whether to throw a `RangeError` if an action is not enabled, instead of skipping it.
   *
   * @defaultValue `false`
   */
  readonly strict?: boolean;
}

/**
 * Converts a result that was simulated with `record: true` to a {@link Run}.
 *
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import { runOf, simulate, type System } from '@dsys/sim';
 *
 * declare const system: System<ProtocolTypes>;
 * const json = JSON.stringify(runOf(system, simulate(system, { seed: 7, record: true })));
 * ```
 */
export function runOf(
  system: { readonly name: string },
  result: Pick<SimulationResult, 'options' | 'actions' | 'violation' | 'effectsDigest'> & Pick<Run, 'seed'>,
): Run {
  checkHas('system', system, 'name');
  checkHas('result', result, 'actions');
  const { seed, options, actions, violation, effectsDigest } = result;
  return {
    version: RUN_VERSION,
    release: currentRelease(),
    system: system.name,
    seed,
    options,
    actions: actions.map(({ at, action }) => [at, action.id] as const),
    violation,
    ...(effectsDigest !== undefined && { effectsDigest }),
  };
}

/**
 * A run of which only `options` and `actions` are required. The seed matters for `tamper` and for a service's
 * `env.random`. The replay is compared with the other fields that are present.
 */
export type Replayable = Pick<Run, 'options' | 'actions'> & Partial<Run>;

export const REPLAY_OPTION_NAMES: OptionNames<ReplayOptions> = { strict: true };

/**
 * Replays a saved run. If the system or the `@dsys` packages have changed, this can be another run: actions that are not
 * enabled are skipped, and the result's `mismatch` describes the first difference. For a run of another release, a
 * warning is printed too.
 *
 * @throws RangeError if an action is malformed. The message contains its index.
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import { replay, type Run, type System } from '@dsys/sim';
 *
 * declare const system: System<ProtocolTypes>;
 * declare const run: Run;
 * const { violation, mismatch } = replay(system, run);
 * console.log(mismatch === null ? violation : mismatch.detail);
 * ```
 */
export function replay<V extends ProtocolTypes>(
  system: System<V>,
  run: Replayable,
  options: ReplayOptions = {},
): Replayed<V> {
  const { strict = false } = resolveOptions('replay', options, REPLAY_OPTION_NAMES);
  checkHas('run', run, 'actions');
  const { actions, seed = null } = run;
  const performed = replayActions(system, run.options, parsedActions(actions), { seed });
  if (strict) refuseSkipped(performed);
  return compared('replay', run, performed);
}

/** Parses action IDs. Throws a `RangeError` with the index of a malformed one. */
export function parsedActions(actions: Run['actions']): TimedAction[] {
  return actions.map(([at, id], i) => {
    try {
      return { at, action: parseAction(id) };
    } catch {
      throw outOfRange(`actions[${i}]`, 'the name of an action', id);
    }
  });
}

/** Throws `RangeError` for the first action that was skipped. */
export function refuseSkipped({ firstSkipped }: Performed<unknown>): void {
  if (firstSkipped === null) return;
  throw outOfRange(`actions[${firstSkipped.index}]`, 'enabled at that point of the replay', firstSkipped.action);
}

/** Replays parsed actions. See `replaying` for `guess`. */
export function replayActions<V extends ProtocolTypes>(
  system: System<V>,
  { fused, clocks }: RunOptions,
  actions: readonly TimedAction[],
  { guess = false, seed = null }: { readonly guess?: boolean; readonly seed?: number | null } = {},
): Performed<World<V>> {
  const world = new World(system, { network: 'bag', fused, seed: seed ?? 0 });
  return atOnce(replaying(world, clocks, actions, { guess }));
}

/**
 * Parses and validates a saved run of any format version. Further fields, such as a `trace`, are kept.
 *
 * @throws DecodeError if the text is not a valid run. The error names the field.
 * @example
 * ```ts
 * import { parseRun } from '@dsys/sim';
 *
 * declare const json: string;
 * console.log(parseRun(json).actions.length);
 * ```
 */
export function parseRun(text: string): Run {
  let run: unknown;
  try {
    run = JSON.parse(text);
  } catch {
    throw bad('run', 'JSON', String(text).slice(0, 40));
  }

  const { version, release, system, seed, options, actions, violation, effectsDigest } = fields('run', run);
  if (version !== 1 && version !== RUN_VERSION) {
    throw bad('run.version', `1 or ${RUN_VERSION}`, shown(version), 'decode-unknown-version');
  }

  // Version 1 has neither field, so a user may have stored anything under these names.
  if (version === RUN_VERSION) {
    if (release !== undefined && typeof release !== 'string') throw bad('run.release', 'a string', shown(release));
    if (effectsDigest !== undefined && !isDigest(effectsDigest)) {
      throw bad('run.effectsDigest', '16 hexadecimal digits', shown(effectsDigest));
    }
  }

  if (typeof system !== 'string') throw bad('run.system', 'a string', shown(system));
  if (seed !== null && !isCount(seed)) throw bad('run.seed', 'a whole number or null', shown(seed));

  const { fused, clocks } = fields('run.options', options);
  if (typeof fused !== 'boolean') throw bad('run.options.fused', 'true or false', shown(fused));

  for (const [id, clock] of Object.entries(fields('run.options.clocks', clocks))) {
    const { ppm, offsetUs } = fields(`run.options.clocks.${id}`, clock);
    if (!Number.isSafeInteger(ppm) || (ppm as number) <= -1_000_000) {
      throw bad(`run.options.clocks.${id}.ppm`, 'a whole number above -1000000', shown(ppm));
    }
    if (!isCount(offsetUs)) throw bad(`run.options.clocks.${id}.offsetUs`, 'a non-negative integer', shown(offsetUs));
  }

  if (!Array.isArray(actions)) throw bad('run.actions', 'an array', shown(actions));

  for (const [i, each] of actions.entries()) checkAction(`run.actions[${i}]`, each);
  if (violation !== null) {
    const { invariant, detail } = fields('run.violation', violation);
    if (typeof invariant !== 'string' || typeof detail !== 'string') {
      throw bad('run.violation', 'an object with the strings invariant and detail', shown(violation));
    }
  }

  return run as Run;
}

function checkAction(field: string, action: unknown): void {
  if (!Array.isArray(action) || action.length !== 2 || !isCount(action[0]) || typeof action[1] !== 'string') {
    throw bad(field, '[µs, action]', shown(action));
  }
  try {
    parseAction(action[1]);
  } catch {
    throw bad(field, 'the name of an action', shown(action[1]));
  }
}

function fields(field: string, value: unknown): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw bad(field, 'an object', shown(value));
  return value as Record<string, unknown>;
}

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;

const isDigest = (value: unknown): boolean => typeof value === 'string' && /^[0-9a-f]{16}$/.test(value);

const shown = (value: unknown): string => (JSON.stringify(value) ?? String(value)).slice(0, 60);

const bad = (
  field: string,
  expected: string,
  found: string,
  code: DecodeError['code'] = 'decode-invalid-value',
): DecodeError => new DecodeError(code, { offset: 0, field, expected, found });
