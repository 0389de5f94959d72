/** Finds a library in this checkout, and in the built checkout that `--baseline CHECKOUT` names. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

export const OURS = 'this checkout';
const MAIN = 'dist/index.js';

/** Returns the name of each checkout, and the path of its built `packages/FOLDER`. */
export function packageFolders(folder: string): [name: string, path: string][] {
  const roots: [string, string][] = [[OURS, fileURLToPath(new URL('../../../..', import.meta.url))]];
  const at = process.argv.indexOf('--baseline');
  if (at >= 0) roots.push(['baseline', process.argv[at + 1] ?? '']);
  return roots.map(([name, root]) => {
    const path = resolve(root, 'packages', folder);
    const file = resolve(path, MAIN);
    if (!existsSync(file)) throw new Error(`${file} does not exist. Give an absolute path, and build that checkout.`);
    return [name, path];
  });
}

/** Returns the name of each checkout, and the URL of the main entry point of its `packages/FOLDER`. */
export const entryPoints = (folder: string): [name: string, url: string][] =>
  packageFolders(folder).map(([name, path]) => [name, pathToFileURL(resolve(path, MAIN)).href]);
