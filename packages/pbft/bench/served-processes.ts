/**
 * Runs the processes of a cluster, which exit when their standard input closes. A replica prints `ready`, and may then
 * print `view N` and `checkpoints N`.
 * The client process answers each line `CLIENTS DEPTH SECONDS` with a `Measurement` as JSON.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Command } from '@dsys/bench-kit/served';

/** A closed-loop load of 256-byte requests. */
export interface Load {
  readonly clients: number;
  /** Number of requests in flight per client. */
  readonly depth: number;
}

/** The result of one load. */
export interface Measurement {
  readonly requests: number;
  /** Number of requests that were not applied. */
  readonly failures: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export interface ServedCluster {
  readonly pids: readonly number[];
  /** The highest view that a replica has reported, or null if none has yet. */
  view(): number | null;
  /** The highest number of stable checkpoints that a replica has reported, if any. */
  checkpoints(): number | null;
  /** Sends a signal to all processes that have not exited. */
  kill(signal: NodeJS.Signals): void;
  measure(load: Load, seconds: number): Promise<Measurement>;
  close(): Promise<void>;
}

interface Programs {
  readonly replicas: readonly Command[];
  readonly clients: Command;
  readonly cwd?: string;
}

/** Resolves when all replicas are ready. */
export async function startProcesses(programs: Programs): Promise<ServedCluster> {
  const replicas = programs.replicas.map((command) => start(command, programs.cwd));
  const clients = start(programs.clients, programs.cwd);
  const all = [...replicas, clients];
  const highest = new Map<string, number>();
  for (const { output } of replicas)
    output.on('line', (line) => {
      const [, name, value] = /^(view|checkpoints) (\d+)/.exec(line) ?? [];
      if (name !== undefined) highest.set(name, Math.max(highest.get(name) ?? 0, Number(value)));
    });
  async function close(): Promise<void> {
    const running = all.filter(({ child }) => child.exitCode === null && child.signalCode === null);
    for (const { child } of running) child.stdin.end();
    await Promise.all(running.map(({ child }) => once(child, 'exit')));
  }
  try {
    await Promise.all(replicas.map(({ nextLine }) => nextLine('ready')));
  } catch (error) {
    await close();
    throw error;
  }
  return {
    pids: all.map(({ child }) => child.pid!),
    view: () => highest.get('view') ?? null,
    checkpoints: () => highest.get('checkpoints') ?? null,
    kill(signal) {
      for (const { child } of all) child.kill(signal);
    },
    async measure(load, seconds) {
      clients.child.stdin.write(`${load.clients} ${load.depth} ${seconds}\n`);
      return JSON.parse(await clients.nextLine('{')) as Measurement;
    },
    close,
  };
}

export function start([program, ...args]: Command, cwd?: string) {
  const child = spawn(program, args, { cwd, stdio: ['pipe', 'pipe', 'inherit'] });
  const output = createInterface(child.stdout);
  const lines = output[Symbol.asyncIterator]();
  async function nextLine(prefix: string): Promise<string> {
    for (;;) {
      const { done, value } = await lines.next();
      if (done) throw new Error(`${[program, ...args].join(' ')} has exited`);
      if (value.startsWith(prefix)) return value;
    }
  }
  return { child, output, nextLine };
}
