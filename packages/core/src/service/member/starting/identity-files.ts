/** Keeps a member's disk record and markers, which are stored with the snapshots, in step with its log. */
import type { Storage } from '@dsys/wal';
import { onSnapshotLoss, retryUntilDone } from '../../../driver/snapshots/snapshot-loss.ts';
import { writeRecord } from '../../cluster/disk-record.ts';
import type { Startup } from '../../cluster/startup.ts';
import { configuredMembers } from '../../protocol.ts';
import type { Replica } from '../replica.ts';

export interface IdentityHost {
  readonly startup: Startup;
  readonly storage: Storage;
}

/** Checks the record against the node's configuration, and writes the files again whenever they are lost. */
export async function keepIdentity(
  { node, family, clock, signal, quarantine }: Pick<Replica, 'node' | 'family' | 'clock' | 'signal' | 'quarantine'>,
  { startup, storage }: IdentityHost,
): Promise<void> {
  async function rewriteFiles(): Promise<true> {
    if (signal.aborted) return true;

    await quarantine.rewriteMarkers();
    await writeRecord(storage.snapshots, startup.record);
    return true;
  }

  startup.checkRecordNotLost(node.status().members?.voters ?? [], family);
  await startup.adoptRestoredLog(configuredMembers(node));
  onSnapshotLoss(storage, () => void retryUntilDone(clock, rewriteFiles));
}
