import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Mutant } from './mutation-tests.ts';

/** The result for one mutant. */
export interface Verdict {
  /** Names of the tests that failed with it. */
  readonly killedBy: readonly string[];
  /** The reason why the result is invalid, such as missing source text or a file that the tests never loaded. */
  readonly fault: string | null;
}

/** The runner's report for one mutant. */
export interface Exhibited {
  readonly id: string;
  readonly isLoaded: boolean;
  readonly ran: number;
  readonly failed: readonly string[];
  /** Tests that only ran out of time. On a busy machine anything does, so that proves nothing. */
  readonly late: readonly string[];
  /** Errors outside of any test: a mutant that can't even be loaded is a bad mutant. */
  readonly errors: readonly string[];
}

/** With a search that a mutant makes endless, no time limit of a test can end it: its thread never gets to look. */
const limitMs = (mutants: number): number => 200_000 + 20_000 * mutants;

/** Runs the tests of a package once a mutant, all in one child process. */
export async function visit(folder: string, mutants: readonly Mutant[]): Promise<Map<string, Verdict>> {
  const verdicts = new Map<string, Verdict>();
  const sound: Mutant[] = [];
  for (const mutant of mutants) {
    if (verdicts.has(mutant.id) || sound.some(({ id }) => id === mutant.id)) {
      throw new TypeError(`two mutants are called ${mutant.id}`);
    }
    const fault = anchorFault(folder, mutant);
    if (fault === null) {
      sound.push(mutant);
    } else {
      verdicts.set(mutant.id, { killedBy: [], fault });
    }
  }

  const mayBeLate = new Set(sound.filter(({ neverComes }) => neverComes).map(({ id }) => id));
  for (const { id, isLoaded, ran, failed, late, errors } of await exhibit(folder, sound)) {
    const killedBy = mayBeLate.has(id) ? [...failed, ...late] : failed;
    const fault = !isLoaded
      ? 'its tests never loaded the file'
      : ran === 0
        ? `no test ran: ${errors.join('; ') || 'none was found'}`
        : killedBy.length === 0 && late.length > 0
          ? `nothing failed but by its time limit, which proves nothing: ${late.join('; ')}`
          : null;
    verdicts.set(id, { killedBy, fault });
  }

  return verdicts;
}

function anchorFault(folder: string, { file, find, replace }: Mutant): string | null {
  const count = readFileSync(join(folder, file), 'utf8').split(find).length - 1;
  if (find === replace) return 'it changes nothing';
  if (count === 1) return null;
  return `its text is in ${file} ${count} times: the source has moved on, so must the mutant`;
}

async function exhibit(folder: string, mutants: readonly Mutant[]): Promise<Exhibited[]> {
  if (mutants.length === 0) return [];

  const runner = fileURLToPath(new URL('runner.ts', import.meta.url));
  const env: NodeJS.ProcessEnv = { ...process.env };
  for (const name of Object.keys(env)) if (/^(?:VITEST|TEST$)/.test(name)) delete env[name];

  const child = spawn(process.execPath, [runner, folder], {
    env,
    detached: true, // A separate process group lets us kill a hung runner with all its workers.
    stdio: ['pipe', 'pipe', 'inherit', 'pipe'],
  });
  child.stdin!.end(JSON.stringify(mutants));

  // The report uses a separate descriptor, so test output cannot corrupt it.
  let report = '';
  let noise = '';
  child.stdout!.on('data', (data: Buffer) => (noise = (noise + data.toString()).slice(-4000)));
  child.stdio[3]!.on('data', (data: Buffer) => (report += data.toString()));

  const end = (): boolean => process.kill(-child.pid!, 'SIGKILL');
  process.once('exit', end);
  let isEndless = false;
  const atMostMs = limitMs(mutants.length);
  const limit = setTimeout(() => {
    isEndless = end();
  }, atMostMs);
  await new Promise((resolve) => child.on('close', resolve));
  process.off('exit', end);
  clearTimeout(limit);

  if (isEndless) {
    throw new Error(
      `the mutation tests did not finish within ${atMostMs / 1000} s; a mutant may cause an infinite loop`,
    );
  }
  if (report === '') throw new Error(`the mutation test runner exited without a report: ${noise}`);
  return JSON.parse(report) as Exhibited[];
}
