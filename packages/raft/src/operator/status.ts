import type { RaftHealth, RaftStatus } from '../driver/health.js';
import type { RaftNode } from '../driver/raft-node.js';
import type { Version } from '../version.js';

/** The answer to `GET status`: plain data, to which later releases may add. */
export interface OperatorStatus extends Omit<RaftStatus, 'storage' | 'counts' | 'outstanding' | 'lag' | 'version'> {
  readonly kind: 'dsys-raft-status';
  readonly version: 1;
  /**
   * Versions of the bytes that nodes write for each other: the spoken one, and the highest that all are ready to read.
   */
  readonly versions: Version;
  /** Count of the requests that wait for an answer. */
  readonly waiting: number;
  /** Entries that wait for the state machine. */
  readonly lagEntries: number;
  readonly disk: {
    readonly state: 'open' | 'damaged' | 'failed' | 'closed';
    readonly full: boolean;
    readonly bytes: number;
    readonly damage: string | null;
  };
  readonly health: RaftHealth;
}

/** A node's status and health, ready for JSON. */
export function operatorStatus(node: Pick<RaftNode, 'status' | 'health'>): OperatorStatus {
  const { storage, counts: _, outstanding, lag, version: versions, ...status } = node.status();
  const { state, full, bytes, damage } = storage;
  return {
    kind: 'dsys-raft-status',
    version: 1,
    ...status,
    versions,
    waiting: outstanding.count,
    lagEntries: lag.entries,
    disk: { state, full, bytes, damage: damage?.message ?? null },
    health: node.health(),
  };
}
