/** The bundles of releases are stored gzipped. */
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

/** Decompresses every file in `folder` into the directory `to`. */
export async function unpack(folder: string, to: string): Promise<void> {
  for (const file of await filesIn(folder)) {
    const target = join(to, relative(folder, file).replace(/\.gz$/, ''));
    await mkdir(dirname(target), { recursive: true });
    await writeFile(target, gunzipSync(await readFile(file)));
  }
}

/** Replaces each file in `folder` with its gzipped copy. */
export async function pack(folder: string): Promise<void> {
  for (const file of await filesIn(folder)) {
    await writeFile(`${file}.gz`, gzipSync(await readFile(file), { level: 9 }));
    await rm(file);
  }
}

async function filesIn(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  return entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
}
