/** Copies a snapshot store across a wipe, so that a simulated disk loses only its log. */
import type { ServiceEnv } from '@dsys/sim';

export type SnapshotFiles = ReadonlyMap<string, readonly Uint8Array[]>;

export async function readSnapshotFiles({ storage: { snapshots } }: ServiceEnv): Promise<SnapshotFiles> {
  const files = new Map<string, Uint8Array[]>();
  for (const { name } of await snapshots.list()) {
    const chunks: Uint8Array[] = [];
    for await (const chunk of snapshots.read(name)) chunks.push(chunk.slice());
    files.set(name, chunks);
  }
  return files;
}

/** It skips the files that an interrupted attempt has written. */
export async function writeSnapshotFiles({ storage: { snapshots } }: ServiceEnv, files: SnapshotFiles): Promise<void> {
  const present = new Set((await snapshots.list()).map(({ name }) => name));
  for (const [name, chunks] of files) {
    if (present.has(name)) continue;
    const writer = await snapshots.create(name);
    for (const chunk of chunks) await writer.write(chunk);
    await writer.finish();
  }
}
