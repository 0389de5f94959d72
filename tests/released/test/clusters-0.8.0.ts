/** A Multi-Paxos service whose log is old enough for large incarnations. */
import { openLogBackup } from '@dsys/paxos';
import { restoreLog } from '@dsys/paxos/driver';

/** A disk that joins a service after this slot gets a large incarnation. */
export const FIRST_LARGE_SLOT = 2 ** 26;

export const LIST = {
  state: { items: [] as number[] },
  commands: { push: (state: { items: number[] }, item: number) => state.items.push(item) },
};

export const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

type Restore = Parameters<typeof restoreLog>;

/** Restores a backup as if it had been taken at `index`, which no test could reach by writing. Closes the storage. */
export async function restoreAt(index: number, bytes: AsyncIterable<Uint8Array>, storage: Restore[0], to: Restore[1]) {
  const backup = await openLogBackup(bytes);
  await restoreLog(storage, to, { ...backup, snapshot: { ...backup.snapshot, index } });
  await storage.close();
}
