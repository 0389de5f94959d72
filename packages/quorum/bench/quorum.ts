/**
 * Measures latency and throughput on three processes over TCP, alternating between the quorum configurations and Raft.
 * Then measures anti-entropy between two replicas of a million keys, of which a thousand differ.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Bench, median } from '@dsys/bench-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { compare } from './anti-entropy.js';
import type { Load, Pace, Setting } from './node-process.js';

const bench = new Bench('quorum', { from: import.meta.url });
const ROUNDS = bench.isQuick ? 1 : 5;
const MS = bench.isQuick ? 500 : 1_000;
const SETTINGS: readonly Setting[] = ['R = W = 1', 'R = W = 2', 'linearizable', 'Raft'];

// In production each node has its own disk. Here three processes share one, so background flushes compete with those
// that a client waits for.
for (const logs of ['in memory', 'on one disk'] as const) {
  const title = `three processes over TCP, logs ${logs}, values of 256 bytes`;
  if (!bench.skips(title)) bench.table(title, await requests(logs));
}

const KEYS = bench.isQuick ? 100_000 : 1_000_000;
const COMPARING = `${KEYS.toLocaleString('en')} keys of 24 bytes, values of 256, of which one in a thousand differs`;
if (!bench.skips(COMPARING)) {
  const { sentBytes, allBytes, minutes } = compare(KEYS, KEYS / 1_000);
  bench.table(COMPARING, [
    {
      'sent, MB': rounded(sentBytes / 1e6),
      'of one replica’s bytes (wanted: at most 2 %)': `${rounded((100 * sentBytes) / allBytes)} %`,
      'after, minutes': rounded(minutes),
    },
  ]);
}
bench.end();

async function requests(logs: 'in memory' | 'on one disk'): Promise<Record<string, unknown>[]> {
  const folder = await mkdtemp(join(process.cwd(), '.bench-'));
  const ids = ['n1', 'n2', 'n3'];
  const places = async () =>
    Object.fromEntries(await Promise.all(ids.map(async (id) => [id, `127.0.0.1:${await freePort()}`])));
  const addresses = JSON.stringify({ store: await places(), raft: await places() });
  const program = fileURLToPath(new URL('node-process.ts', import.meta.url));
  const nodes = ids.map((id) => fork(program, [id, logs === 'in memory' ? '' : join(folder, id), addresses]));
  try {
    const leader = await Promise.race(nodes.map((node) => heard(node).then(() => node)));
    const seen = new Map(SETTINGS.map((setting) => [setting, [] as Record<string, Pace>[]]));
    // The first round is a warm-up. A node reaches full speed after about 30,000 requests.
    for (let round = 0; round <= ROUNDS; round++)
      for (const setting of SETTINGS) {
        const paces: Record<string, Pace> = {};
        for (const clients of [1, 64])
          for (const what of ['write', 'read'] as const) {
            const pace = heard(leader);
            leader.send({ setting, what, clients, ms: round > 0 ? MS : clients > 1 ? 1_500 : 200 } satisfies Load);
            paces[`${what} ${clients}`] = (await pace) as Pace;
          }
        if (round > 0) seen.get(setting)!.push(paces);
      }
    return SETTINGS.map((setting) => {
      const of = (name: string, pick: (pace: Pace) => number) =>
        rounded(median(seen.get(setting)!.map((paces) => pick(paces[name]!))));
      return {
        setting,
        'write, ms': of('write 1', ({ p50Ms }) => p50Ms),
        'read, ms': of('read 1', ({ p50Ms }) => p50Ms),
        '64 clients: writes/s': of('write 64', ({ perSecond }) => perSecond),
        'reads/s': of('read 64', ({ perSecond }) => perSecond),
        'write p99, ms': of('write 64', ({ p99Ms }) => p99Ms),
        'read p99, ms': of('read 64', ({ p99Ms }) => p99Ms),
      };
    });
  } finally {
    for (const node of nodes) node.kill('SIGKILL');
    await rm(folder, { recursive: true });
  }
}

/** Resolves to the next message from a process. Rejects if the process exits first. */
function heard(node: ChildProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const onExit = (code: number | null): void => reject(new Error(`a node exited with code ${code}`));
    node.once('exit', onExit);
    node.once('message', (message) => {
      node.off('exit', onExit);
      resolve(message);
    });
  });
}

function rounded(value: number): number {
  return Number(value.toPrecision(3));
}
