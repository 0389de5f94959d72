import type { NodeId } from '@dsys/transport';
import type { Position, SnapshotInfo } from '@dsys/wal';
import type { Entry } from './output.js';
import type { ProtocolTypes } from './protocol-types.js';

/**
 * Ties an answer to its request. The driver gives refs out, counting from 1 in each boot; a core only hands them back.
 */
export type Ref = number;

/** A command that a caller wants decided: bytes that only the state machine understands. */
export interface Command {
  readonly ref: Ref;
  readonly bytes: Uint8Array;
}

/** Everything that can happen to any core. Protocols add their own (`ProtocolTypes.input`). */
export type CommonInput<Message> =
  /** A message of a peer, decoded, and verified where the protocol signs. */
  | { readonly type: 'receive'; readonly from: NodeId; readonly message: Message }
  /** All commands that were proposed in one turn of the event loop. */
  | { readonly type: 'propose'; readonly commands: readonly Command[] }
  /** The deadline has been reached. */
  | { readonly type: 'timeout' }
  /**
   * All persists up to this id are durable, but for refused ones. `position` is that of their last record: the core
   * keeps a few marks (index, position), so that it can say up to where a compaction may free records. This comes once
   * for each flush, with the highest id.
   */
  | { readonly type: 'persisted'; readonly id: number; readonly position: Position }
  /**
   * The disk is full: this persist and all issued after it were *not* written, and are forgotten. Issue the writes that
   * are still wanted anew, under new ids: `essential` ones at once, the rest after a while.
   */
  | { readonly type: 'refused'; readonly id: number }
  /**
   * The state machine has everything up to this index. `entries` are the entries that it was just given, and `results`
   * has its result for each: a replica that answers clients elsewhere sends them. Both are absent after an install.
   */
  | {
      readonly type: 'applied';
      readonly index: number;
      readonly entries?: readonly Entry[];
      readonly results?: readonly Uint8Array[];
    }
  /** A `snapshot` that was asked for is finished and durable; `info` is null when it failed or was overtaken by an install. */
  | { readonly type: 'snapshotted'; readonly name: string; readonly index: number; readonly info: SnapshotInfo | null }
  /** A chunk that was asked for; `bytes` is null when it can't be read any more. */
  | {
      readonly type: 'snapshotRead';
      readonly name: string;
      readonly offset: number;
      readonly bytes: Uint8Array | null;
      /** There is nothing behind this chunk. */
      readonly isLast: boolean;
    }
  /**
   * A chunk was taken, and the next may come at `offset`. After the last one the snapshot is durable, and `info` has its
   * checksum. `offset` is null when writing failed: nothing of that snapshot is left, begin again at 0.
   */
  | {
      readonly type: 'snapshotWritten';
      readonly name: string;
      readonly offset: number | null;
      readonly info: SnapshotInfo | null;
    };

/** The inputs of a protocol with these words. */
export type Input<V extends ProtocolTypes> = CommonInput<V['message']> | V['input'];
