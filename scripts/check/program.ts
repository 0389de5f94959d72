/** Runs a program to completion and captures its output. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The checkout that these scripts belong to. */
export const ROOT: string = fileURLToPath(new URL('../..', import.meta.url)).replace(/[/\\]$/, '');

export interface Ended {
  /** The exit code: 124 on timeout, or 127 if the program could not be started. */
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
  /** stdout and stderr, interleaved in the order received. */
  readonly output: string;
}

export interface ProgramOptions {
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Timeout in milliseconds, after which the program is killed with SIGKILL. */
  readonly timeoutMs?: number;
}

/** Runs a program from `node_modules/.bin` or PATH, without a shell or stdin. Never rejects. */
export function program(command: string, args: readonly string[], options: ProgramOptions): Promise<Ended> {
  return new Promise((resolve) => {
    let stdout = '';
    let stderr = '';
    let output = '';
    let late = false;
    const child = spawn(command, args, {
      cwd: options.cwd,
      env: { ...environment(), ...options.env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const timer = setTimeout(() => {
      late = true;
      child.kill('SIGKILL');
    }, options.timeoutMs ?? 600_000);
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      stdout += plain(text);
      output += plain(text);
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderr += plain(text);
      output += plain(text);
    });
    child.on('error', (error) => {
      clearTimeout(timer);
      resolve({ status: 127, stdout, stderr, output: `${command} could not be started: ${error.message}` });
    });
    child.on('close', (code) => {
      clearTimeout(timer);
      if (late) output += `\n${command} was stopped after ${(options.timeoutMs ?? 600_000) / 1000} s`;
      resolve({ status: late ? 124 : (code ?? 1), stdout, stderr, output });
    });
  });
}

/** Strips colour codes, which some programs emit even when they are disabled. */
function plain(text: string): string {
  return text.replace(/\x1b\[[0-9;]*m/g, '');
}

/**
 * Returns the environment for child processes, with colors disabled. It has the same PATH as in `run.mjs`, so that a
 * script finds the same tools when it is run directly.
 */
function environment(): Record<string, string> {
  const clean: Record<string, string> = {};
  for (const [name, value] of Object.entries(process.env)) {
    if (value !== undefined && !/^npm_(lifecycle|package)_/.test(name)) clean[name] = value;
  }
  const { packageManager } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { packageManager: string };
  const pnpm = join(ROOT, '.tools', packageManager.replace('@', '-'), 'node_modules', '.bin');
  clean['PATH'] = [pnpm, join(ROOT, 'node_modules', '.bin'), clean['PATH']].join(delimiter);
  clean['NO_COLOR'] = '1';
  clean['FORCE_COLOR'] = '0';
  clean['TURBO_TELEMETRY_DISABLED'] = '1';
  clean['DO_NOT_TRACK'] = '1';
  return clean;
}

/** Calls `work` for each item, with at most `width` calls in progress. Returns the results in input order. */
export async function inParallel<T, R>(
  width: number,
  items: readonly T[],
  work: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  let next = 0;
  async function worker(): Promise<void> {
    while (next < items.length) {
      const index = next++;
      results[index] = await work(items[index]!);
    }
  }
  await Promise.all(Array.from({ length: Math.min(width, items.length) }, worker));
  return results;
}
