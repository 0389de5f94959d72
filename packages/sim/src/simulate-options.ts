import { type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import type { Profile, Tolerated } from './profile.js';

/** The seed, its faults, and its length. */
export interface SimulateOptions {
  readonly seed: number;
  /** Default: drawn from the seed. */
  readonly profile?: Profile;
  /** The magnitude of the protocol's own timeouts, µs. Default 200,000. */
  readonly scaleUs?: number;
  readonly tolerated?: Tolerated;
  /** Default 8 clients. */
  readonly clients?: number;
  /** A client goes on with the node that answered it last, until that fails it. Default false: any node, each time. */
  readonly stay?: boolean;
  /** Most that a client thinks between an answer and what it asks next, µs. Default a tenth of `scaleUs`. */
  readonly thinkUs?: number;
  /** The same once faults have ended, when few operations are enough. Default `thinkUs`. */
  readonly recoveryThinkUs?: number;
  /** @deprecated Use `recoveryThinkUs`. */
  readonly peaceThinkUs?: number;
  /** A client that has no answer for so long becomes another one. Default 10 × `scaleUs`. */
  readonly clientTimeoutUs?: number;
  /** @deprecated Use `clientTimeoutUs`. */
  readonly giveUpUs?: number;
  /** Faults end when so many operations are acknowledged, or at `maxUs`. Default 1,000 operations. */
  readonly operations?: number;
  /** Virtual time after which faults end in any case. Default 2,000 × `scaleUs`. */
  readonly maxUs?: number;
  /** Then the world is left in peace, its links and disks quick, for so long, and must converge. Default 30 × `scaleUs`. */
  readonly recoveryUs?: number;
  /** @deprecated Use `recoveryUs`. */
  readonly tailUs?: number;
  /** Most events. Default 2 million. */
  readonly maxEvents?: number;
  /** Keep what clients saw. Default true. */
  readonly recordHistory?: boolean;
  /** Keep every action, so that the run can be replayed without the seed and shrunk. Default false: the seed gives it again. */
  readonly record?: boolean;
}

/**
 * Options with their defaults; what is drawn from the seed is not among them.
 *
 * @internal
 */
export type Settings = Required<Omit<SimulateOptions, 'profile' | 'tolerated'>>;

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
  maxEvents: true,
  recordHistory: true,
  record: true,
  peaceThinkUs: 'recoveryThinkUs',
  giveUpUs: 'clientTimeoutUs',
  tailUs: 'recoveryUs',
};

const SUGGESTIONS = { faults: 'profile', durationUs: 'maxUs', ops: 'operations' };

/**
 * Reports unknown options and returns the known ones, so that an inner call does not report them again. Deprecated names
 * are kept, because an error must refer to the name that the caller wrote.
 */
export function knownOptions<T extends object>(
  caller: string,
  options: T,
  names: NoInfer<OptionNames<T>>,
  suggestions?: Readonly<Record<string, string>>,
): T {
  resolveOptions(caller, options, names, { suggestions: { ...SUGGESTIONS, ...suggestions } });
  return Object.fromEntries(Object.entries(options).filter(([name]) => Object.hasOwn(names, name))) as T;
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
  } = resolveOptions('simulate', options, SIMULATE_OPTION_NAMES, { suggestions: SUGGESTIONS });
  const positive = { scaleUs, thinkUs, recoveryThinkUs, clientTimeoutUs, maxEvents };
  const nonNegative = { clients, operations, maxUs, recoveryUs };
  for (const [name, value] of Object.entries(positive)) checkCount(options, name, value, 1);
  for (const [name, value] of Object.entries(nonNegative)) checkCount(options, name, value, 0);
  const deprecated = { peaceThinkUs: recoveryThinkUs, giveUpUs: clientTimeoutUs, tailUs: recoveryUs };
  return { seed, stay, recordHistory, record, ...positive, ...nonNegative, ...deprecated };
}

function checkCount(options: SimulateOptions, name: string, value: number, min: number): void {
  if (Number.isSafeInteger(value) && value >= min) return;
  const names = Object.keys(SIMULATE_OPTION_NAMES) as (keyof SimulateOptions)[];
  const oldName = names.find((each) => SIMULATE_OPTION_NAMES[each] === name && options[each] !== undefined);
  throw Object.assign(outOfRange(name, `a whole number from ${min}`, value), { option: oldName ?? name });
}
