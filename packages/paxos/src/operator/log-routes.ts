import { BadRequest, logRoutes, type Routes, statusEnvelope } from '@dsys/core/operator';
import type { ServiceStatus } from '@dsys/core/service';
import type { StorageStatus } from '@dsys/wal';
import type { MultiPaxosHealth, MultiPaxosNode, MultiPaxosStatus } from '../driver/multi-paxos-node.ts';
import { copyTarget } from '../driver/targets.ts';
import type { LogTarget } from '../multi/types.ts';
import { isSameMembers } from './same-members.ts';

/** Response of a `MultiPaxosNode` to `GET status`. Later releases may add fields. */
export interface LogOperatorStatus extends Omit<MultiPaxosStatus, 'storage' | 'counts' | 'outstanding' | 'lag'> {
  readonly kind: 'dsys-multi-paxos-status';
  readonly version: 2;
  /** Number of pending requests. */
  readonly waiting: number;
  /** Number of entries that wait for the state machine. */
  readonly lagEntries: number;
  readonly disk: Pick<StorageStatus, 'state' | 'full' | 'bytes'>;
  readonly health: MultiPaxosHealth;
  /** The format level and clock of the service, if `replicate()` runs the node. */
  readonly service?: ServiceStatus;
}

/** Admin API routes of a Multi-Paxos node. They match the routes of a Raft node. */
export const multiPaxosRoutes = (node: MultiPaxosNode): Routes =>
  logRoutes(node, {
    status(): LogOperatorStatus {
      const status = node.status();
      return { ...statusEnvelope('dsys-multi-paxos-status', status, node.health()), lagEntries: status.lag.entries };
    },
    furtherFields: ['quorums', 'phase1', 'phase2'],
    targetOf,
    isSameMembers,
  });

/** Returns the target in a request's body. An unknown name in it is the caller's mistake, not a failure of the node. */
function targetOf({ voters, learners, quorums }: Readonly<Record<string, unknown>>): LogTarget {
  try {
    return copyTarget({ voters, learners, ...(quorums !== undefined && { quorums }) } as LogTarget);
  } catch (error) {
    throw new BadRequest(400, (error as Error).message);
  }
}
