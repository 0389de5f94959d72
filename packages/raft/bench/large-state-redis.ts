/** The baseline of `large-state.ts`: one Redis server without replicas or an append-only file, which forks to save its keys. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectToValkey, type ValkeyClient } from '@dsys/bench-kit/valkey';
import { freePort } from '@dsys/machine-kit/ports';
import { orderOf } from './large-state-orders.ts';
import { CALLS_PER_SECOND, Traffic } from './large-state-traffic.ts';

const PROGRAM = 'redis-server';
const BATCH = 5_000;
const POLL_MS = 20;

/** Returns null if Redis is not in PATH. */
export const redisVersion = (): string | null =>
  /\bv=(\S+)/.exec(spawnSync(PROGRAM, ['--version'], { encoding: 'utf8' }).stdout ?? '')?.[1] ?? null;

const entryOf = (n: number): [string, string] => [`order-${n}`, JSON.stringify(orderOf(n, Date.now()))];

/** Returns the time of the slowest write during each round's `BGSAVE`, at the rate of all three members. */
export async function slowestRedisWritesMs(records: number, rounds: number, folder: string): Promise<number[]> {
  const port = await freePort();
  const args = ['--bind', '127.0.0.1', '--port', `${port}`, '--dir', folder, '--save', ''];
  const server = spawn(PROGRAM, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(server, 'exit');

  try {
    for await (const output of server.stdout.iterator({ destroyOnReturn: false })) {
      if (String(output).includes('Ready to accept connections')) break;
    }
    server.stdout.resume();
    return await measure(await connectToValkey(port), records, rounds);
  } finally {
    server.kill('SIGKILL');
    await exited;
  }
}

async function measure(client: ValkeyClient, records: number, rounds: number): Promise<number[]> {
  for (let size = 0; size < records; size += BATCH) {
    await client.mset(Array.from({ length: Math.min(BATCH, records - size) }, (_, i) => entryOf(size + i)).flat());
  }

  const traffic = new Traffic(3 * CALLS_PER_SECOND, () => client.set(...entryOf(Math.floor(Math.random() * records))));
  const timesMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    await sleep(500);
    await traffic.takeSlowestMs();
    await client.bgsave();
    while ((await client.info('persistence')).includes('rdb_bgsave_in_progress:1')) await sleep(POLL_MS);
    timesMs.push(await traffic.takeSlowestMs());
  }

  await traffic.stop();
  client.disconnect();
  return timesMs;
}
