/** The entry point of a bundle. In a worker, it runs jobs one at a time until it is stopped. */
import { isMainThread, parentPort, workerData } from 'node:worker_threads';
import type { ReproducedSeed } from '@dsys/sim';
import { Engine, type Job, type Ran } from './engine.ts';

/** To a worker. */
export type Order = { readonly type: 'run' | 'catch'; readonly job: Job };

/** From a worker: one for each order, and how far it is. */
export type Reply =
  | { readonly type: 'ran'; readonly job: Job; readonly ran: Ran }
  | { readonly type: 'caught'; readonly job: Job; readonly caught: ReproducedSeed | null }
  | { readonly type: 'shrinking'; readonly actions: number; readonly replays: number }
  /** The system threw where nothing may. */
  | { readonly type: 'threw'; readonly job: Job; readonly stack: string };

/** A worker's startup data. */
export interface WorkerStart {
  /** One 32-bit word: not 0 when it should stop shrinking. A worker at work takes no messages. */
  readonly stop: SharedArrayBuffer;
}

/** For a bundle: an engine for each of its systems, by name, which serve if this is a worker. */
export function enginesOf(
  systems: readonly (readonly [name: string, exported: Readonly<Record<string, unknown>>])[],
): ReadonlyMap<string, Engine> {
  const engines = new Map(systems.map(([name, exported]) => [name, new Engine(exported)]));
  serveIfWorker(engines);
  return engines;
}

/** Serves, if this is a worker. */
function serveIfWorker(engines: ReadonlyMap<string, Engine>): void {
  if (isMainThread || parentPort === null) return;

  const port = parentPort;
  const stop = new Int32Array((workerData as WorkerStart).stop);
  const signal = {
    get aborted() {
      return Atomics.load(stop, 0) !== 0;
    },
  } as AbortSignal;

  port.on('message', async ({ type, job }: Order) => {
    const reply = (message: Reply) => port.postMessage(message);
    const engine = job.system === undefined ? [...engines.values()][0]! : engines.get(job.system)!;
    try {
      if (type === 'run') {
        reply({ type: 'ran', job, ran: await engine.run(job) });
      } else {
        reply({
          type: 'caught',
          job,
          caught: await engine.catch(job, signal, (how) => reply({ type: 'shrinking', ...how })),
        });
      }
    } catch (error) {
      reply({ type: 'threw', job, stack: error instanceof Error ? (error.stack ?? error.message) : String(error) });
    }
  });
}
