/** A service's processes and its load generator. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { cpuUsOf } from '../cpu-time.ts';

/** A program and its arguments. */
export type Command = readonly [program: string, ...args: string[]];

/** Requests per second, and latencies in ms. */
export interface Pace {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

/** The load generator's results, and the CPU cost. */
export interface Served extends Pace {
  /** CPU time of all nodes per request in µs, or `null` if unavailable. */
  readonly costUs: number | null;
}

/** Number of characters that are kept from the end of a node's standard error. */
const MAX_LOG_LENGTH = 4_000;

export class Cluster {
  /** The end of each node's standard error. It is shown only if a load fails, because nodes log routine events. */
  private readonly logs: string[];
  private readonly nodes: readonly ChildProcess[];
  private readonly load: (what: 'put' | 'get', callers: number, seconds: number, rate: number) => Command;

  /** Returns a value that changes with the leader. A leaderless service has none. */
  readonly leadership: (() => Promise<string>) | undefined;

  /** `load` prints one line of JSON: `requests`, and a `Pace`. */
  constructor(nodes: readonly Command[], load: Cluster['load'], leadership?: () => Promise<string>) {
    this.logs = nodes.map(() => '');
    this.nodes = nodes.map(([program, ...args], i) => {
      const node = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'] });
      node.stderr.setEncoding('utf8').on('data', (text: string) => {
        this.logs[i] = (this.logs[i] + text).slice(-MAX_LOG_LENGTH);
      });
      return node;
    });
    this.load = load;
    this.leadership = leadership;
  }

  get pids(): readonly number[] {
    return this.nodes.flatMap(({ pid }) => pid ?? []);
  }

  /** Runs a `Load`, which is a closed loop if `rate` is 0. Rejects if a request fails or a node exits. */
  async serve(what: 'put' | 'get', callers: number, seconds: number, rate = 0): Promise<Served> {
    const [program, ...args] = this.load(what, callers, seconds, rate);
    const before = cpuUsOf(this.pids);
    const { stdout } = await promisify(execFile)(program, args).catch((cause: unknown) => {
      throw this.failure('the load generator failed', cause);
    });
    // The other two nodes would keep serving, but at a different rate.
    if (!this.nodes.every(isRunning)) throw this.failure('a node exited');
    const after = cpuUsOf(this.pids);
    const { requests, ...pace } = JSON.parse(stdout) as Pace & { requests: number };
    return { ...pace, costUs: before === null || after === null ? null : (after - before) / requests };
  }

  async close(): Promise<void> {
    const exits = this.nodes.map((node) => (isRunning(node) ? once(node, 'exit') : null));
    for (const node of this.nodes) node.kill('SIGKILL');
    await Promise.all(exits);
  }

  private failure(problem: string, cause?: unknown): Error {
    const logs = this.logs.map((log, i) => `Standard error of node ${i + 1}:\n${log}`);
    return new Error([problem, ...logs].join('\n'), { cause });
  }
}

const isRunning = (node: ChildProcess): boolean => node.exitCode === null && node.signalCode === null;
