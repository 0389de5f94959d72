/** The worker thread. It is bundled with a package's tests and instrumented sources, and runs one test per request. */
import { parentPort } from 'node:worker_threads';
import { activate, deactivate } from './switch.ts';
import { collect, runTest, type Test } from './test-api.ts';

export interface RunRequest {
  readonly file: string;
  /** The test's position in its file. */
  readonly position: number;
  readonly mutant: number;
  readonly maxHits: number;
}

export interface RunResult {
  /** The reason why the test failed, or null if it passed. */
  readonly failure: string | null;
  /** Number of evaluations of instrumented expressions. */
  readonly hits: number;
  /** For each mutant, 1 if it would have changed a value. */
  readonly infected: Uint8Array;
  readonly cpuMs: number;
  /** Time spent waiting for real timers or I/O. */
  readonly idleMs: number;
  /** Whether the test left timers or sockets open. */
  readonly hasLeaked: boolean;
}

const port = parentPort!;
// A test may replace the global timers.
const { setImmediate } = globalThis;
let abort: (error: unknown) => void = () => {};

async function run(test: Test, { mutant, maxHits }: RunRequest, mutantCount: number): Promise<RunResult> {
  const resources = (): number => process.getActiveResourcesInfo().length;
  // Without the port, the event loop drains when a test awaits a promise that nothing can settle.
  port.unref();

  const before = { resources: resources(), cpu: process.cpuUsage(), loop: performance.eventLoopUtilization() };
  activate(mutant, mutantCount, maxHits);
  const failure = await new Promise((resolve, reject) => {
    abort = reject;
    // Node.js reports an unhandled rejection before the next turn of the event loop. It fails the test, as in vitest.
    runTest(test).then(() => setImmediate(resolve), reject);
  }).then(
    () => null,
    (error: unknown) => String(error).split('\n')[0]!.slice(0, 200),
  );

  const { user, system } = process.cpuUsage(before.cpu);
  const idleMs = performance.eventLoopUtilization(before.loop).idle;
  const hasLeaked = failure !== null && resources() > before.resources;
  port.ref();
  return { failure, ...deactivate(), cpuMs: (user + system) / 1000, idleMs, hasLeaked };
}

/** Answers a file name with the titles of its tests, and a `RunRequest` with a `RunResult`. */
export function serve(files: Record<string, () => Promise<unknown>>, mutantCount: number): void {
  const loaded = new Map<string, Test[]>();
  process.on('uncaughtException', (error) => abort(error));
  process.on('beforeExit', () => abort('the test awaits a promise that never settles'));

  port.on('message', async (request: string | RunRequest) => {
    if (typeof request !== 'string') {
      return port.postMessage(await run(loaded.get(request.file)![request.position]!, request, mutantCount));
    }
    try {
      loaded.set(request, await collect(request, files[request]!));
      port.postMessage(loaded.get(request)!.map(({ title }) => title));
    } catch (error) {
      port.postMessage(String(error));
    }
  });
}
