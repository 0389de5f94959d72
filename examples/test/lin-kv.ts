/** Three processes of lin-kv over TCP, for tests. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { certify } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import type { Credentials } from '../advanced/lin-kv/port.ts';
import { type Running, start } from './example.ts';

export class Trio {
  readonly ids = ['n1', 'n2', 'n3'] as const;
  readonly folder: string = mkdtempSync(join(tmpdir(), 'lin-kv-'));
  /** Where clients connect. */
  readonly nodes: Record<string, string> = {};
  private readonly members: string[] = [];
  private readonly running = new Map<string, Running>();
  private readonly isTls: boolean;

  /** Starts all nodes and resolves when they accept requests. */
  static async start({ tls = false } = {}): Promise<Trio> {
    const trio = new Trio(tls);
    for (const id of trio.ids) {
      trio.members.push(`${id}=127.0.0.1:${await freePort()}`);
      trio.nodes[id] = `127.0.0.1:${await freePort()}`;
    }
    if (tls) certify(trio.folder, [...trio.ids, 'client']);
    await Promise.all(trio.ids.map((id) => trio.start(id)));
    return trio;
  }

  private constructor(isTls: boolean) {
    this.isTls = isTls;
  }

  async start(id: string): Promise<void> {
    const file = (name: string) => join(this.folder, name);
    const child = start(
      'advanced/lin-kv/main.ts',
      ...['--id', id, '--members', this.members.join(), '--clients', this.nodes[id]!, '--data', file(id)],
      ...(this.isTls ? ['--cert', file(`${id}.crt`), '--key', file(`${id}.key`), '--ca', file('ca.crt')] : []),
    );
    this.running.set(id, child);
    let errors = '';
    child.stderr.on('data', (chunk: Buffer) => (errors += chunk));
    await Promise.race([
      once(child.stdout, 'data'),
      once(child, 'exit').then(() => Promise.reject(new Error(`${id} ended: ${errors}`))),
    ]);
  }

  async kill(id: string): Promise<void> {
    const child = this.running.get(id)!;
    const gone = once(child, 'exit');
    child.kill('SIGKILL');
    await gone;
  }

  credentials(name: string): Credentials {
    const read = (file: string) => readFileSync(join(this.folder, file));
    return { cert: read(`${name}.crt`), key: read(`${name}.key`), ca: read('ca.crt') };
  }

  close(): void {
    for (const child of this.running.values()) child.kill('SIGKILL');
    rmSync(this.folder, { recursive: true, force: true });
  }
}
