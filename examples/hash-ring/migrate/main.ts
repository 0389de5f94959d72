/**
 * Starts four Redis servers, and grows and shrinks a ring while clients increment counters. It needs `redis-server`.
 *
 *     node hash-ring/migrate/main.ts
 */
import { Ring } from '@dsys/hashring';
import { startRedis } from '../../servers/server-process.ts';
import { ShardedClient } from './client.ts';
import type { Server } from './layout.ts';
import { moveTo } from './move.ts';
import { RedisStore } from './redis-store.ts';
import { initRing } from './setup.ts';

const KEYS = Array.from({ length: 2_000 }, (_, i) => `visits:${i}`);

const processes = await Promise.all([0, 1, 2, 3].map(() => startRedis()));
const servers: Server[] = processes.map(({ url }, i) => ({ id: 'abcd'[i]!, address: new URL(url).host }));
const options = {
  seeds: servers.slice(0, 3).map(({ address }) => address),
  connect: (address: string) => new RedisStore(address),
};
await initRing(Ring.of(servers.slice(0, 3)), options);

// Each client owns some counters, so it knows what every INCR must return.
const counts = new Map<string, number>();
let [calls, wrong, isRunning] = [0, 0, true];
async function increment(client: ShardedClient, key: string): Promise<void> {
  const expected = (counts.get(key) ?? 0) + 1;
  counts.set(key, expected);
  if ((await client.run('INCR', key)) !== expected) wrong++;
  calls++;
}

const clients = await Promise.all([0, 1, 2, 3].map(() => ShardedClient.open(options)));
await Promise.all(KEYS.map((key) => increment(clients[0]!, key)));
const traffic = clients.map(async (client, first) => {
  for (let i = first; isRunning; i += clients.length) await increment(client, KEYS[i % KEYS.length]!);
});

async function move(title: string, target: Server[]): Promise<void> {
  console.log(title);
  const callsBefore = calls;
  const { epoch } = await moveTo(Ring.of(target), {
    ...options,
    onProgress({ phase, server, keys }) {
      if (keys > 0 && phase !== 'check') console.log(`  ${phase} from ${server.id}: ${keys} keys`);
    },
  });
  console.log(`  epoch ${epoch}, after ${calls - callsBefore} calls during the move`);
}

await move('adding server d', servers);
await move('removing server a', servers.slice(1));
isRunning = false;
await Promise.all(traffic);

await processes[0]!.kill();
await Promise.all(KEYS.map((key) => increment(clients[0]!, key)));
console.log(`${calls} increments of ${KEYS.length} counters: ${wrong} wrong`);

for (const client of clients) client.close();
await Promise.all(processes.map((each) => each.kill()));
process.exitCode = wrong === 0 ? 0 : 1;
