/** Sends requests from 64 concurrent callers while servers are killed, restarted, paused, added and removed. */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { NodeState, Pool } from '@dsys/hashring/pool';
import type { ServerProcess } from './server-process.ts';

const CALLERS = 64;
const KEYS = 1_000;

const { values } = parseArgs({
  options: { seconds: { type: 'string', default: '0' }, 'no-failover': { type: 'boolean' } },
});
export const failover = !values['no-failover'];

/**
 * Goes through the faults once, or repeats them for `--seconds`. It then closes the pool and stops the servers.
 *
 * @param request - Resolves with whether the response was the right one for the key.
 */
export async function churn(
  pool: Pool<{ id: string; url: string }, unknown>,
  startServer: () => Promise<ServerProcess>,
  request: (key: string) => Promise<boolean>,
): Promise<void> {
  const servers = new Map<string, ServerProcess>();
  const publish = (): void => pool.setNodes([...servers].map(([id, { url }]) => ({ id, url })));
  for (const id of ['s1', 's2', 's3']) servers.set(id, await startServer());
  publish();

  const counts = { requests: 0, wrong: 0, failed: 0, failedElsewhere: 0 };
  let affected: string | undefined;
  pool.on('eject', ({ id, error }) => {
    if (id !== affected) console.error(`${id} was ejected without an injected fault: ${error}`);
  });
  let isRunning = true;
  const callers = Array.from({ length: CALLERS }, async () => {
    while (isRunning) {
      const key = `usér-${counts.requests++ % KEYS}`;
      const owner = pool.owner(key)?.id;
      try {
        if (!(await request(key))) counts.wrong++;
      } catch {
        counts.failed++;
        if (owner !== affected) counts.failedElsewhere++;
        await nextTurn(); // A call for an ejected server fails without I/O, so this loop would block the event loop.
      }
    }
  });

  async function step(id: string, event: string, expected: NodeState | undefined, act: () => unknown): Promise<void> {
    affected = id;
    await act();
    while (pool.status().nodes.find((node) => node.id === id)?.state !== expected) await sleep(10);
    for (const end = counts.requests + KEYS; counts.requests < end;) await sleep(10);
    console.log(`${id} ${event}: ${pool.status().up} of ${servers.size} servers up`);
  }

  const endMs = performance.now() + 1_000 * Number(values.seconds);
  for (let n = 1; n === 1 || performance.now() < endMs; n++) {
    const [oldest, second, third] = [...servers.values()];
    await step(`s${n + 3}`, 'added', 'up', async () => {
      servers.set(`s${n + 3}`, await startServer());
      publish();
    });
    await step(`s${n + 1}`, 'killed', 'ejected', () => second!.kill());
    await step(`s${n + 1}`, 'restarted', 'up', () => second!.restart());
    await step(`s${n + 2}`, 'paused', 'ejected', () => third!.pause());
    await step(`s${n + 2}`, 'resumed', 'up', () => third!.resume());
    servers.delete(`s${n}`);
    await step(`s${n}`, 'removed', undefined, publish);
    await oldest!.kill();
  }

  isRunning = false;
  await Promise.all(callers);
  await pool.close();
  for (const server of servers.values()) await server.kill();
  const { requests, wrong, failed, failedElsewhere } = counts;
  console.log(`${requests} requests: ${wrong} wrong, ${failed} failed, ${failedElsewhere} of those on healthy servers`);
}
