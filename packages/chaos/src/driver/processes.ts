/** Starts and signals the processes of nodes, and keeps their logs. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import * as childProcess from 'node:child_process';
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { assert } from '@dsys/codec';
import {
  type Host,
  hasProc,
  processTable,
  processTrees,
  psTable,
  type Root,
  signalTree,
  trySignal,
} from './process-tree.ts';
import { sleep } from './waiting.ts';
import { startWatchdog, type Watchdog } from './watchdog.ts';

export const MAX_LOG_LENGTH = 262_144;
const host: Host = { fs, childProcess };

/** A program to spawn. */
export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly user?: { readonly uid: number; readonly gid: number } | undefined;
  /** The streams to log. The default is both. */
  readonly logged?: readonly ('stdout' | 'stderr')[];
}

/** Processes by node ID, each with a data directory that survives restarts. */
export class Processes {
  private readonly dir: string;
  private readonly commandOf: (id: string, dir: string) => Command;
  private readonly watchdog: Watchdog;
  private readonly running = new Map<string, Root>();
  /** For each node that has exited, a promise that resolves once its descendants have too. */
  private readonly descendantExits = new Map<string, Promise<void>>();
  private readonly exitCodes = new WeakMap<Root, number | null>();
  /** The nodes that got SIGTERM. They count as running until their descendants have exited too. */
  private readonly terminating = new WeakSet<Root>();
  private readonly output = new Map<string, string>();

  /** Takes ownership of `dir`, and deletes it in the end. */
  constructor(dir: string, commandOf: (id: string, dir: string) => Command) {
    this.dir = fs.realpathSync(dir);
    this.commandOf = commandOf;
    this.watchdog = startWatchdog(this.dir);
  }

  /** Starts a node that is not running. If the program cannot be spawned, the reason is logged. */
  start(id: string): ChildProcessWithoutNullStreams {
    assert(!this.isRunning(id), `${id} is already running`);
    const { logged = ['stdout', 'stderr'], ...command } = this.commandOf(id, this.dirOf(id));
    const marker = join(this.dir, `.${randomUUID()}`);
    const child = spawnMarked(command, marker);
    child.on('error', (error) =>
      this.append(id, `${error.message}; check that the program is installed and on PATH\n`),
    );
    child.stdin.on('error', () => undefined); // A write to a killed process fails.
    for (const name of logged) child[name].setEncoding('utf8').on('data', (text: string) => this.append(id, text));
    if (child.pid === undefined) return child;

    const root: Root = { pid: child.pid, marker, known: [] };
    this.running.set(id, root);
    this.watchdog.watch([...this.running.values()]);

    child.once('exit', async (code) => {
      this.exitCodes.set(root, code);
      if (this.terminating.has(root)) await terminateOrphans(root);
      // Kill its descendants now. Once they are gone, the PID may be reused, and must never be signalled again.
      if (process.platform !== 'win32') this.descendantExits.set(id, killTree(root));
      this.running.delete(id);
      this.watchdog.watch([...this.running.values()]);
    });
    return child;
  }

  /** Returns whether the node's process exists. */
  isRunning(id: string): boolean {
    return this.running.has(id);
  }

  /** The PID that was spawned for each running node. */
  get pids(): ReadonlyMap<string, number> {
    return new Map([...this.running].map(([id, { pid }]) => [id, pid]));
  }

  /** Returns all PIDs of each running node. */
  trees(): ReadonlyMap<string, ReadonlySet<number>> {
    const trees = processTrees(processTable(host), [...this.running.values()]);
    return new Map([...this.running.keys()].map((id, i) => [id, trees[i]!]));
  }

  /** Returns the recent output of a node. */
  log(id: string): string {
    return (this.output.get(id) ?? '').slice(-MAX_LOG_LENGTH);
  }

  /** Returns the last lines of all logs, for the message of a failed test. */
  logTails(): string {
    return [...this.output].map(([id, log]) => `${id}:\n${log.slice(-2000)}`).join('\n');
  }

  /** Returns the path of a node's data directory, without creating it. */
  dirOf(id: string): string {
    return join(this.dir, id);
  }

  /** Sends SIGTERM, and SIGKILL after the timeout. Returns the exit code, if there is one. */
  async stop(id: string, timeoutMs: number): Promise<number | null> {
    const root = this.running.get(id);
    if (root === undefined) return null;
    await this.terminate([root], timeoutMs);
    if (this.running.get(id) === root) await this.kill(id);
    await this.descendantExits.get(id);
    return this.exitCodes.get(root) ?? null;
  }

