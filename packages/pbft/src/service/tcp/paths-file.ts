/** Stores the paths of a member's `state` option in its directory, as hashes. */
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import type { PathsFile } from '../added-fields.ts';

const VERSION = 1;

/** A file that is missing or unreadable proves no field to be new, so it never prevents a start. */
export async function openPathsFile(dir: string): Promise<PathsFile> {
  const path = `${dir}/state-paths.json`;
  const stored = await readFile(path, 'utf8')
    .then(JSON.parse)
    .catch(() => null);

  return {
    dir,
    saved: stored?.version === VERSION && Array.isArray(stored.paths) ? stored.paths : null,
    async write(paths) {
      try {
        await writeFile(`${path}.new`, JSON.stringify({ version: VERSION, paths }), { flush: true });
        await rename(`${path}.new`, path);
      } catch {
        // A member must start on a full disk, and the paths of earlier code could refuse this code later.
        await rm(path, { force: true }).catch(() => undefined);
      }
    },
  };
}
