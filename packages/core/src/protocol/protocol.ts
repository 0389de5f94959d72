import type { NodeId } from '@dsys/transport';
import type { Position, StoredRecord } from '@dsys/wal';
import type { CoreOf, Rename } from './core.ts';
import type { Output } from './output.ts';
import type { ProtocolTypes } from './protocol-types.ts';

/** The information that `recover` receives in addition to the log records. */
export interface Recovery {
  /** The node's ID. */
  readonly id: NodeId;
  /**
   * Number of starts on this storage, including this one. Include it in request IDs, so that a delayed reply from
   * before a restart is not mistaken for a new one.
   */
  readonly boot: number;
  /**
   * The last index that a durable state machine has applied. Entries up to it need not be applied again. It is 0 for an
   * in-memory state machine.
   */
  readonly appliedIndex: number;
  /** The position after the last record. */
  readonly nextPosition: Position;
  /** The names of the complete snapshots on this disk. */
  readonly snapshots: readonly string[];
  /**
   * Set if log corruption has destroyed durable records. `records` then holds only the records before the corruption.
   * The node may have lost votes or acknowledged entries, so it must not vote or count toward a quorum until its peers
   * have repaired it. Its first persist must compact to `resumeAt`.
   */
  readonly damage: { readonly resumeAt: Position } | null;
}

/** The result of `recover`. */
export interface Recovered<V extends ProtocolTypes> {
  /** The recovered core. */
  readonly core: CoreOf<V>;
  /** The initial outputs, such as an `install` of the latest snapshot. */
  readonly outputs: Output<V>[];
}

/**
 * Everything that the driver and the simulator need to run a protocol: serialization and crash recovery. All functions
 * must be pure.
 *
 * @example
 * ```ts
 * import type { CoreOf, Protocol, ProtocolTypes } from '@dsys/core';
 * import { Driver } from '@dsys/core/driver';
 * import { memoryNetwork } from '@dsys/transport';
 *
 * type Types = ProtocolTypes & { message: string };
 * declare function createCore(): CoreOf<Types>; // Returns your protocol's state machine.
 * const protocol: Protocol<Types> = {
 *   name: 'ping',
 *   recover: () => ({ core: createCore(), outputs: [] }),
 *   encodeMessage: (message) => new TextEncoder().encode(message),
 *   decodeMessage: (bytes) => new TextDecoder().decode(bytes),
 *   fingerprintMessage: (message) => message,
 *   encodeRecords: () => [], // This protocol persists nothing.
 *   fingerprintRecords: () => '',
 * };
 * const transport = memoryNetwork().join('n1');
 * const node = await Driver.start({ protocol, options: {}, id: 'n1', transport });
 * ```
 */
export interface Protocol<V extends ProtocolTypes> {
  /** The protocol's name in traces and metrics, such as `raft`. */
  readonly name: string;
  /**
   * The CLI's command family that can recover this protocol's storage after a `SafetyViolation`. Only a node whose
   * protocol has one stores a safety mark, and stays stopped.
   *
   * @internal
   */
  readonly recoveryFamily?: string;
  /** Builds a core from a node's durable state. On the first start, `records` is empty. */
  recover(options: V['options'], recovery: Recovery, records: readonly StoredRecord[], now: number): Recovered<V>;
  /**
   * Returns the input to step after a system suspend, during which the monotonic clock stopped and a lease may have
   * expired. Return null, or omit the method, if the core does not rely on elapsed time with these options.
   */
  onSuspendResume?(options: V['options']): V['input'] | null;
  /** Encodes a message as one frame. Equal messages must produce equal bytes. */
  encodeMessage(message: V['message']): Uint8Array;
  /**
   * Decodes a frame, with time and memory bounded by its length.
   *
   * @throws DecodeError for any bytes that `encodeMessage` cannot produce.
   */
  decodeMessage(bytes: Uint8Array): V['message'];
  /** Encodes the writes of one persist as records, in order. The result may be empty. */
  encodeRecords(writes: V['writes']): readonly Uint8Array[];
  /** Like {@link Core.fingerprint}, for a message in flight. */
  fingerprintMessage(message: V['message'], rename?: Rename): string;
  /**
   * Returns a fingerprint of the state that `recover` derives from these records, independent of the history that led
   * to it.
   */
  fingerprintRecords(records: readonly StoredRecord[], rename?: Rename): string;
}
