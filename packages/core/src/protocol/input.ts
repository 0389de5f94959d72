import type { NodeId } from '@dsys/transport';
import type { Position, SnapshotInfo } from '@dsys/wal';
import type { Entry } from './output.ts';
import type { ProtocolTypes } from './protocol-types.ts';

/**
 * A request ID, which matches a response to its request. The driver assigns refs, starting at 1 after each start. A
 * core only echoes them.
 */
export type Ref = number;

/** A proposed command. */
export interface Command {
  /** The ID of the request that proposed it. */
  readonly ref: Ref;
  /** The command, which is opaque to the protocol. */
  readonly bytes: Uint8Array;
}

/** The inputs that every core receives. A protocol adds its own through `ProtocolTypes.input`. */
export type CommonInput<Message> =
  /** A decoded message from a peer. If the protocol authenticates frames, it has been verified. */
  | { readonly type: 'receive'; readonly from: NodeId; readonly message: Message }
  /** All commands that were proposed in one turn of the event loop. */
  | { readonly type: 'propose'; readonly commands: readonly Command[] }
  /** The deadline has been reached. */
  | { readonly type: 'timeout' }
  /**
   * All persists up to `id` are durable, except refused ones. There is one such input per flush, with the flush's
   * highest ID. `position` is that of its last record. A core remembers a few (index, position) pairs in order to
   * choose `compactTo`.
   */
  | { readonly type: 'persisted'; readonly id: number; readonly position: Position }
  /**
   * The disk is full. This persist and all later ones were discarded. Reissue the writes that are still needed under
   * new IDs: `essential` ones immediately, and the rest after a delay.
   */
  | { readonly type: 'refused'; readonly id: number }
  /**
   * The state machine has applied everything up to `index`. `entries` is the latest batch and `results` has one result
   * per entry, for a replica that replies to remote clients. Both are absent after an install.
   */
  | {
      readonly type: 'applied';
      readonly index: number;
      readonly entries?: readonly Entry[];
      readonly results?: readonly Uint8Array[];
    }
  /** A requested `snapshot` is durable. `info` is null if it failed or an install superseded it. */
  | { readonly type: 'snapshotted'; readonly name: string; readonly index: number; readonly info: SnapshotInfo | null }
  /** The result of `readSnapshot`. `bytes` is null if the chunk could not be read. */
  | {
      readonly type: 'snapshotRead';
      readonly name: string;
      readonly offset: number;
      readonly bytes: Uint8Array | null;
      /** Whether this chunk ends the snapshot. */
      readonly isLast: boolean;
      /** Set if `bytes` is null because the storage withholds the snapshot, which is not damaged. */
      readonly isRefused?: boolean;
    }
  /**
   * The result of `writeSnapshot`. The next chunk starts at `offset`. After the last chunk, the snapshot is durable and
   * `info` has its checksum. If the write failed, `offset` is null and the partial snapshot is discarded, so restart at
   * offset 0.
   */
  | {
      readonly type: 'snapshotWritten';
      readonly name: string;
      readonly offset: number | null;
      readonly info: SnapshotInfo | null;
    };

/** All inputs of a protocol with the types `V`. */
export type Input<V extends ProtocolTypes> = CommonInput<V['message']> | V['input'];
