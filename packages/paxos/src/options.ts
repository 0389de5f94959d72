import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { MAX_VALUE_BYTES } from './codec/limits.js';
import { integer, renamedInteger } from './option-checks.js';

/** The settings of one node. Plain data. Times are ms, sizes bytes. */
export interface PaxosOptions {
  /**
   * Counts the disks of this node, from 1. A node whose disk was lost starts with a higher one: a proposer's ballots would repeat
   * otherwise. An acceptor votes no more then.
   */
  readonly incarnation?: number;
  /** For the generator in the state: another on each node. Default 0. */
  readonly seed?: number;
  /**
   * A proposer without a decision begins its next ballot after `min`, and up to so much later, drawn anew: at most twice `min`
   * after its first ballot, then four times, up to `max`. Default 100 and 5,000.
   */
  readonly retryMs?: { readonly min: number; readonly max: number };
  /** A node that doesn't know the decision asks the others for it each time. Default 1,000. */
  readonly learnIntervalMs?: number;
  /** Most bytes of a value that is proposed here, up to 16 MiB. A `PaxosNode` takes what fits its frames and records. Default 1 MiB. */
  readonly valueBytes?: number;
  /** @deprecated Use `learnIntervalMs`. */
  readonly learnMs?: number;
}

export const PAXOS_OPTION_NAMES: OptionNames<PaxosOptions> = {
  incarnation: true,
  seed: true,
  retryMs: true,
  learnIntervalMs: true,
  valueBytes: true,
  learnMs: 'learnIntervalMs',
};

/** Corrections for likely mistakes that do not resemble the right name. */
export const PAXOS_SUGGESTIONS: Readonly<Record<string, string>> = {
  maxValueBytes: 'valueBytes',
  backoffMs: 'retryMs',
};

/**
 * All options of a node, with their defaults.
 *
 * @internal
 */
export type Settings = Required<PaxosOptions>;

/** A day: times that are added up stay far below 2^53. */
const MAX_MS = 86_400_000;

/** Fills in the defaults. Throws `RangeError` or `TypeError` naming the option. */
export function withDefaults(given: PaxosOptions): Settings {
  const options = resolveOptions('paxos', given, PAXOS_OPTION_NAMES, { suggestions: PAXOS_SUGGESTIONS });
  const { incarnation = 1, seed = 0, learnIntervalMs = 1_000, valueBytes = 1 << 20 } = options;
  const { retryMs = { min: 100, max: 5_000 } } = options;
  if (typeof retryMs !== 'object' || retryMs === null) throw wrongType('retryMs', '{ min, max }', retryMs);
  const { min, max } = retryMs;
  integer('incarnation', incarnation, 1);
  integer('seed', seed, 0);
  integer('retryMs.min', min, 1, MAX_MS);
  integer('retryMs.max', max, min, MAX_MS);
  renamedInteger(given, PAXOS_OPTION_NAMES)('learnIntervalMs', learnIntervalMs, 1, MAX_MS);
  integer('valueBytes', valueBytes, 0, MAX_VALUE_BYTES);
  return { incarnation, seed, retryMs: { min, max }, learnIntervalMs, learnMs: learnIntervalMs, valueBytes };
}
