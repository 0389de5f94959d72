/**
 * Starts three processes of `node.ts`, changes a feature flag through each of them, and kills one with `kill -9`.
 *
 *     node advanced/feature-flags/main.ts
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePorts } from '../http-kv/free-ports.ts';

const PROGRAM = fileURLToPath(new URL('node.ts', import.meta.url));
const ids = ['n1', 'n2', 'n3'];
const folder = await mkdtemp(join(tmpdir(), 'feature-flags-'));
const peers: string[] = [];
const httpPorts = new Map<string, number>();
for (const [i, port] of (await freePorts(ids.length)).entries()) {
  peers.push(`${ids[i]}=${port}`);
  httpPorts.set(ids[i]!, port + 1000);
}

const running = new Map<string, ChildProcess>();
try {
  await Promise.all(ids.map((id) => start('bootstrap', id)));
  console.log(`n1 sets new-checkout to 10%: ${await put('n1', '10%')}`);

  const both = await Promise.all([put('n2', '50%', '10%'), put('n3', '20%', '10%')]);
  const won = both.find((answer) => answer.startsWith('200'))!.slice(4);
  console.log(
    `n2 and n3 raise it at once, and ${both.filter((answer) => answer.startsWith('200')).length} of them does`,
  );

  await kill('n1');
  console.log(`n1 is killed, and n2 goes on: ${await put('n2', '100%', won)}`);

  await start('restart', 'n1');
  const answer = await fetch(urlOf('n1'));
  console.log(`n1 is back, and says ${await answer.text()}`);
} finally {
  await Promise.all(ids.map(kill));
  await rm(folder, { recursive: true });
}

/** Resolves once the process accepts requests. */
async function start(how: string, id: string): Promise<void> {
  const args = [how, id, join(folder, id), `${httpPorts.get(id)}`, ...peers];
  const child = spawn(process.execPath, [...process.execArgv, PROGRAM, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  running.set(id, child);
  await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
}

function urlOf(id: string): string {
  return `http://127.0.0.1:${httpPorts.get(id)}/new-checkout`;
}

/** Sets the flag. If `was` is given, the write is a compare-and-set. */
async function put(id: string, value: string, was?: string): Promise<string> {
  const query = was === undefined ? '' : `?was=${encodeURIComponent(was)}`;
  const answer = await fetch(urlOf(id) + query, { method: 'PUT', body: value });
  return `${answer.status} ${await answer.text()}`;
}

async function kill(id: string): Promise<void> {
  const child = running.get(id);
  running.delete(id);
  if (child === undefined || child.exitCode !== null) return;
  child.kill('SIGKILL');
  await once(child, 'exit');
}
