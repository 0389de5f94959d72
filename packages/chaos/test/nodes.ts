/** Small programs to run as nodes. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import * as waiting from '../src/driver/waiting.ts';
import { type Cluster, type ClusterOptions, cluster, type NodeOptions } from '../src/index.ts';

export const until = (what: string, check: () => unknown): Promise<void> =>
  waiting.until(what, check, 60_000, new AbortController().signal);

export const quiet = { onProgress: (): void => undefined };

/** Starts a cluster that is closed after the test. */
export async function start(nodes: ClusterOptions['nodes'], options: Partial<ClusterOptions> = {}): Promise<Cluster> {
  const system = await cluster({ nodes, ...quiet, ...options });
  onTestFinished(() => system.close());
  return system;
}

/** A Node.js program that gets its data directory as `process.argv[1]`, is ready once it prints "ready", and then waits. */
export const program = (source: string): NodeOptions => ({
  command: ({ dir }) => [process.execPath, '-e', `${source}; setTimeout(() => {}, 600000)`, dir],
  ready: /ready/,
});

/** A shell script that gets its data directory as `$0`, and is ready once it prints "ready". It needs a POSIX system. */
export const shell = (script: string): NodeOptions => ({
  command: ({ dir }) => ['sh', '-c', script, dir],
  ready: /ready/,
});

export const idle: NodeOptions = program("console.log('ready')");

/** An HTTP server that logs each path. It answers `/PORT/rest` after it has requested `/rest` from that port. */
const RELAY = `
  const http = require('node:http');
  http.createServer({ keepAliveTimeout: 600000 }, ({ url }, response) => {
    console.log(url);
    const [, port, path] = url.split('/');
    if (path === undefined) return response.end();
    http.get({ host: '127.0.0.1', port, path: '/' + path, agent }, (answer) => answer.pipe(response))
      .on('error', () => response.writeHead(502).end());
  }).listen(process.env.PORT, '127.0.0.1');
  const agent = new http.Agent({ keepAlive: true });`;

/** Runs a command as the child of a shell, like `npm start`. Not on Windows, where `kill` would reach only the shell. */
const SHELL_PREFIX = process.platform === 'win32' ? [] : ['sh', '-c', '"$0" "$@"; exit'];

export const relay: NodeOptions = {
  command: () => [...SHELL_PREFIX, process.execPath, '-e', RELAY],
  env: ({ listenPort }) => ({ PORT: listenPort }),
};

/** Prints the PIDs of a shell, its child, a child in another session, and a daemon whose parent has exited. */
export const FORKING = `echo pid $$; sleep 600 & echo pid $!; setsid sleep 600 3>&- & echo pid $!
  (setsid sleep 600 >/dev/null 2>&1 & echo pid $!); echo ready; wait`;

export const pidsIn = (log: string): number[] => [...log.matchAll(/pid (\d+)/g)].map(([, pid]) => Number(pid));

function stateLetterOf(pid: number): string | undefined {
  if (!isLinux) return spawnSync('ps', ['-o', 'state=', '-p', `${pid}`], { encoding: 'utf8' }).stdout.trim()[0];
  try {
    return /^State:\s+(\w)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1];
  } catch {
    return undefined;
  }
}

export function stateOf(pid: number): 'running' | 'stopped' | 'gone' {
  const state = stateLetterOf(pid) ?? 'X';
  if (state === 'Z' || state === 'X') return 'gone';
  return state === 'T' ? 'stopped' : 'running';
}

export const isLinux: boolean = process.platform === 'linux';

/** Changes `process.platform` until the end of the test. */
export function pretendPlatform(value: string): void {
  const { platform } = process;
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }));
  Object.defineProperty(process, 'platform', { value });
}
