/** Runs three members of the order service on this machine until Ctrl-C, and restarts a member that has stopped. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

const IDS = ['n1', 'n2', 'n3'];
const RESTART_DELAY_MS = 2_000;

function readFlags(): { cluster: string; dir: string; port: number } {
  try {
    const { values } = parseArgs({
      options: {
        cluster: { type: 'string', default: 'orders' },
        dir: { type: 'string', default: 'sqlite-data' },
        port: { type: 'string', default: '8001' },
      },
    });
    const port = Number(values.port);
    if (Number.isInteger(port) && port >= 1 && port <= 65_527) return { ...values, port };
    throw new Error(`--port must be an integer from 1 to 65527, got ${values.port}`);
  } catch (error) {
    console.error(`${(error as Error).message}\nUsage: main.ts [--cluster orders] [--dir sqlite-data] [--port 8001]`);
    process.exit(2);
  }
}

const { cluster, dir, port } = readFlags();
const stopping = new AbortController();
const { signal } = stopping;
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => stopping.abort());

/** The members use nine consecutive ports: three for HTTP, three for the admin API and three for Raft. */
const environmentOf = (id: string, index: number): NodeJS.ProcessEnv => ({
  ...process.env,
  CLUSTER: cluster,
  NODE_ID: id,
  DATA_DIR: join(dir, cluster, id),
  HTTP_PORT: String(port + index),
  ADMIN: `127.0.0.1:${port + 3 + index}`,
  MEMBERS: IDS.map((each, i) => `${each}=127.0.0.1:${port + 6 + i}`).join(),
  ADD_MEMBERS: IDS.join(),
});

async function supervise(id: string, index: number): Promise<void> {
  let hasServed = false;
  while (!signal.aborted) {
    const child = fork(new URL('./node.ts', import.meta.url), { env: environmentOf(id, index) });
    child.on('message', (message) => (hasServed ||= message === 'ready'));
    const stop = (): boolean => child.kill();
    signal.addEventListener('abort', stop);
    await once(child, 'exit');
    signal.removeEventListener('abort', stop);
    if (signal.aborted) return;

    if (!hasServed) {
      console.error(
        `${id} could not start, for the reason above. If its directory or a port is in use, pass --dir or --port.`,
      );
      process.exitCode = 1;
      return stopping.abort();
    }

    console.log(`${id} has stopped, and restarts in ${RESTART_DELAY_MS / 1_000} s`);
    await sleep(RESTART_DELAY_MS, undefined, { signal }).catch(() => undefined);
  }
}

console.log(`Starting three members in ${join(dir, cluster)}. Ctrl-C stops them.`);
await Promise.all(IDS.map(supervise));
