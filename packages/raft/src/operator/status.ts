import { statusEnvelope } from '@dsys/core/operator';
import type { ServiceStatus } from '@dsys/core/service';
import type { RaftHealth, RaftStatus } from '../driver/health.ts';
import type { RaftNode } from '../driver/raft-node.ts';
import type { Version } from '../upgrades/version.ts';

/** The JSON response to `GET status`. Later releases may add fields. */
export interface OperatorStatus extends Omit<RaftStatus, 'storage' | 'counts' | 'outstanding' | 'lag' | 'version'> {
  /** Identifies the type of this document. */
  readonly kind: 'dsys-raft-status';
  /** The version of this document's schema. */
  readonly version: 2;
  /** The cluster's wire and storage format version. */
  readonly versions: Version;
  /** The number of pending requests. */
  readonly waiting: number;
  /** The number of entries that the state machine has yet to apply. */
  readonly lagEntries: number;
  /** The state of the storage: whether it is full, its size in bytes, and a description of any corruption. */
  readonly disk: {
    readonly state: 'open' | 'damaged' | 'failed' | 'closed';
    readonly full: boolean;
    readonly bytes: number;
    readonly damage: string | null;
  };
  /** Liveness and readiness. */
  readonly health: RaftHealth;
  /** The format level and clock of the service, if `replicate()` or `openKv()` runs the node. */
  readonly service?: ServiceStatus;
}

/** Returns a node's status and health as JSON-compatible data. */
export function operatorStatus(node: Pick<RaftNode, 'status' | 'health'>): OperatorStatus {
  const { version: versions, ...status } = node.status();
  const envelope = statusEnvelope('dsys-raft-status', status, node.health());
  const disk = { ...envelope.disk, damage: status.storage.damage?.message ?? null };
  return { ...envelope, versions, lagEntries: status.lag.entries, disk };
}
