/**
 * Cleans up after a test that cannot, for example after SIGKILL. The watchdog is a process in its own session that
 * reads the list of running nodes from a pipe. The kernel closes the pipe when the test dies.
 */
import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import {
  hasProc,
  listedDescendants,
  processTable,
  processTrees,
  psTable,
  type Root,
  signalTree,
  trySignal,
} from './process-tree.ts';

/** The program is passed as text, because a bundler or a test runner may leave no file to run. */
const program = (): string => `
  ${hasProc}
  ${psTable}
  ${processTable}
  ${processTrees}
  ${listedDescendants}
  ${trySignal}
  const fileSystem = require('node:fs');
  const hostModules = { fs: fileSystem, childProcess: require('node:child_process') };
  let runningRoots = [];
  require('node:readline').createInterface({ input: process.stdin })
    .on('line', (line) => { runningRoots = JSON.parse(line); })
    .on('close', () => {
      for (const root of runningRoots) (${signalTree})(hostModules, root, 'SIGKILL');
      fileSystem.rmSync(process.argv[1], { recursive: true, force: true, maxRetries: 5 });
    });`;

export interface Watchdog {
  /** Replaces the list of processes to kill. */
  watch(roots: readonly Root[]): void;
  close(): void;
}

/** Starts a watchdog, which also deletes `dir`. */
export function startWatchdog(dir: string): Watchdog {
  const child = spawn(process.execPath, ['-e', program(), dir], {
    detached: true,
    windowsHide: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    env: { ...process.env, NODE_OPTIONS: '' },
  });

  child.unref();
  (child.stdin as Socket).unref().on('error', () => undefined);
  return {
    watch: (roots) => void child.stdin.write(`${JSON.stringify(roots)}\n`),
    close: () => void child.kill('SIGKILL'),
  };
}

let runnerPid: number | undefined;

/**
 * Test runners run tests in worker processes, which survive if only the runner is killed. In such a worker, this calls
 * `callback` once the parent is gone, until `signal` aborts.
 */
export function onRunnerExit(callback: () => void, signal: AbortSignal): void {
  const isWorker = process.send !== undefined || process.env['NODE_TEST_CONTEXT'] !== undefined;
  if (!isWorker) return;
  runnerPid ??= process.ppid;
  const timer = setInterval(() => {
    if (process.ppid !== runnerPid) callback();
  }, 250).unref();
  signal.addEventListener('abort', () => clearInterval(timer));
}
