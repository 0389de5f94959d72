/** Starts the servers of a demonstration on the loopback interface. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '../advanced/http-kv/free-ports.ts';

const children = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

/** A server that keeps its port when it is restarted. */
export class ServerProcess {
  readonly url: string;
  private readonly port: number;
  private readonly command: readonly string[];
  private child: ChildProcess | undefined;

  /** Runs a command, with a free port as its last argument. */
  static async start(scheme: string, command: readonly string[]): Promise<ServerProcess> {
    const [port] = await freePorts(1);
    const server = new ServerProcess(scheme, port!, command);
    await server.restart();
    return server;
  }

  private constructor(scheme: string, port: number, command: readonly string[]) {
    this.url = `${scheme}://127.0.0.1:${port}`;
    this.port = port;
    this.command = command;
  }

  async restart(): Promise<void> {
    await this.kill();
    const [program, ...args] = this.command;
    const child = spawn(program!, [...args, String(this.port)], { stdio: ['ignore', 'ignore', 'inherit'] });
    this.child = child;
    children.add(child.on('exit', () => children.delete(child)));
    while (!(await isListening(this.port))) {
      if (!children.has(child)) throw new Error(`${program} exited before it listened on port ${this.port}`);
      await sleep(20);
    }
  }

  pause(): void {
    this.child?.kill('SIGSTOP');
  }

  resume(): void {
    this.child?.kill('SIGCONT');
  }

  async kill(): Promise<void> {
    if (this.child?.kill('SIGKILL')) await once(this.child, 'exit');
  }
}

/** @param options - Further arguments of `redis-server`. */
export function startRedis(...options: string[]): Promise<ServerProcess> {
  if (spawnSync('redis-server', ['--version']).error) {
    console.error(
      'This example needs redis-server. Install it with `apt install redis-server` or `brew install redis`.',
    );
    process.exit(1);
  }
  return ServerProcess.start('redis', ['redis-server', '--bind', '127.0.0.1', '--save', '', ...options, '--port']);
}

function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}
