/**
 * Keeps a member of Multi-Paxos that is disputed, or about to be, from discarding entries that all its peers may still need.
 *
 * An acceptor stores its chosen index only with later votes. If it restarts before those, the leader must send it the latest
 * slots again, or a snapshot. A disputed member sends no snapshot, so the cluster would stop if it alone knew that these
 * slots are chosen. Raft has no such gap, because a follower's entries match by their terms.
 */
import { SnapshotRefused } from '../../executor/failure-marks.ts';
import type { LogAccess } from '../member/log-access.ts';
import type { Quarantine } from './quarantine.ts';

/** No repair has the index 0. */
const NO_OP = { type: 'cancelRepair', repairIndex: 0 } as const;

interface GuardContext extends Pick<LogAccess, 'trySystem'> {
  readonly family: string;
  readonly quarantine: Pick<Quarantine, 'awaitsMajority' | 'isInDispute'>;
  /** A member that has stopped can commit nothing, and its last snapshot must still succeed. */
  readonly signal: AbortSignal;
}

/** Call it before a snapshot is completed. If it returns a promise, the snapshot must wait for it, and fail with it. */
export function guardCompaction(context: GuardContext): Promise<void> | undefined {
  const { family, quarantine, signal } = context;
  if (family !== 'paxos') return undefined;
  const mayRefusePeers = quarantine.isInDispute || (quarantine.awaitsMajority && !signal.aborted);
  return mayRefusePeers ? spreadChosenIndex(context) : undefined;
}

/** The first entry brings a quorum's disks up to date, and its votes for the second record the chosen index. */
async function spreadChosenIndex({ trySystem }: GuardContext): Promise<void> {
  if ((await trySystem(NO_OP)) && (await trySystem(NO_OP))) return;
  throw new SnapshotRefused('a member whose state is in dispute takes a snapshot only while it can reach a majority');
}
