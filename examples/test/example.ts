/** Runs an example in a child process against the package sources. */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { Bundles } from '@dsys/machine-kit';

const folder = dirname(dirname(fileURLToPath(import.meta.url)));
/** The entry points of the examples, and the programs that they spawn. */
const PROGRAMS = ['hash-ring', 'sketches', 'services', 'key-value', 'testing', 'advanced'].flatMap((group) =>
  readdirSync(join(folder, group)).flatMap((entry) => {
    if (entry.endsWith('.ts')) return [join(group, entry)];
    const names = ['main', 'node', 'worker', 'admin', 'bench'].map((name) => join(group, entry, `${name}.ts`));
    return names.filter((name) => existsSync(join(folder, name)));
  }),
);

let programs: Bundles | undefined;

export type Running = ChildProcessByStdio<null, Readable, Readable>;

export function start(file: string, ...args: string[]): Running {
  programs ??= new Bundles(folder, PROGRAMS);
  return spawn(process.execPath, [...programs.argv(file), ...args], { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] });
}

/** Resolves with the output lines if the example succeeds, and otherwise rejects with its stderr. */
export async function run(file: string, ...args: string[]): Promise<string[]> {
  const { code, lines, errors } = await ended(start(file, ...args));
  if (code !== 0) throw new Error(`${file} ended with ${code}: ${errors}`);
  return lines;
}

export async function ended(child: Running): Promise<{ code: number | null; lines: string[]; errors: string }> {
  let [out, errors] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => (out += chunk));
  child.stderr.on('data', (chunk: Buffer) => (errors += chunk));
  const [code] = (await once(child, 'close')) as [number | null];
  return { code, lines: out.trimEnd().split('\n'), errors };
}
