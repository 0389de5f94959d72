/** Three processes that serve etcd's API, and that a benchmark can stop: those of `@dsys/kv`, or etcd's own. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { etcdMembers } from '@dsys/bench-kit/served';
import { freePort } from '@dsys/machine-kit/ports';
import { FailoverCluster, IDS } from '../src/failover-cluster.ts';
import { until } from '../src/waiting.ts';

/** Members are numbered by their position in `urls`. */
export interface ServedCluster {
  readonly urls: readonly string[];
  leader(): Promise<number>;
  start(member: number): Promise<void>;
  /** Resolves once the process has exited. */
  stop(member: number, signal: 'SIGKILL' | 'SIGTERM'): Promise<void>;
  close(): Promise<void>;
}

export async function startKv(checkout: string): Promise<ServedCluster> {
  const cluster = await FailoverCluster.create('kv', checkout);
  const addresses = await Promise.all(IDS.map(async () => `127.0.0.1:${await freePort()}`));

  async function start(member: number): Promise<void> {
    await cluster.start(IDS[member]!);
    await cluster.run(IDS[member]!, 'serveEtcd', addresses[member]!);
  }

  await Promise.all(IDS.map((_, member) => start(member)));
  return {
    urls: addresses.map((address) => `http://${address}`),
    leader: async () => IDS.indexOf(await cluster.leader()),
    start,
    stop: (member, signal) => cluster.kill(IDS[member]!, signal),
    close: () => cluster.close(),
  };
}

export async function startEtcd(): Promise<ServedCluster> {
  const folder = await mkdtemp(join(tmpdir(), 'dsys-etcd-'));
  const { commands, urls } = await etcdMembers(folder);
  const processes: { readonly child: ChildProcess; readonly exited: Promise<unknown> }[] = [];

  async function start(member: number): Promise<void> {
    const [program, ...args] = commands[member]!;
    const child = spawn(program, args, { stdio: 'ignore' });
    processes[member] = { child, exited: once(child, 'exit') };
  }

  async function stop(member: number, signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    processes[member]!.child.kill(signal);
    await processes[member]!.exited;
  }

  async function isLeader(url: string): Promise<boolean> {
    const response = await fetch(`${url}/v3/maintenance/status`, { method: 'POST', body: '{}' });
    const { leader, header } = (await response.json()) as { leader?: string; header?: { member_id: string } };
    return leader !== undefined && leader === header?.member_id;
  }

  await Promise.all(urls.map((_, member) => start(member)));
  return {
    urls,
    leader: async () =>
      urls.indexOf(
        await until('etcd has a leader', async () => {
          const leads = await Promise.all(urls.map((url) => isLeader(url).catch(() => false)));
          return urls[leads.indexOf(true)] ?? false;
        }),
      ),
    start,
    stop,
    async close() {
      await Promise.all(urls.map((_, member) => stop(member, 'SIGKILL')));
      await rm(folder, { recursive: true, force: true });
    },
  };
}
