/** Owns the worker thread, and replaces it when a test does not finish or leaves state behind. */
import { Worker } from 'node:worker_threads';
import type { RunRequest, RunResult } from './worker.ts';

export interface Limits {
  /** Processor time after which the test counts as an infinite loop. */
  readonly cpuMs: number;
  /** Time spent waiting after which the test is abandoned without a verdict. */
  readonly idleMs: number;
}

/** Why a test has no result. `crashed` includes running out of memory. */
export type Interruption = 'endless' | 'crashed' | 'stalled';

export const GENEROUS: Limits = { cpuMs: 120_000, idleMs: 60_000 };

export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

export class TestThread {
  readonly #bundle: string;
  readonly #titles = new Map<string, string[]>();
  #worker: Worker | null = null;

  constructor(bundle: string) {
    this.#bundle = bundle;
  }

  /** Loads a test file, without any mutant, and returns the titles of its tests. */
  async load(file: string): Promise<string[]> {
    const titles = this.#titles.get(file) ?? (await this.#ask<string[] | string>(file, GENEROUS));
    if (typeof titles === 'string') throw new Error(`cannot load ${file}: ${titles}`);
    this.#titles.set(file, titles);
    return titles;
  }

  async run(request: RunRequest, limits: Limits): Promise<RunResult | Interruption> {
    await this.load(request.file);
    const result = await this.#ask<RunResult>(request, limits);
    if (typeof result === 'string' || result.hasLeaked) await this.stop();
    return result;
  }

  /** Ends the thread. The next request starts a new one. */
  async stop(): Promise<void> {
    await this.#worker?.terminate();
    this.#worker = null;
    this.#titles.clear();
  }

  #start(): Worker {
    const resourceLimits = { maxOldGenerationSizeMb: 1024, maxYoungGenerationSizeMb: 96 };
    const worker = new Worker(this.#bundle, { execArgv: [], stdout: true, stderr: true, resourceLimits });
    worker.stdout.resume();
    worker.stderr.resume();
    return worker.on('error', () => {}); // An `exit` event follows.
  }

  #ask<T>(request: string | RunRequest, limits: Limits): Promise<T | Interruption> {
    this.#worker ??= this.#start();
    const worker = this.#worker;
    const idleMs = (): number => worker.performance.eventLoopUtilization().idle;
    const startedAt = { cpuMs: cpuMs(), idleMs: idleMs() };
    return new Promise((resolve) => {
      const onExit = (): void => finish('crashed');

      const finish = (result: T | Interruption): void => {
        clearInterval(watchdog);
        worker.off('message', finish).off('exit', onExit);
        resolve(result);
      };

      const watchdog = setInterval(() => {
        if (cpuMs() - startedAt.cpuMs > limits.cpuMs) {
          finish('endless');
        } else if (idleMs() - startedAt.idleMs > limits.idleMs) {
          finish('stalled');
        }
      }, 200);
      worker.on('message', finish).on('exit', onExit).postMessage(request);
    });
  }
}
