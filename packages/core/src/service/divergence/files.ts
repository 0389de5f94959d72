/**
 * The files of a diverged member. Like its identity, they are in the snapshot store, and are hidden from the protocol.
 *
 *     excluded-at-INDEX            an empty marker, from being outvoted until the repaired state is durable
 *     disputed-at-INDEX            the same for an exclusion that does not prove the state wrong
 *     copied-at-INDEX              an empty marker, while the state is dependent; see `provenance.ts`
 *     replaced-state-INDEX-BOOT    a snapshot of the state that a repair replaced, which only an operator deletes
 */
import type { SnapshotStore, Storage } from '@dsys/wal';
import { refusedReads } from '../../executor/failure-marks.ts';
import { delegateTo } from '../cluster/disk-record.ts';

export const MARKERS = { outvoted: 'excluded-at-', disputed: 'disputed-at-', dependent: 'copied-at-' } as const;
const REPLACED_STATE = 'replaced-state-';
const PREFIXES = [...Object.values(MARKERS), REPLACED_STATE];
/** The `snapshotName` of a peer's snapshot, with its log index. */
const RECEIVED = /^received-(\d+)-/;

export const replacedStateName = (index: number, boot: number): string => `${REPLACED_STATE}${index}-${boot}`;

/** Resolves when the file is durable. */
export async function writeFile(store: SnapshotStore, name: string, chunks?: AsyncIterable<Uint8Array>): Promise<void> {
  const writer = await store.create(name);
  try {
    for await (const chunk of chunks ?? []) await writer.write(chunk);
    await writer.finish();
  } catch (error) {
    await writer.abort();
    throw error;
  }
}

/**
 * Returns the protocol's view of the storage. While `refusal` returns an error, the protocol can read a snapshot only
 * to restore it. Transfers and backups fail, even if they have already begun.
 *
 * @param refusal - Is told whether the read is for a peer, and not for a backup.
 * @param beforeReceiving - Must resolve before a peer's snapshot is written.
 */
export function withGuardedSnapshots(
  storage: Storage,
  refusal: (isForPeer: boolean) => Error | null,
  isRestoring: () => boolean,
  beforeReceiving: (index: number) => Promise<void> | undefined,
): Storage {
  const { snapshots } = storage;

  const read: SnapshotStore['read'] = async function* (name, options) {
    // Only a transfer to a peer reads from an offset.
    const isForPeer = options?.from !== undefined;
    if (!isForPeer && isRestoring()) return yield* snapshots.read(name, options);
    for await (const chunk of snapshots.read(name, options)) {
      const error = refusal(isForPeer);
      if (error !== null) {
        refusedReads.add(error);
        throw error;
      }
      yield chunk;
    }
  };

  const isHidden = (name: string): boolean => PREFIXES.some((prefix) => name.startsWith(prefix));
  return {
    ...delegateTo(storage),
    snapshots: {
      async create(name) {
        const received = RECEIVED.exec(name);
        if (received !== null) await beforeReceiving(Number(received[1]));
        return snapshots.create(name);
      },
      read,
      remove: (name) => snapshots.remove(name),
      list: async () => (await snapshots.list()).filter(({ name }) => !isHidden(name)),
    },
  };
}
