/**
 * A closed-loop load generator. Each caller keeps one 256-byte request in flight for the given number of seconds, after
 * a JIT warm-up of the same length. Prints the results as one line of JSON.
 *
 *     node advanced/lin-kv/load.ts put 64 5 n1=localhost:8101,n2=localhost:8102,n3=localhost:8103
 */
import { Client } from './client.ts';
import { addresses } from './options.ts';

const [what, callers, seconds, nodes] = process.argv.slice(2) as [string, string, string, string];
const client = new Client({ nodes: Object.fromEntries(addresses('nodes', nodes)) });
const value = new Uint8Array(256).fill(7);
const key = (): string => `k${String(Math.floor(Math.random() * 10_000)).padStart(7, '0')}`;
const ask = async (): Promise<void> => {
  const answer = what === 'get' ? (await client.get(key())).outcome : await client.put(key(), value);
  if (answer === 'unknown' || answer === 'failed') throw new Error(`a request was answered ${answer}`);
};

/** Runs the load, and returns latencies in ms and throughput. */
async function load(): Promise<{ readonly took: number[]; readonly perSecond: number }> {
  const took: number[] = [];
  const begin = performance.now();
  const end = begin + Number(seconds) * 1000;
  const caller = async (): Promise<void> => {
    for (let since = performance.now(); since < end;) {
      await ask();
      const now = performance.now();
      took.push(now - since);
      since = now;
    }
  };
  await Promise.all(Array.from({ length: Number(callers) }, caller));
  return { took, perSecond: (took.length / (performance.now() - begin)) * 1000 };
}

const before = await load();
const { took, perSecond } = await load();
took.sort((a, b) => a - b);
const at = (share: number): number => took[Math.floor((took.length - 1) * share)]!;
const requests = before.took.length + took.length;
console.log(JSON.stringify({ requests, perSecond, p50Ms: at(0.5), p99Ms: at(0.99) }));
client.close();
