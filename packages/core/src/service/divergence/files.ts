/**
 * The files of a diverged member. Like its identity, they are in the snapshot store, and are hidden from the protocol.
 *
 *     excluded-at-INDEX            an empty marker, from the exclusion until the repaired state is durable
 *     replaced-state-INDEX-BOOT    a snapshot of the state that a repair replaced, which only an operator deletes
 */
import type { SnapshotStore, Storage } from '@dsys/wal';
import { delegateTo } from '../cluster/disk-record.js';

const MARKER = 'excluded-at-';
const REPLACED_STATE = 'replaced-state-';

export const replacedStateName = (index: number, boot: number): string => `${REPLACED_STATE}${index}-${boot}`;

/** Returns the log index of the stored exclusion, or null. */
export async function readMarker(store: SnapshotStore): Promise<number | null> {
  const marker = (await store.list()).find(({ name }) => name.startsWith(MARKER));
  return marker === undefined ? null : Number(marker.name.slice(MARKER.length));
}

/** Writes a marker unless there is one, or removes it if `index` is null. */
export async function setMarker(store: SnapshotStore, index: number | null): Promise<void> {
  const stored = await readMarker(store);
  if (stored === null && index !== null) await writeFile(store, MARKER + index);
  if (stored !== null && index === null) await store.remove(MARKER + stored);
}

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
 */
export function withGuardedSnapshots(
  storage: Storage,
  refusal: () => Error | null,
  isRestoring: () => boolean,
): Storage {
  const { snapshots } = storage;
  const read: SnapshotStore['read'] = async function* (name, options) {
    // Only a transfer to a peer reads from an offset.
    if (options?.from === undefined && isRestoring()) return yield* snapshots.read(name, options);
    for await (const chunk of snapshots.read(name, options)) {
      const error = refusal();
      if (error !== null) throw error;
      yield chunk;
    }
  };
  const isHidden = (name: string): boolean => name.startsWith(MARKER) || name.startsWith(REPLACED_STATE);
  return {
    ...delegateTo(storage),
    snapshots: {
      create: (name) => snapshots.create(name),
      read,
      remove: (name) => snapshots.remove(name),
      list: async () => (await snapshots.list()).filter(({ name }) => !isHidden(name)),
    },
  };
}