  /** Sends SIGKILL, and waits until the node's processes have released their ports and files. */
  async kill(id: string): Promise<void> {
    const root = this.running.get(id);
    if (root === undefined) return;
    await killTree(root);
    while (this.running.get(id) === root) await sleep(5);
  }

  /** Suspends a node until `resume`. */
  pause(id: string): void {
    this.suspendOrContinue(id, 'SIGSTOP');
  }

  /** Continues a paused node. */
  resume(id: string): void {
    this.suspendOrContinue(id, 'SIGCONT');
  }

  /** Kills a node and deletes its data directory. */
  async wipe(id: string): Promise<void> {
    await this.kill(id);
    await fs.promises.rm(this.dirOf(id), { recursive: true, force: true });
  }

  /** Kills all nodes and deletes their data. With `graceMs`, they get SIGTERM first, and that long to exit. */
  async close(graceMs = 0): Promise<void> {
    if (graceMs > 0) await this.terminate([...this.running.values()], graceMs);
    await Promise.all([...this.running.keys()].map((id) => this.kill(id)));
    await Promise.all([...this.descendantExits.values()]);
    await fs.promises.rm(this.dir, { recursive: true, force: true, maxRetries: 5 });
    this.watchdog.close();
  }

  /** Sends SIGTERM, and waits until the processes have exited or the timeout has passed. */
  private async terminate(roots: Root[], timeoutMs: number): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    processTrees(processTable(host), roots); // Remember the descendants before they lose their parents.
    this.watchdog.watch([...this.running.values()]);
    for (const root of roots) {
      this.terminating.add(root);
      if (!this.exitCodes.has(root)) trySignal(root.pid, 'SIGTERM');
    }
    const isRunning = (): boolean => [...this.running.values()].some((root) => roots.includes(root));
    while (isRunning() && performance.now() < deadline) await sleep(5);
  }

  private suspendOrContinue(id: string, signal: 'SIGSTOP' | 'SIGCONT'): void {
    const root = this.running.get(id);
    if (root !== undefined) signalTree(host, root, signal);
  }

  private append(id: string, text: string): void {
    const log = (this.output.get(id) ?? '') + text;
    this.output.set(id, log.length > 2 * MAX_LOG_LENGTH ? log.slice(-MAX_LOG_LENGTH) : log);
  }
}

/** Spawns a session leader that has the file `marker` as descriptor 3. */
function spawnMarked({ program, args, env, user }: Command, marker: string): ChildProcessWithoutNullStreams {
  const descriptor = fs.openSync(marker, 'wx', 0o600);
  try {
    return childProcess.spawn(program, args, {
      ...user,
      env: { ...process.env, ...env },
      detached: process.platform !== 'win32',
      stdio: ['pipe', 'pipe', 'pipe', descriptor],
    }) as ChildProcessWithoutNullStreams;
  } finally {
    fs.closeSync(descriptor);
    fs.unlinkSync(marker);
  }
}

/**
 * Sends SIGTERM to each descendant once its parent has exited, until none is left. Signalling all at once would reach a
 * process twice if its parent forwards the signal, and many programs exit without draining on the second.
 */
async function terminateOrphans(root: Root): Promise<void> {
  const isSignalled = new Map<number, boolean>();
  for (;;) {
    const table = processTable(host).filter(({ isZombie }) => !isZombie);
    const tree = processTrees(table, [root])[0]!;
    const orphans = table.filter(({ pid, parent }) => tree.has(pid) && !tree.has(parent));
    for (const { pid } of orphans) if (!isSignalled.has(pid)) isSignalled.set(pid, trySignal(pid, 'SIGTERM'));
    if (!orphans.some(({ pid }) => isSignalled.get(pid))) return;
    await sleep(50);
  }
}

async function killTree(root: Root): Promise<void> {
  const pids = signalTree(host, root, 'SIGKILL');
  while (pids.some(isAlive)) await sleep(5);
}

/** A zombie counts as dead once its last thread has exited, because a container may have no init process to reap it. */
function isAlive(pid: number): boolean {
  if (!hasProc(fs)) return psTable(host).some((row) => row.pid === pid && !row.isZombie);
  try {
    const status = fs.readFileSync(`/proc/${pid}/status`, 'utf8');
    return !(/^State:\s+Z/m.test(status) && /^Threads:\s+1$/m.test(status));
  } catch {
    return false;
  }
}
