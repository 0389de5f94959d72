import type { NodeId, TransportWarning } from '@dsys/transport';
import type { StorageStatus } from '@dsys/wal';
import type { Peer } from '../../protocol/output.ts';
import type { Lag } from '../requests/admission.ts';
import type { Counts } from './metrics.ts';

/** The current state and statistics of a node. */
export interface DriverStatus {
  /** The node's ID. */
  readonly id: NodeId;
  /** The node's lifecycle state. */
  readonly state: 'running' | 'closing' | 'closed' | 'failed';
  /** Number of times that the node has started on this storage. */
  readonly boot: number;
  /** Number of pending requests, and the total size of their commands. */
  readonly outstanding: { readonly count: number; readonly bytes: number };
  /** The state machine's backlog at the end of the last turn. */
  readonly lag: Lag;
  /** Milliseconds until the core's next timeout. Negative if it is overdue, and null if there is none. */
  readonly timeoutInMs: number | null;
  /** Age of the flush in flight in milliseconds, or 0 if there is none. */
  readonly flushingMs: number;
  /** Bytes written so far of the snapshot that the node is taking. It is absent if there is none. */
  readonly snapshotWrittenBytes?: number;
  /** Frames that wait to be verified or stepped. */
  readonly waitingFrames: number;
  /** The protocol's peers and the addresses in use, which may differ from those in the log. */
  readonly peers: readonly Peer[];
  /** Transport problems that need operator attention. */
  readonly warnings: readonly TransportWarning[];
  /** Counters since the start. This object is live, so copy it to keep the current values. */
  readonly counts: Readonly<Counts>;
  /** The status of the storage. */
  readonly storage: StorageStatus;
}
