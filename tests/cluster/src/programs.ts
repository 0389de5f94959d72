/** Runs a TypeScript program as the processes of a cluster. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { newScratch } from '@dsys/machine-kit';
import { build } from 'esbuild';
import { Processes } from '../../../packages/chaos/src/driver/processes.ts';

/** Returns a program's arguments. */
export type Given = (id: string, folder: string) => { readonly args?: string[]; readonly env?: Record<string, string> };

/** Bundles a program once from the package sources, so that it starts quickly. The caller reads its stdout. */
export async function processesOf(file: string, given: Given): Promise<Processes> {
  const root = newScratch('cluster-');
  const program = join(root, 'program.mjs');
  await writeFile(program, await bundle(file));
  return new Processes(root, (id, folder) => {
    const { args = [], env = {} } = given(id, folder);
    return { program: process.execPath, args: ['--enable-source-maps', program, ...args], env, logged: ['stderr'] };
  });
}

const bundles = new Map<string, Promise<Uint8Array>>();

function bundle(file: string): Promise<Uint8Array> {
  const known = bundles.get(file);
  if (known !== undefined) return known;
  const made = build({
    entryPoints: [file],
    write: false,
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@dsys/source'],
    // CommonJS packages such as `ws` load Node.js modules with `require`.
    banner: {
      js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
    },
    sourcemap: 'inline',
    sourcesContent: false, // Parsing them took a quarter of the startup time.
    logLevel: 'warning',
  }).then(({ outputFiles }) => outputFiles[0]!.contents);
  bundles.set(file, made);
  return made;
}
