/** The output folder of the program that writes data. */
import { cpSync, rmSync, statSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openLog } from './api.ts';
import { type ClusterName, SEGMENT_BYTES } from './clusters-0.1.0.ts';

export const folder = process.argv[2]!;

/** Returns the options of a member. Its log is created first, because only `openLog` takes a segment size. */
export async function optionsOf(name: ClusterName, id: string) {
  const dir = join(folder, name, id);
  await (await openLog(dir, { segmentBytes: SEGMENT_BYTES })).close();
  return { name, id, dir };
}

/** Stores the contents that a test must read from a sample. */
export function record(name: string, contents: unknown): Promise<void> {
  return writeFile(join(folder, `${name}.json`), JSON.stringify(contents));
}

/** Copies the directories of running members, as a crash would leave them. */
export function copySample(from: string, to: string): void {
  removeSample(to);
  cpSync(join(folder, from), join(folder, to), { recursive: true, filter: (path) => !statSync(path).isSocket() });
}

export function removeSample(name: string): void {
  rmSync(join(folder, name), { recursive: true, force: true });
}
