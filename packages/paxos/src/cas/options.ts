import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { MAX_VALUE_BYTES } from '../codec/limits.ts';
import { checkNestedNames, integer, RANGE_NAMES } from '../option-checks.ts';

/** Per-node settings of CASPaxos. */
export interface CasOptions {
  /**
   * Generation number of this node's storage. Increase it when you replace the disk. The node votes again once a
   * membership change lists the new incarnation.
   *
   * @defaultValue 1
   */
  readonly incarnation?: number;
  /**
   * Seed of this node's random delays. Use a different seed on each node.
   *
   * @defaultValue 0
   */
  readonly seed?: number;
  /**
   * Timeout in milliseconds for each phase of a ballot, including the disk write. After it, the proposer starts a
   * higher ballot. While responses are slow, it extends the timeout by up to half of `requestTimeoutMs`.
   *
   * @defaultValue 500
   */
  readonly ballotTimeoutMs?: number;
  /**
   * Randomized backoff after a rejected ballot, in milliseconds. The upper limit of the delay starts at `min` and
   * doubles with every rejection, up to `max` or the time in which every node could finish a ballot.
   *
   * @defaultValue `{ min: 10, max: 1000 }`
   */
  readonly retryMs?: { readonly min: number; readonly max: number };
  /**
   * Timeout in milliseconds for a request, including retries.
   *
   * @defaultValue 10000
   */
  readonly requestTimeoutMs?: number;
  /**
   * Interval in milliseconds between retries of unfinished tombstone collection.
   *
   * @defaultValue 5000
   */
  readonly tombstoneGcIntervalMs?: number;
  /**
   * Maximum size of a new value in bytes, up to 16 MiB. `CasRegister` lowers it to fit the transport's frames and the
   * storage's records. A larger value that is already stored can still be read, compared, replaced and deleted.
   *
   * @defaultValue 1 MiB
   */
  readonly valueBytes?: number;
  /**
   * Maximum number of keys with a value. Requests that could create another return `too-many-keys`.
   *
   * @defaultValue 1000000
   */
  readonly maxKeys?: number;
  /**
   * Maximum number of keys without a value that await garbage collection. Deleted keys accumulate while a member is down.
   * At this limit, requests for unknown keys return `too-many-keys`.
   *
   * @defaultValue 1000000
   */
  readonly maxTombstones?: number;
  /**
   * Maximum number of pending requests on this node. Further requests return `busy`.
   *
   * @defaultValue 65536
   */
  readonly maxPendingRequests?: number;
  /**
   * Target size in bytes of a batched message or disk write. A single value may exceed it.
   *
   * @defaultValue 128 KiB
   */
  readonly batchBytes?: number;
  /**
   * Number of records allowed on disk, beyond three per key, before compaction starts.
   *
   * @defaultValue 4096
   */
  readonly maxObsoleteRecords?: number;
  /**
   * Number of bytes allowed in the log, beyond three times the live data, before compaction starts.
   *
   * @defaultValue 32 MiB
   */
  readonly maxObsoleteBytes?: number;
}

/** Settings of a bare CASPaxos core, which are the same as a node's. */
export interface CasCoreOptions extends CasOptions {}

export const CAS_OPTION_NAMES: OptionNames<CasOptions> = {
  incarnation: true,
  seed: true,
  ballotTimeoutMs: true,
  retryMs: true,
  requestTimeoutMs: true,
  tombstoneGcIntervalMs: true,
  valueBytes: true,
  maxKeys: true,
  maxTombstones: true,
  maxPendingRequests: true,
  batchBytes: true,
  maxObsoleteRecords: true,
  maxObsoleteBytes: true,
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
export type CasSettings = Required<CasCoreOptions>;

/** One day, which keeps sums of times far below 2^53. */
const MAX_MS = 86_400_000;

/** Fills in the defaults. Throws `RangeError` or `TypeError` naming the option. */
export function withDefaults(given: CasCoreOptions): CasSettings {
  const options = resolveOptions('casPaxos', given, CAS_OPTION_NAMES, { suggestions: CAS_SUGGESTIONS });
  const { retryMs = { min: 10, max: 1_000 } } = options;
  if (typeof retryMs !== 'object' || retryMs === null) throw wrongType('retryMs', '{ min, max }', retryMs);
  checkNestedNames('retryMs', retryMs, RANGE_NAMES);

  const min = integer('retryMs.min', retryMs.min, 1, MAX_MS);
  return {
    incarnation: integer('incarnation', options.incarnation ?? 1, 1),
    seed: integer('seed', options.seed ?? 0, 0),
    ballotTimeoutMs: integer('ballotTimeoutMs', options.ballotTimeoutMs ?? 500, 1, MAX_MS),
    retryMs: { min, max: integer('retryMs.max', retryMs.max, min, MAX_MS) },
    requestTimeoutMs: integer('requestTimeoutMs', options.requestTimeoutMs ?? 10_000, 1, MAX_MS),
    tombstoneGcIntervalMs: integer('tombstoneGcIntervalMs', options.tombstoneGcIntervalMs ?? 5_000, 1, MAX_MS),
    valueBytes: integer('valueBytes', options.valueBytes ?? 1 << 20, 0, MAX_VALUE_BYTES),
    maxKeys: integer('maxKeys', options.maxKeys ?? 1_000_000, 1),
    maxTombstones: integer('maxTombstones', options.maxTombstones ?? 1_000_000, 1),
    maxPendingRequests: integer('maxPendingRequests', options.maxPendingRequests ?? 65_536, 1),
    batchBytes: integer('batchBytes', options.batchBytes ?? 128 << 10, 1, MAX_VALUE_BYTES),
    maxObsoleteRecords: integer('maxObsoleteRecords', options.maxObsoleteRecords ?? 4_096, 1),
    maxObsoleteBytes: integer('maxObsoleteBytes', options.maxObsoleteBytes ?? 32 << 20, 1),
  };
}
