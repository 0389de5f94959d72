/**
 * Starts three `node.ts` processes that propose different configurations, then kills one of them and later all of them.
 *
 *     node advanced/agree-once/main.ts
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { freePorts } from '../http-kv/free-ports.ts';

const PROGRAM = fileURLToPath(new URL('node.ts', import.meta.url));
const ids = ['n1', 'n2', 'n3'];
const folder = await mkdtemp(join(tmpdir(), 'agree-once-'));
const ports = (await freePorts(ids.length)).map((port, i) => `${ids[i]}=${port}`);

const running = new Map<string, ChildProcess>();
try {
  const [n1, n2, n3] = [start('bootstrap', 'n1', 4), start('bootstrap', 'n2', 8), start('bootstrap', 'n3', 16)];
  const first = await configurationOf(n1);
  await kill('n1'); // The others may not know the decision yet.
  console.log(
    `n1 hears ${first}, and is killed; n2 and n3 hear ${await configurationOf(n2)} and ${await configurationOf(n3)}`,
  );

  const back = await configurationOf(start('restart', 'n1', 32));
  console.log(`n1 is back, wants 32 shards, and hears ${back}`);

  await Promise.all(ids.map(kill));
  const again = await Promise.all(['n2', 'n3'].map((id) => configurationOf(start('restart', id, 64))));
  console.log(`all are killed; two that come back hear ${again.join(' and ')}`);
} finally {
  await Promise.all(ids.map(kill));
  await rm(folder, { recursive: true });
}

/** Starts a process that proposes the given shard count, and returns its output lines. */
function start(how: string, id: string, shards: number): AsyncIterator<string> {
  const mine = JSON.stringify({ shards });
  const child = spawn(process.execPath, [...process.execArgv, PROGRAM, how, id, join(folder, id), mine, ...ports], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  running.set(id, child);
  return createInterface({ input: child.stdout })[Symbol.asyncIterator]();
}

async function configurationOf(lines: AsyncIterator<string>): Promise<string> {
  const { value, done } = await lines.next();
  if (done === true) throw new Error('a process has ended');
  return value;
}

async function kill(id: string): Promise<void> {
  const child = running.get(id);
  running.delete(id);
  if (child === undefined || child.exitCode !== null) return;
  child.kill('SIGKILL');
  await once(child, 'exit');
}
