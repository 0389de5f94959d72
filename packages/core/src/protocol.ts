import type { NodeId } from '@dsys/transport';
import type { Position, StoredRecord } from '@dsys/wal';
import type { CoreOf, Rename } from './core.js';
import type { Output } from './output.js';
import type { ProtocolTypes } from './protocol-types.js';

/** The past of a node, as its core learns it beside the records. */
export interface Recovery {
  readonly id: NodeId;
  /**
   * How often this disk has been started, this time included. Numbers in messages carry it, or a delayed reply from
   * before a restart would pass for a new one.
   */
  readonly boot: number;
  /**
   * The index up to which a durable state machine has applied entries: they need not be applied again. 0 for a state
   * machine in memory.
   */
  readonly appliedIndex: number;
  /** The position behind the last record. */
  readonly nextPosition: Position;
  /** Finished snapshots on this disk, by name. */
  readonly snapshots: readonly string[];
  /**
   * Records that were durable are lost; `records` are those before them. The node has forgotten something it said: until
   * its peers have brought it up to date it neither votes nor counts itself. Its first persist must compact to `resumeAt`.
   */
  readonly damage: { readonly resumeAt: Position } | null;
}

/** A core that has come back, and its first outputs: perhaps an `install` of its latest snapshot. */
export interface Recovered<V extends ProtocolTypes> {
  readonly core: CoreOf<V>;
  readonly outputs: Output<V>[];
}

/**
 * A protocol as its driver sees it, in a service and in the simulator alike: bytes out, bytes in, and how a core comes
 * back. All functions are pure.
 */
export interface Protocol<V extends ProtocolTypes> {
  /** The protocol's name in traces and metrics, such as `raft`. */
  readonly name: string;
  /** The core of a node with this past. On an empty disk `records` is empty. */
  recover(options: V['options'], recovery: Recovery, records: readonly StoredRecord[], now: number): Recovered<V>;
  /**
   * The input to step when the node's clock has stood still while time went on, as that of a suspended machine does: a
   * belief that the core holds for so many milliseconds may be over. Null where the core holds none, with these
   * options. Default: null.
   */
  afterStandstill?(options: V['options']): V['input'] | null;
  /** The bytes of one frame. Always the same for equal messages. */
  encodeMessage(message: V['message']): Uint8Array;
  /** Throws `DecodeError` for all that `encodeMessage` doesn't give. Bounded in time and memory by the bytes' length. */
  decodeMessage(bytes: Uint8Array): V['message'];
  /** The records of one persist, in order. None where there is nothing to write. */
  encodeRecords(writes: V['writes']): readonly Uint8Array[];
  /** As `Core.fingerprint`, of a message on its way. */
  fingerprintMessage(message: V['message'], rename?: Rename): string;
  /** The state that `recover` finds in these records, and not how it came about. */
  fingerprintRecords(records: readonly StoredRecord[], rename?: Rename): string;
}
