/** Runs a user's copy of an example against the servers of a test. */
import { execFile } from 'node:child_process';
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import type { Redis } from 'ioredis';
import type { Fleet } from './migrate-fleet.ts';

export const EXAMPLES = join(import.meta.dirname, '..');
export const STOPPED = join(EXAMPLES, 'hash-ring/move-stopped');

/** Bundles one file of a project, after `edit` has changed the text of each. Returns a function that runs it. */
export async function compile(fleet: Fleet, project: string, file: string, edit = (code: string) => code) {
  for (const name of readdirSync(project)) {
    const code = edit(readFileSync(join(project, name), 'utf8'));
    const addressOf = (_: string, number: string) => fleet.servers['abcd'[Number(number) - 1]!]!.address;
    writeFileSync(join(project, name), code.replace(/127\.0\.0\.1:700(\d)/g, addressOf));
  }

  const outfile = join(project, 'bundle.mjs');
  await build({
    entryPoints: [join(project, file)],
    outfile,
    nodePaths: [join(EXAMPLES, 'node_modules')],
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@dsys/source'],
    banner: { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" },
  });
  return (...args: string[]) => promisify(execFile)(process.execPath, [outfile, ...args], { cwd: project });
}

/** Returns the path of a state file of `move-stopped`. */
export function stateFileOf(project: string, extension: string): string {
  const name = readdirSync(project).find((each) => /^move-.*\.txt$/.test(each))!;
  return join(project, name.replace('.txt', extension));
}

/** Follows the README of `move-stopped` for a server that has restarted with all its data. */
export async function declareIntact(project: string, redis: Redis): Promise<void> {
  const [line] = /^run_id:.*/m.exec(await redis.info('server'))!;
  appendFileSync(stateFileOf(project, '.checked'), `${line}\r\n`);
}
