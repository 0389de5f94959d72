/** Starts the benchmark's processes and exchanges messages with them. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@dsys/machine-kit/ports';
import type { Pace } from './closed-loop.ts';
import type { Addresses } from './node-process.ts';

export interface NodesOptions {
  readonly logs: 'in memory' | 'on one disk';
  /** Whether each process also runs a Raft node, for comparison. */
  readonly hasRaft: boolean;
}

/** Three running node processes. */
export interface Nodes {
  /** The process with the Raft leader, or any process if there is no Raft. */
  readonly leader: ChildProcess;
  readonly pids: readonly number[];
  /** The `nodes` option of `openStore`. */
  readonly urls: Readonly<Record<string, string>>;
}

/** Runs a program of this directory. */
export const start = (program: string, args: readonly string[]): ChildProcess =>
  fork(fileURLToPath(new URL(program, import.meta.url)), args);

/** Runs three nodes until `use` settles. */
export async function withNodes<T>({ logs, hasRaft }: NodesOptions, use: (nodes: Nodes) => Promise<T>): Promise<T> {
  // Avoid /tmp, which may be in memory.
  const folder = await mkdtemp(join(process.cwd(), '.bench-'));
  const ids = ['n1', 'n2', 'n3'];
  const places = async (): Promise<Record<string, string>> =>
    Object.fromEntries(await Promise.all(ids.map(async (id) => [id, `127.0.0.1:${await freePort()}`])));
  const addresses: Addresses = { store: await places(), raft: hasRaft ? await places() : {}, clients: await places() };
  const nodes = ids.map((id) =>
    start('node-process.ts', [id, logs === 'in memory' ? '' : join(folder, id), JSON.stringify(addresses)]),
  );
  const exits = nodes.map((node) => once(node, 'exit'));
  try {
    const reports = nodes.map((node) => nextMessage(node).then(() => node));
    if (!hasRaft) await Promise.all(reports);
    const leader = await Promise.race(reports);
    const urls = Object.fromEntries(ids.map((id) => [id, `http://${addresses.clients[id]}/`]));
    return await use({ leader, urls, pids: nodes.map(({ pid }) => pid!) });
  } finally {
    for (const node of nodes) node.kill('SIGKILL');
    await Promise.all(exits);
    await rm(folder, { recursive: true });
  }
}

/** Has a process generate a load. */
export function runLoad(child: ChildProcess, load: object): Promise<Pace> {
  const pace = nextMessage(child) as Promise<Pace>;
  child.send(load);
  return pace;
}

/** Resolves to the next message from a process. Rejects if the process exits first. */
function nextMessage(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const onExit = (code: number | null): void => reject(new Error(`a benchmark process exited with code ${code}`));
    child.once('exit', onExit);
    child.once('message', (message) => {
      child.off('exit', onExit);
      resolve(message);
    });
  });
}
