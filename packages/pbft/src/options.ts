import { type OptionNames, wrongType } from '@dsys/codec';
import { checkInteger } from '@dsys/codec/schema';

/** Options of one replica. They may differ between replicas. */
export interface PbftOptions {
  /**
   * Generation number of this replica's storage. Increase it when you replace a lost disk, together with the
   * `incarnation` of a TCP transport, and keep both at every restart. A replica with an incarnation above 1 executes
   * requests but never votes.
   *
   * @defaultValue 1
   */
  readonly incarnation?: number;
  /**
   * Time that a request may wait, from its arrival, before this replica suspects the primary, in milliseconds. The
   * timeout grows after failed view changes, under overload and while the local disk is slow, to at most 64 times this
   * value.
   *
   * @defaultValue 2,000
   */
  readonly viewChangeTimeoutMs?: number;
  /**
   * Time without progress after which messages are retransmitted, in milliseconds. At most `viewChangeTimeoutMs`.
   * A replica with a backlog of signatures to verify waits longer, up to half of the view change timeout.
   *
   * @defaultValue 300, or `viewChangeTimeoutMs` if that is lower
   */
  readonly resendMs?: number;
  /**
   * Maximum number of batches that the primary has in flight, 1 to 1,000.
   *
   * @defaultValue 8
   */
  readonly pipeline?: number;
  /**
   * Minimum time between a batch that is still in flight and the next one, in milliseconds, unless the next one is
   * full. An idle primary proposes a request immediately. At most `resendMs`, to which it grows while signatures
   * wait for verification.
   *
   * @defaultValue 20, or a tenth of `resendMs` if that is lower
   */
  readonly batchDelayMs?: number;
  /**
   * Whether clients may sign several requests together, which saves verifications. Such *bundles* are used only
   * while all replicas accept them.
   *
   * @defaultValue true
   */
  readonly acceptBundles?: boolean;
  /**
   * Maximum number of pending requests per client. The default is twice the number that a `PbftClient` has in flight.
   *
   * @defaultValue 128
   */
  readonly maxRequestsPerClient?: number;
  /**
   * Maximum size of one client's pending operations, in bytes. A single request may exceed it.
   *
   * @defaultValue 8 MiB
   */
  readonly maxBytesPerClient?: number;
  /**
   * Maximum number of pending requests of all clients together.
   *
   * @defaultValue 10,000
   */
  readonly maxPendingRequests?: number;
  /**
   * Maximum size of the pending operations of all clients together, in bytes.
   *
   * @defaultValue 128 MiB
   */
  readonly maxPendingBytes?: number;
}

/** Options of the bare core, `pbft`. They are those of a node. */
export type PbftCoreOptions = PbftOptions;

export const PBFT_OPTION_NAMES: OptionNames<PbftOptions> = {
  incarnation: true,
  viewChangeTimeoutMs: true,
  resendMs: true,
  pipeline: true,
  batchDelayMs: true,
  acceptBundles: true,
  maxRequestsPerClient: true,
  maxBytesPerClient: true,
  maxPendingRequests: true,
  maxPendingBytes: true,
};

/** Corrections for likely mistakes that do not resemble the right name. */
export const PBFT_SUGGESTIONS: Readonly<Record<string, string>> = {
  electionTimeoutMs: 'viewChangeTimeoutMs',
  heartbeatMs: 'resendMs',
  maxInFlight: 'pipeline',
};

/** A replica's options with the defaults filled in. */
export type Settings = Required<PbftOptions>;

/** One day. Sums of timeouts stay far below 2^53. */
const MAX_MS = 86_400_000;
const MAX_BYTES: number = 2 ** 40;

/** Fills in the defaults, and leaves out any other fields. Throws a `RangeError` or `TypeError` for an invalid value. */
export function withDefaults(options: PbftOptions): Settings {
  const { incarnation = 1, viewChangeTimeoutMs = 2_000, pipeline = 8, acceptBundles = true } = options;
  if (typeof acceptBundles !== 'boolean') throw wrongType('acceptBundles', 'a boolean', acceptBundles);

  const { resendMs = Math.min(300, viewChangeTimeoutMs) } = options;
  const { batchDelayMs = Math.min(20, Math.floor(resendMs / 10)) } = options;
  const { maxRequestsPerClient = 128, maxBytesPerClient = 8 << 20 } = options;
  const { maxPendingRequests = 10_000, maxPendingBytes = 128 << 20 } = options;
  return {
    incarnation: checkInteger('incarnation', incarnation, 1),
    viewChangeTimeoutMs: checkInteger('viewChangeTimeoutMs', viewChangeTimeoutMs, 1, MAX_MS),
    resendMs: checkInteger('resendMs', resendMs, 1, viewChangeTimeoutMs),
    pipeline: checkInteger('pipeline', pipeline, 1, 1_000),
    batchDelayMs: checkInteger('batchDelayMs', batchDelayMs, 0, resendMs),
    acceptBundles,
    maxRequestsPerClient: checkInteger('maxRequestsPerClient', maxRequestsPerClient, 1, 1_000_000),
    maxBytesPerClient: checkInteger('maxBytesPerClient', maxBytesPerClient, 1, MAX_BYTES),
    maxPendingRequests: checkInteger('maxPendingRequests', maxPendingRequests, 1, 1_000_000),
    maxPendingBytes: checkInteger('maxPendingBytes', maxPendingBytes, 1, MAX_BYTES),
  };
}
