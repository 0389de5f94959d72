import { type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import { checkTolerated, type Profile, type Tolerated } from './faults/profile.ts';
import { checkProfileNames } from './faults/profile-names.ts';
import type { LivenessOptions } from './liveness/types.ts';

/** Options of {@link simulate}. Times are in microseconds of virtual time. */
export interface SimulateOptions {
  /** Seed for all random choices. */
  readonly seed: number;
  /**
   * Fault rates and latencies.
   *
   * @defaultValue generated from the seed
   */
  readonly profile?: Profile;
  /**
   * Order of magnitude of the protocol's timeouts. Latencies and fault intervals scale with it.
   *
   * @defaultValue 200,000
   */
  readonly scaleUs?: number;
  /**
   * Faults that a generated profile may contain.
   *
   * @defaultValue the defaults of {@link Tolerated}
   */
  readonly tolerated?: Tolerated;
  /**
   * Number of concurrent clients.
   *
   * @defaultValue 8
   */
  readonly clients?: number;
  /**
   * Whether a client keeps using the same node until a request fails. Otherwise it picks a random node for each
   * request.
   *
   * @defaultValue `false`
   */
  readonly stay?: boolean;
  /**
   * Maximum delay between a response and the client's next request.
   *
   * @defaultValue `scaleUs / 10`
   */
  readonly thinkUs?: number;
  /**
   * Maximum think time in the recovery phase.
   *
   * @defaultValue `thinkUs`
   */
  readonly recoveryThinkUs?: number;
  /**
   * Request timeout. After it, the client continues under a new process ID.
   *
   * @defaultValue `10 * scaleUs`
   */
  readonly clientTimeoutUs?: number;
  /**
   * Number of acknowledged operations after which faults stop.
   *
   * @defaultValue 1,000
   */
  readonly operations?: number;
  /**
   * Time after which faults stop, even if `operations` has not been reached.
   *
   * @defaultValue `2000 * scaleUs`
   */
  readonly maxUs?: number;
  /**
   * Duration of the fault-free recovery phase at the end of a run, during which the system must converge.
   *
   * @defaultValue `30 * scaleUs`
   */
  readonly recoveryUs?: number;
  /**
   * Whether to run in the liveness mode, or its options. Instead of the recovery phase, a quorum of nodes is healed, the
   * others get faults that never end, and a long gap between successful operations violates {@link STALLED}.
   * `checkAfterRecovery` does not run, because the faulty nodes cannot converge.
   *
   * @defaultValue `false`
   */
  readonly liveness?: boolean | LivenessOptions;
  /**
   * Maximum number of events.
   *
   * @defaultValue 2,000,000
   */
  readonly maxEvents?: number;
  /**
   * Whether to record the client history.
   *
   * @defaultValue `true`
   */
  readonly recordHistory?: boolean;
  /**
   * Whether to record every action, which {@link shrink} and {@link runOf} need.
   *
   * @defaultValue `false`
   */
  readonly record?: boolean;
}

/**
 * Options with defaults applied, except those that determine the faults.
 *
 * @internal
 */
export type Settings = Required<Omit<SimulateOptions, 'profile' | 'tolerated' | 'liveness'>>;

export const SIMULATE_OPTION_NAMES: OptionNames<SimulateOptions> = {
  seed: true,
  profile: true,
  scaleUs: true,
  tolerated: true,
  clients: true,
  stay: true,
  thinkUs: true,
  recoveryThinkUs: true,
  clientTimeoutUs: true,
  operations: true,
  maxUs: true,
  recoveryUs: true,
  liveness: true,
  maxEvents: true,
  recordHistory: true,
  record: true,
};

const SUGGESTIONS = { faults: 'profile', durationUs: 'maxUs', ops: 'operations' };

/** Returns the options. Throws `RangeError` for an unknown name, also in `profile` and `tolerated`. */
export function knownOptions<T extends Partial<SimulateOptions>>(
  caller: string,
  options: T,
  names: NoInfer<OptionNames<T>>,
  suggestions?: Readonly<Record<string, string>>,
): T {
  const { profile, tolerated } = resolveOptions(caller, options, names, {
    suggestions: { ...SUGGESTIONS, ...suggestions },
  });
  if (profile !== undefined && profile !== null) checkProfileNames('profile', profile);
  if (tolerated !== undefined) checkTolerated(tolerated);
  return options;
}

/** Fills in the defaults. Throws `RangeError`. */
export function withDefaults(options: SimulateOptions): Settings {
  const {
    seed,
    scaleUs = 200_000,
    clients = 8,
    stay = false,
    thinkUs = Math.ceil(scaleUs / 10),
    recoveryThinkUs = thinkUs,
    clientTimeoutUs = 10 * scaleUs,
    operations = 1_000,
    maxUs = 2_000 * scaleUs,
    recoveryUs = 30 * scaleUs,
    maxEvents = 2_000_000,
    recordHistory = true,
    record = false,
  } = knownOptions('simulate', options, SIMULATE_OPTION_NAMES);

  const positive = { scaleUs, thinkUs, recoveryThinkUs, clientTimeoutUs, maxEvents };
  const nonNegative = { clients, operations, maxUs, recoveryUs };
  for (const [name, value] of Object.entries(positive)) checkCount(name, value, 1);
  for (const [name, value] of Object.entries(nonNegative)) checkCount(name, value, 0);
  return { seed, stay, recordHistory, record, ...positive, ...nonNegative };
}

function checkCount(name: string, value: number, min: number): void {
  if (!Number.isSafeInteger(value) || value < min) throw outOfRange(name, `an integer of at least ${min}`, value);
}
