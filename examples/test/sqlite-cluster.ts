/** Runs the SQLite example as a user would, on a Node.js version that has `node:sqlite`, with heaps of 128 MB. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Bundles, HERE, newFolder, OTHER_NODES } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { request } from 'undici';
import { onTestFinished, vi } from 'vitest';

export const IDS = ['n1', 'n2', 'n3'];
export const NODES = [HERE, ...OTHER_NODES];

const ROOT = join(import.meta.dirname, '..');
let bundles: Bundles | undefined;

export function argv(file: string) {
  bundles ??= new Bundles(ROOT, [
    'advanced/sqlite/main.ts',
    'advanced/sqlite/node.ts',
    'test/sqlite-machine.ts',
    'test/sqlite-mistakes.ts',
    'test/sqlite-changes.ts',
    'test/sqlite-release.ts',
  ]);
  return bundles.argv(file);
}

export const exec = promisify(execFile);
export const dsys = (...args: string[]) => exec(process.execPath, [join(ROOT, '../apps/cli/dist/cli.js'), ...args]);

/** Each test removes its own folders, because a worker that exits has too little time to delete large ones. */
export function scratch() {
  const dir = newFolder('dsys-sqlite-');
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }), 120_000);
  return dir;
}

/** Returns the first of nine consecutive free ports. */
export async function freePortRange() {
  for (;;) {
    const first = await freePort();
    const servers = Array.from({ length: 9 }, (_, i) => createServer().listen(first + i, '127.0.0.1'));
    const results = await Promise.allSettled(servers.map((server) => once(server, 'listening')));
    await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
    if (results.every(({ status }) => status === 'fulfilled')) return first;
  }
}

export type Cluster = ReturnType<typeof launch>;

export function launch(dir: string, port: number, { name = 'orders', node = NODES[0]! } = {}) {
  const flags = ['--dir', dir, '--port', String(port), '--cluster', name];
  const child = spawn(node.path, ['--max-old-space-size=128', ...argv('advanced/sqlite/main.ts'), ...flags], {
    detached: true,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));

  // The members inherit the pipes, so `close` follows the end of all four processes.
  let hasEnded = false;
  const ended = once(child, 'close').then(([code]) => {
    hasEnded = true;
    return code;
  });
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') console.log(output);
    if (!hasEnded) process.kill(-child.pid!, 'SIGKILL');
    await ended;
  });

  const pids = (id: string) =>
    [...output.matchAll(new RegExp(`${id} serves .*process (\\d+)`, 'g'))].map(([, pid]) => Number(pid));

  async function until(condition: () => boolean) {
    await vi.waitUntil(() => condition() || hasEnded, { timeout: 500_000, interval: 20 });
    if (!condition()) throw new Error(`The example has ended:\n${output}`);
  }

  async function send(id: string, path: string, body?: unknown) {
    const response = await request(`http://127.0.0.1:${port + IDS.indexOf(id)}${path}`, {
      method: body === undefined ? 'GET' : 'PUT',
      headers: { 'content-type': 'application/json' },
      body: typeof body === 'string' ? body : JSON.stringify(body),
    });
    return { status: response.statusCode, headers: response.headers, body: JSON.parse(await response.body.text()) };
  }

  return {
    child,
    ended,
    until,
    send,
    output: () => output,
    starts: (id: string) => pids(id).length,
    signal: (id: string, signal: NodeJS.Signals) => process.kill(pids(id).at(-1)!, signal),
    ready: () => until(() => IDS.every((id) => pids(id).length > 0)),
    /** Retries on the members in turn, as the guide advises. */
    async retry(ids: string[], path: string, body?: unknown) {
      for (let attempt = 0; !hasEnded; attempt++) {
        const response = await send(ids[attempt % ids.length]!, path, body).catch(() => undefined);
        if (response !== undefined && response.status !== 503) return response;
        await sleep(50);
      }
      throw new Error('The example has ended.');
    },
    /** A terminal sends SIGINT to the whole process group. */
    ctrlC() {
      process.kill(-child.pid!, 'SIGINT');
      return ended;
    },
  };
}
