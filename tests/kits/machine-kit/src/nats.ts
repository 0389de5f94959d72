/** Runs `nats-server` on a free port. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';

/** Where the program is; `null` when it is not installed. */
export const NATS_SERVER: string | null =
  [...(process.env['PATH'] ?? '').split(delimiter), ...(process.env['DSYS_PATH_ONLY'] === '1' ? [] : ['/usr/sbin'])]
    .map((folder) => join(folder, 'nats-server'))
    .find((path) => existsSync(path)) ?? null;

export class NatsServer {
  readonly address: string;
  private readonly child: ChildProcess;
  private readonly folder: string;

  private constructor(child: ChildProcess, folder: string, address: string) {
    this.child = child;
    this.folder = folder;
    this.address = address;
  }

  /** On a free port unless it is given one. */
  static async start(program: string, { config = '', port = -1 } = {}): Promise<NatsServer> {
    const folder = mkdtempSync(join(tmpdir(), 'dsys-nats-'));
    const file = join(folder, 'nats.conf');
    writeFileSync(file, `${config}\n`);

    const child = spawn(program, ['-a', '127.0.0.1', '-p', String(port), '-c', file], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    let output = '';
    const address = await new Promise<string>((resolve, reject) => {
      child.stderr!.on('data', (chunk) => {
        output += String(chunk);
        const [, found] = /client connections on (\S+)/.exec(output) ?? [];
        if (found !== undefined && output.includes('Server is ready')) resolve(found);
      });
      child.on('exit', () => reject(new Error(`nats-server ended: ${output}`)));
    });
    return new NatsServer(child, folder, address);
  }

  /** Replaces the configuration, which the server applies a moment later. */
  reload(config: string): void {
    writeFileSync(join(this.folder, 'nats.conf'), `${config}\n`);
    this.child.kill('SIGHUP');
  }

  /** Stops responding but keeps its sockets open, as after a power failure. */
  freeze(): void {
    this.child.kill('SIGSTOP');
  }

  async stop(): Promise<void> {
    const exited = new Promise((resolve) => this.child.once('exit', resolve));
    this.child.kill('SIGKILL');
    await exited;
    rmSync(this.folder, { recursive: true, force: true });
  }
}
