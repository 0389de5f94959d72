/** Three `member-process.ts` processes, with loopback TCP and `fdatasync`. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { freePort } from '@dsys/machine-kit/ports';
import type { Jobs } from './member-process.ts';

export const IDS: readonly string[] = ['n1', 'n2', 'n3'];

type ResultOf<Name extends keyof Jobs> = Awaited<ReturnType<Jobs[Name]>>;

export class Members {
  private readonly processes = new Map<string, ChildProcess>();
  private readonly folder: string;
  private readonly config: string;

  static async start(folder: string, options: object = {}): Promise<Members> {
    const members: Record<string, string> = {};
    for (const id of IDS) members[id] = `127.0.0.1:${await freePort()}`;
    const cluster = new Members(folder, JSON.stringify({ members, options }));
    await Promise.all(IDS.map((id) => cluster.launch(id)));
    return cluster;
  }

  private constructor(folder: string, config: string) {
    this.folder = folder;
    this.config = config;
  }

  get pids(): readonly number[] {
    return Array.from(this.processes.values(), ({ pid }) => pid!);
  }

  /** Starts a member's process, and resolves when the member is ready. */
  async launch(id: string): Promise<void> {
    this.processes.set(
      id,
      fork(new URL('member-process.ts', import.meta.url), [id, join(this.folder, id), this.config]),
    );
    await this.reply(id);
  }

  async kill(id: string): Promise<void> {
    const child = this.processes.get(id)!;
    if (child.kill('SIGKILL')) await once(child, 'exit');
  }

  /** Runs a job in a member. Wait for it before sending that member another. */
  run<Name extends keyof Jobs>(id: string, name: Name, ...args: Parameters<Jobs[Name]>): Promise<ResultOf<Name>> {
    this.processes.get(id)!.send([name, ...args]);
    return this.reply(id) as Promise<ResultOf<Name>>;
  }

  statuses(): Promise<ResultOf<'status'>[]> {
    return Promise.all(IDS.map((id) => this.run(id, 'status')));
  }

  async leader(): Promise<string> {
    for (;;) {
      const leader = IDS[(await this.statuses()).findIndex(({ role }) => role === 'leader')];
      if (leader !== undefined) return leader;
    }
  }

  async close(): Promise<void> {
    await Promise.all(IDS.map((id) => this.kill(id)));
  }

  private reply(id: string): Promise<unknown> {
    const child = this.processes.get(id)!;
    return new Promise((resolve, reject) => {
      const onExit = (): void => reject(new Error(`${id} exited`));
      child.once('exit', onExit).once('message', ({ result }: { result?: unknown }) => {
        child.off('exit', onExit);
        resolve(result);
      });
    });
  }
}
