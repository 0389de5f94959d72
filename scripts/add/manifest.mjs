/** Reads and writes `package.json` files. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Returns an empty object if the folder has no manifest. */
export function manifestIn(folder) {
  const path = join(folder, 'package.json');
  try {
    return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8').replace(/^\uFEFF/, '')) : {};
  } catch (error) {
    throw new Error(`${path} could not be read: ${error.message}`);
  }
}

/** Keeps the file's indentation and line endings. Returns a function that restores the previous contents. */
export function replaceManifest(folder, manifest) {
  const path = join(folder, 'package.json');
  const before = readFileSync(path, 'utf8');
  const text = `${JSON.stringify(manifest, null, /^[ \t]+/m.exec(before)?.[0] ?? 2)}\n`;
  writeFileSync(path, before.includes('\r\n') ? text.replaceAll('\n', '\r\n') : text);
  return () => writeFileSync(path, before);
}
