/** The loop of a client process. It answers each input line `CLIENTS DEPTH SECONDS` with a `Measurement` as JSON. */
import { createInterface } from 'node:readline';
import { quantile } from '@dsys/bench-kit';
import type { Measurement } from './served-processes.ts';

/** Makes one request, and resolves with whether it was applied. */
export type Request = () => Promise<boolean>;

async function measure(clients: readonly Request[], depth: number, seconds: number): Promise<Measurement> {
  const latencies: number[] = [];
  let failures = 0;
  const start = performance.now();
  const loop = async (request: Request) => {
    for (let began = performance.now(); began < start + 1_000 * seconds; began = performance.now()) {
      if (await request()) latencies.push(performance.now() - began);
      else failures++;
    }
  };
  await Promise.all(clients.flatMap((client) => Array.from({ length: depth }, () => loop(client))));
  const perSecond = (1_000 * latencies.length) / (performance.now() - start);
  const [p50Ms, p99Ms] = [quantile(latencies, 0.5), quantile(latencies, 0.99)];
  return { requests: latencies.length, failures, perSecond, p50Ms, p99Ms };
}

/** Each client makes one request first, so that no measurement includes the handshakes. */
export async function runLoads(connect: (name: string) => Request | Promise<Request>): Promise<never> {
  const clients: Request[] = [];
  for await (const line of createInterface(process.stdin)) {
    const [count, depth, seconds] = line.split(' ').map(Number) as [number, number, number];
    while (clients.length < count) {
      const names = Array.from({ length: Math.min(32, count - clients.length) }, (_, i) => `c${clients.length + i}`);
      const added = await Promise.all(names.map(connect));
      await Promise.all(added.map((request) => request()));
      clients.push(...added);
    }
    console.log(JSON.stringify(await measure(clients.slice(0, count), depth, seconds)));
  }
  process.exit();
}
