/** The first step of `close()`, during which the member's background tasks and pending calls continue. */
import { deadlineIn, withSignal } from '../../deadline.ts';
import { checkBeforeClose } from '../../divergence/checks/closing-check.ts';
import { configuredMembers } from '../../protocol.ts';
import { successorOf } from '../membership/leader-tasks.ts';
import type { Replica } from '../replica.ts';
import type { RunningMember } from '../running-member.ts';
import { snapshotBeforeClose } from './closing-snapshot.ts';

/**
 * New code arrives with a restart, so a restarted member checks its state once more. If it is outvoted, it stores its
 * exclusion instead of a wrong snapshot, and its next start repairs it.
 */
export function drain({ replica, catchUp, stateCheck }: RunningMember): Promise<void> {
  const { node, quarantine } = replica;
  if (replica.missingDirectory !== undefined) return Promise.resolve();

  const needsCheck = !catchUp.isCreating && stateCheck.isDueAtClose && configuredMembers(node).length > 1;
  const transfer = transferLeadership(replica);
  // An `await` would make the promise chain of a store's `close()` longer than `ManualClock.settle()` waits for.
  if (!needsCheck && !quarantine.isStateUnsaved) return transfer;
  return transfer.then(async () => {
    if (needsCheck) await checkBeforeClose(replica);
    if (quarantine.isStateUnsaved) await saveUndecidedState(replica);
  });
}

/** On Multi-Paxos, that snapshot needs system commands, so it cannot wait until the replica has stopped. */
async function saveUndecidedState(replica: Replica): Promise<void> {
  await replica.quarantine.storeMarkers().catch(() => undefined);
  await snapshotBeforeClose(replica);
}

/** Transfers leadership, so that the other members need not wait for an election timeout. */
async function transferLeadership({ node, clock, silenceMs, batcher }: Replica): Promise<void> {
  batcher.close(); // A leader refuses proposals during the transfer.
  const successor = successorOf(node, silenceMs / 2);
  if (successor === null) return;
  await withSignal(clock, deadlineIn(clock, silenceMs), (signal) =>
    node.transferLeadership(successor, { signal }).catch(() => undefined),
  );
}
