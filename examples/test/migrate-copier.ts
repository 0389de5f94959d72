/** A copier that kills itself after the first page of a phase. Its argument is JSON: `{ servers, seeds, phase }`. */
import { Ring } from '@dsys/hashring';
import type { Server } from '../hash-ring/migrate/layout.ts';
import { moveTo } from '../hash-ring/migrate/move.ts';
import { RedisStore } from '../hash-ring/migrate/redis-store.ts';

const { servers, seeds, phase }: { servers: Server[]; seeds: string[]; phase: string } = JSON.parse(process.argv[2]!);

await moveTo(Ring.of(servers), {
  seeds,
  connect: (address) => new RedisStore(address, { timeoutMs: 120_000 }),
  ignoreClients: ['test'],
  onProgress: (progress) => progress.phase === phase && process.kill(process.pid, 'SIGKILL'),
});
console.log('finished');
