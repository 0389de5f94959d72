import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { MAX_VALUE_BYTES } from '../codec/limits.js';
import { integer, renamedInteger } from '../option-checks.js';

/** The settings of one node. Plain data. Times are ms, sizes bytes. */
export interface CasOptions {
  /** Counts the disks of this node, from 1. With a higher one the node serves requests, and votes once the members name it. */
  readonly incarnation?: number;
  /** The seed of the generator in the state: another on each node. Default 0. */
  readonly seed?: number;
  /** A ballot that is not decided after so long is followed by a higher one. Default 500. */
  readonly ballotTimeoutMs?: number;
  /**
   * A proposer that another one got in the way of waits a random time: up to `min`, then twice as long each time, up to `max`.
   * Default 10 and 1,000.
   */
  readonly retryMs?: { readonly min: number; readonly max: number };
  /** A request without a decision is given up after so long. Default 10,000. */
  readonly requestTimeoutMs?: number;
  /** How often a node looks after deleted keys that some node still has to drop. Default 5,000. */
  readonly tombstoneGcIntervalMs?: number;
  /** Largest value, up to 16 MiB. A `CasRegister` takes what fits its frames and records. Default 1 MiB. */
  readonly valueBytes?: number;
  /** Most keys that are kept; requests for further ones are refused. Default 1,000,000. */
  readonly maxKeys?: number;
  /** Most requests that wait here; beyond, they are answered `busy`. Default 65,536. */
  readonly maxPendingRequests?: number;
  /** The keys of a turn go in messages and writes of about this size; one value alone may exceed it. Default 128 KiB. */
  readonly batchBytes?: number;
  /** So many records that are of no use any more may lie on the disk, beside three for each key. Default 4,096. */
  readonly maxObsoleteRecords?: number;
  /** @deprecated Use `ballotTimeoutMs`. */
  readonly ballotMs?: number;
  /** @deprecated Use `requestTimeoutMs`. */
  readonly patienceMs?: number;
  /** @deprecated Use `tombstoneGcIntervalMs`. */
  readonly sweepMs?: number;
  /** @deprecated Use `maxKeys`. */
  readonly keys?: number;
  /** @deprecated Use `maxPendingRequests`. */
  readonly waiting?: number;
  /** @deprecated Use `maxObsoleteRecords`. */
  readonly spareRecords?: number;
}

export const CAS_OPTION_NAMES: OptionNames<CasOptions> = {
  incarnation: true,
  seed: true,
  ballotTimeoutMs: true,
  retryMs: true,
  requestTimeoutMs: true,
  tombstoneGcIntervalMs: true,
  valueBytes: true,
  maxKeys: true,
  maxPendingRequests: true,
  batchBytes: true,
  maxObsoleteRecords: true,
  ballotMs: 'ballotTimeoutMs',
  patienceMs: 'requestTimeoutMs',
  sweepMs: 'tombstoneGcIntervalMs',
  keys: 'maxKeys',
  waiting: 'maxPendingRequests',
  spareRecords: 'maxObsoleteRecords',
};

/** Corrections for likely mistakes that do not resemble the right name. */
export const CAS_SUGGESTIONS: Readonly<Record<string, string>> = {
  timeoutMs: 'requestTimeoutMs',
  backoffMs: 'retryMs',
};

/**
 * All options, with the defaults filled in.
 *
 * @internal
 */
export type CasSettings = Required<CasOptions>;

/** A day: times that are added up stay far below 2^53. */
const MAX_MS = 86_400_000;

/** Fills in the defaults. Throws `RangeError` or `TypeError` naming the option. */
export function withDefaults(given: CasOptions): CasSettings {
  const options = resolveOptions('casPaxos', given, CAS_OPTION_NAMES, { suggestions: CAS_SUGGESTIONS });
  const renamed = renamedInteger(given, CAS_OPTION_NAMES);
  const { retryMs = { min: 10, max: 1_000 } } = options;
  if (typeof retryMs !== 'object' || retryMs === null) throw wrongType('retryMs', '{ min, max }', retryMs);
  const min = integer('retryMs.min', retryMs.min, 1, MAX_MS);
  const settings = {
    incarnation: integer('incarnation', options.incarnation ?? 1, 1),
    seed: integer('seed', options.seed ?? 0, 0),
    ballotTimeoutMs: renamed('ballotTimeoutMs', options.ballotTimeoutMs ?? 500, 1, MAX_MS),
    retryMs: { min, max: integer('retryMs.max', retryMs.max, min, MAX_MS) },
    requestTimeoutMs: renamed('requestTimeoutMs', options.requestTimeoutMs ?? 10_000, 1, MAX_MS),
    tombstoneGcIntervalMs: renamed('tombstoneGcIntervalMs', options.tombstoneGcIntervalMs ?? 5_000, 1, MAX_MS),
    valueBytes: integer('valueBytes', options.valueBytes ?? 1 << 20, 0, MAX_VALUE_BYTES),
    maxKeys: renamed('maxKeys', options.maxKeys ?? 1_000_000, 1),
    maxPendingRequests: renamed('maxPendingRequests', options.maxPendingRequests ?? 65_536, 1),
    batchBytes: integer('batchBytes', options.batchBytes ?? 128 << 10, 1, MAX_VALUE_BYTES),
    maxObsoleteRecords: renamed('maxObsoleteRecords', options.maxObsoleteRecords ?? 4_096, 1),
  };
  return {
    ...settings,
    ballotMs: settings.ballotTimeoutMs,
    patienceMs: settings.requestTimeoutMs,
    sweepMs: settings.tombstoneGcIntervalMs,
    keys: settings.maxKeys,
    waiting: settings.maxPendingRequests,
    spareRecords: settings.maxObsoleteRecords,
  };
}
