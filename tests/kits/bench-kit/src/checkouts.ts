/** Finds a library in this checkout, and in the built checkout that `--baseline CHECKOUT` names. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

export const OURS = 'this checkout';

/** Returns the name of each checkout, and the URL of the main entry point of its `packages/FOLDER`. */
export function entryPoints(folder: string): [name: string, url: string][] {
  const roots: [string, string][] = [[OURS, fileURLToPath(new URL('../../../..', import.meta.url))]];
  const at = process.argv.indexOf('--baseline');
  if (at >= 0) roots.push(['baseline', process.argv[at + 1] ?? '']);
  return roots.map(([name, root]) => {
    const file = resolve(root, 'packages', folder, 'dist/index.js');
    if (!existsSync(file)) throw new Error(`${file} does not exist. Give an absolute path, and build that checkout.`);
    return [name, pathToFileURL(file).href];
  });
}
