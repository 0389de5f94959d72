/**
 * Starts three `node.ts` processes, restarts one and kills one, and shows that no increment is applied twice.
 *
 *     node advanced/http-kv/main.ts [--protocol paxos]
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Client } from './client.ts';
import { freePorts } from './free-ports.ts';

const PROGRAM = fileURLToPath(new URL('node.ts', import.meta.url));
const ids = ['n1', 'n2', 'n3'];
const ports = await freePorts(ids.length);
const folder = await mkdtemp(join(tmpdir(), 'http-kv-'));
const args = [...process.argv.slice(2), ...ids.map((id, i) => `${id}=127.0.0.1:${ports[i]}`)];
const running = new Map<string, ChildProcess>();
const urls = Object.fromEntries(ids.map((id, i) => [id, `http://127.0.0.1:${ports[i]! + 1000}`]));
const client = new Client(urls);

try {
  await Promise.all(ids.map((id) => start('bootstrap', id)));
  console.log(`put: ${await client.put('visits', 10)}`);

  const first = await leader();
  await stop(first, 'SIGTERM');
  console.log(`the leader got SIGTERM, and transferred leadership: ${(await leader()) !== first}`);
  console.log(`added one: ${await client.add('visits', 1)}`);
  await start('restart', first);

  const second = await leader();
  const adding = client.add('visits', 1); // retried safely, even if it was applied before the leader died
  await stop(second, 'SIGKILL');
  console.log(`a leader was killed meanwhile, and one more is: ${await adding}`);
  await start('restart', second);
  console.log(`everybody reads: ${await Promise.all(ids.map((id) => new Client({ [id]: urls[id]! }).get('visits')))}`);
} finally {
  for (const child of running.values()) child.kill('SIGKILL');
  await rm(folder, { recursive: true });
}

async function start(how: string, id: string): Promise<void> {
  const child = spawn(process.execPath, [...process.execArgv, PROGRAM, how, id, join(folder, id), ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  running.set(id, child);
  const ended = once(child, 'exit').then(() => Promise.reject(new Error(`${id} ended`)));
  ended.catch(() => undefined);
  await Promise.race([once(child.stdout, 'data'), ended]);
}

async function stop(id: string, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
  const child = running.get(id)!;
  running.delete(id);
  child.kill(signal);
  await once(child, 'exit');
}

/** Returns the leader according to the admin API. */
async function leader(): Promise<string> {
  for (;;) {
    for (const port of ports) {
      const response = await fetch(`http://127.0.0.1:${port + 2000}/status`).catch(() => null);
      const status = (await response?.json()) as { id: string; role: string } | undefined;
      if (status?.role === 'leader') return status.id;
    }
    await sleep(20);
  }
}
