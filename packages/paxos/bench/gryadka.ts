/**
 * gryadka from npm, another CASPaxos implementation for Node.js. Its acceptors are Redis servers, and its proposer runs
 * in the client. The server binary is `REDIS_SERVER`, or `redis-server` or `valkey-server` on the PATH.
 */
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Cluster, type Service } from '@dsys/bench-kit/served';
import { freePort } from '@dsys/machine-kit/ports';

function redisServer(): string | null {
  const named = process.env['REDIS_SERVER'];
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const found = ['redis-server', 'valkey-server'].flatMap((name) => folders.map((folder) => join(folder, name)));
  return (named === undefined ? found : [named]).find((path) => existsSync(path)) ?? null;
}

/**
 * Three Redis servers on loopback that sync every write. If there is no server binary, prints a notice and returns
 * nothing.
 */
export function gryadka(): Service[] {
  const server = redisServer();
  if (server !== null) return [{ name: 'gryadka', start: (folder) => start(server, folder) }];
  console.error('gryadka is not measured: there is no redis-server or valkey-server on the PATH or in REDIS_SERVER');
  return [];
}

async function start(server: string, folder: string): Promise<Cluster> {
  const ports = await Promise.all([1, 2, 3].map(freePort));
  const folders = ports.map((port) => join(folder, `${port}`));
  for (const each of folders) await mkdir(each);
  return new Cluster(
    ports.map((port, i) => [
      server,
      ...['--bind', '127.0.0.1', '--port', `${port}`, '--dir', folders[i]!, '--loglevel', 'warning'],
      ...['--save', '', '--appendonly', 'yes', '--appendfsync', 'always'],
    ]),
    (_what, callers, seconds) => [
      process.execPath,
      ...process.execArgv,
      fileURLToPath(new URL('gryadka-load.ts', import.meta.url)),
      ...[`${callers}`, `${seconds}`, ports.join()],
    ],
  );
}
