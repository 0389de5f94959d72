/** Stores a member's state before it is replaced, because the majority or the operator may be wrong instead. */
import type { Storage } from '@dsys/wal';
import { SnapshotRefused } from '../../executor/failure-marks.ts';
import { messageOf } from '../../replicated/errors.ts';
import { replacedStateName, writeFile } from './files.ts';

/** Resolves with a sentence that says where the state is. It rejects if the disk fails. */
export async function keepState(
  { boot, snapshots }: Pick<Storage, 'boot' | 'snapshots'>,
  index: number,
  snapshot: () => AsyncIterable<Uint8Array>,
): Promise<string> {
  const name = replacedStateName(index, boot);
  try {
    await writeFile(snapshots, name, snapshot());
    return `The replaced state is kept as the snapshot "${name}".`;
  } catch (error) {
    if (!(error instanceof SnapshotRefused)) throw error;
    return `The replaced state could not be kept: ${messageOf(error)}`;
  }
}
