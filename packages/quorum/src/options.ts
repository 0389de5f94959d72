import { type OptionNames, outOfRange, wrongType } from '@dsys/codec';
import { MAX_COPIES, MAX_SIBLINGS, MAX_VALUE_BYTES } from './codec/limits.js';
import { withOptions } from './option-names.js';

/** The settings of one node. Plain data. Times are ms, sizes bytes. */
export interface QuorumOptions {
  /** Counts the disks of this node, from 1. A node whose disk was lost starts with a higher one. */
  readonly incarnation?: number;
  /** For the generator in the state: another on each node. Default 0. */
  readonly seed?: number;
  /** How long replicas have to answer. After half of it the silent ones are asked again, and stand-ins too. Default 2,000. */
  readonly requestTimeoutMs?: number;
  /** How often the node compares its records with those of one other. Default 5,000. */
  readonly antiEntropyIntervalMs?: number;
  /** How often the node offers what it keeps for others. Default 2,000. */
  readonly handoffIntervalMs?: number;
  /** How often the node looks for deleted keys that all nodes can forget. Default 60,000. */
  readonly tombstoneGcIntervalMs?: number;
  /** Most bytes of a value, and of all siblings that a write may leave. Up to 16 MiB. Default 256 KiB. */
  readonly maxValueBytes?: number;
  /** Most siblings that a write may leave, up to 128. Default 16. */
  readonly maxSiblings?: number;
  /** Most records that the node keeps for others. Default 100,000. */
  readonly maxHints?: number;
  /** The log is written anew when it has twice the bytes of all records, and so many more. Default 4 MiB. */
  readonly compactAfterBytes?: number;
  /** @deprecated Use `requestTimeoutMs`. */
  readonly patienceMs?: number;
  /** @deprecated Use `antiEntropyIntervalMs`. */
  readonly compareMs?: number;
  /** @deprecated Use `handoffIntervalMs`. */
  readonly handOffMs?: number;
  /** @deprecated Use `tombstoneGcIntervalMs`. */
  readonly collectMs?: number;
  /** @deprecated Use `maxValueBytes`. */
  readonly valueBytes?: number;
  /** @deprecated Use `maxSiblings`. */
  readonly siblings?: number;
  /** @deprecated Use `maxHints`. */
  readonly hints?: number;
}

export const QUORUM_OPTION_NAMES: OptionNames<QuorumOptions> = {
  incarnation: true,
  seed: true,
  requestTimeoutMs: true,
  antiEntropyIntervalMs: true,
  handoffIntervalMs: true,
  tombstoneGcIntervalMs: true,
  maxValueBytes: true,
  maxSiblings: true,
  maxHints: true,
  compactAfterBytes: true,
  patienceMs: 'requestTimeoutMs',
  compareMs: 'antiEntropyIntervalMs',
  handOffMs: 'handoffIntervalMs',
  collectMs: 'tombstoneGcIntervalMs',
  valueBytes: 'maxValueBytes',
  siblings: 'maxSiblings',
  hints: 'maxHints',
};

/** All options of a node, with their defaults. */
export type Settings = Required<
  Omit<QuorumOptions, 'patienceMs' | 'compareMs' | 'handOffMs' | 'collectMs' | 'valueBytes' | 'siblings' | 'hints'>
>;

/** A day: times that are added up stay far below 2^53. */
const MAX_MS = 86_400_000;

const DEFAULTS: Settings = {
  incarnation: 1,
  seed: 0,
  requestTimeoutMs: 2_000,
  antiEntropyIntervalMs: 5_000,
  handoffIntervalMs: 2_000,
  tombstoneGcIntervalMs: 60_000,
  maxValueBytes: 256 << 10,
  maxSiblings: 16,
  maxHints: 100_000,
  compactAfterBytes: 4 << 20,
};

const RANGES: Readonly<Record<keyof Settings, readonly [least: number, most: number]>> = {
  incarnation: [1, Number.MAX_SAFE_INTEGER],
  seed: [0, Number.MAX_SAFE_INTEGER],
  requestTimeoutMs: [2, MAX_MS],
  antiEntropyIntervalMs: [1, MAX_MS],
  handoffIntervalMs: [1, MAX_MS],
  tombstoneGcIntervalMs: [1, MAX_MS],
  maxValueBytes: [0, MAX_VALUE_BYTES],
  maxSiblings: [1, MAX_SIBLINGS / MAX_COPIES],
  maxHints: [0, 10_000_000],
  compactAfterBytes: [0, Number.MAX_SAFE_INTEGER],
};

/** Fills in the defaults. Throws `RangeError` or `TypeError` naming the option. */
export const withDefaults = (options: QuorumOptions): Settings =>
  withOptions('quorum', options, QUORUM_OPTION_NAMES, settingsOf);

/** Like `withDefaults`, for options whose names are already resolved. Ignores other properties. */
export function settingsOf(given: QuorumOptions): Settings {
  const all = { ...DEFAULTS };
  for (const name of Object.keys(DEFAULTS) as (keyof Settings)[]) {
    const value = given[name];
    if (value === undefined) continue;
    if (typeof value !== 'number') throw wrongType(name, 'a number', value);
    const [least, most] = RANGES[name];
    if (!Number.isSafeInteger(value) || value < least || value > most)
      throw outOfRange(name, `an integer ${least}..${most}`, value);
    all[name] = value;
  }
  return all;
}
