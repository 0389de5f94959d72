/** Three member processes of a built service, connected without a proxy, so that a dead member refuses connections. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@dsys/machine-kit/ports';
import { build } from 'esbuild';
import type { Jobs, Setup } from './failover-member.ts';
import { until } from './waiting.ts';

export const IDS = ['n1', 'n2', 'n3'];
export const THIS_CHECKOUT = fileURLToPath(new URL('../../..', import.meta.url));

type Shared = Pick<Setup, 'service' | 'checkout' | 'members' | 'secret'>;

export class FailoverCluster {
  private readonly folder: string;
  private readonly shared: Shared;
  private readonly processes = new Map<string, { child: ChildProcess; exited: Promise<null> }>();

  static async create(service: Setup['service'], checkout = THIS_CHECKOUT, secret?: string): Promise<FailoverCluster> {
    const folder = await mkdtemp(join(tmpdir(), 'dsys-failover-'));
    const entryPoints = [fileURLToPath(new URL('failover-member.ts', import.meta.url))];
    await build({ entryPoints, outfile: join(folder, 'member.mjs'), bundle: true, platform: 'node', format: 'esm' });
    const members: Setup['members'] = {};
    for (const id of IDS) members[id] = `127.0.0.1:${await freePort()}`;
    return new FailoverCluster(folder, { service, checkout, members, secret });
  }

  private constructor(folder: string, shared: Shared) {
    this.folder = folder;
    this.shared = shared;
  }

  /** Starts or restarts a member, and resolves when it is ready. */
  async start(id: string, nodeOptions: object = {}): Promise<void> {
    await this.kill(id);
    const setup: Setup = { ...this.shared, id, dir: join(this.folder, id), nodeOptions };
    const child = fork(join(this.folder, 'member.mjs'), [JSON.stringify(setup)], { execArgv: [] });
    this.processes.set(id, { child, exited: once(child, 'exit').then(() => null) });
    await this.replyOf(id);
  }

  run<Name extends keyof Jobs>(id: string, name: Name, ...args: Parameters<Jobs[Name]>): ReturnType<Jobs[Name]> {
    this.processes.get(id)!.child.send([name, ...args]);
    return this.replyOf(id) as ReturnType<Jobs[Name]>;
  }

  statuses() {
    return Promise.all(IDS.map((id) => this.run(id, 'status')));
  }

  leader(): Promise<string> {
    return until('all members know the leader', async () => {
      const leaders = (await this.statuses()).map(({ leader }) => leader);
      return new Set(leaders).size === 1 && leaders[0]!;
    });
  }

  pid(id: string): number {
    return this.processes.get(id)!.child.pid!;
  }

  async kill(id: string, signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    const running = this.processes.get(id);
    running?.child.kill(signal);
    await running?.exited;
  }

  async close(): Promise<void> {
    await Promise.all(IDS.map((id) => this.kill(id)));
    await rm(this.folder, { recursive: true, force: true });
  }

  private async replyOf(id: string): Promise<unknown> {
    const { child, exited } = this.processes.get(id)!;
    const reply = await Promise.race([once(child, 'message'), exited]);
    if (reply === null) throw new Error(`${id} has exited.`);
    return reply[0].result;
  }
}
