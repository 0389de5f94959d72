/** Runs `nats-server` on a free port. Each client connects through a separate proxy. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { connect, type NatsConnection } from '@nats-io/transport-node';
import type { Broker } from './nats-broker.js';
import { Wire } from './tcp-network.js';

/** Where the program is; `null` when it is not installed. */
export const NATS_SERVER: string | null =
  [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin']
    .map((folder) => join(folder, 'nats-server'))
    .find((path) => existsSync(path)) ?? null;

/** Returns a server configuration with one user per node, restricted to that node's subjects. */
export const guardedBy = (names: readonly string[]): string =>
  `authorization: { users: [ ${names
    .map((name) => {
      const [mine, said] = [`dsys.default.${name}.*`, `dsys.default.*.${name}`];
      return `{ user: ${name}, password: "of ${name}", permissions: { publish: ["${said}"], subscribe: ["${mine}"] } }`;
    })
    .join('\n')} ] }`;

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
    let said = '';
    const address = await new Promise<string>((resolve, reject) => {
      child.stderr!.on('data', (chunk) => {
        said += String(chunk);
        const [, found] = /client connections on (\S+)/.exec(said) ?? [];
        if (found !== undefined && said.includes('Server is ready')) resolve(found);
      });
      child.on('exit', () => reject(new Error(`nats-server ended: ${said}`)));
    });
    return new NatsServer(child, folder, address);
  }

  /** Stops responding but keeps its sockets open, as after a power failure. */
  freeze(): void {
    this.child.kill('SIGSTOP');
  }

  async stop(): Promise<void> {
    const isGone = new Promise((resolve) => this.child.once('exit', resolve));
    this.child.kill('SIGKILL');
    await isGone;
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Clients of a real server, which reconnect when the server or their proxy returns. */
export class ServedBroker implements Broker {
  private readonly server: NatsServer;
  private readonly isGuarded: boolean;
  private readonly wires = new Map<string, Wire>();
  private readonly connections: NatsConnection[] = [];

  constructor(server: NatsServer, isGuarded = false) {
    this.server = server;
    this.isGuarded = isGuarded;
  }

  async connect(name: string): Promise<NatsConnection> {
    const wire = new Wire(this.server.address);
    this.wires.set(name, wire);
    await wire.listen();
    const connection = await connect({
      servers: wire.address,
      maxReconnectAttempts: -1,
      reconnectTimeWait: 20,
      reconnectJitter: 10,
      ...(this.isGuarded && { user: name, pass: `of ${name}` }),
    });
    this.connections.push(connection);
    return connection;
  }

  stall(name: string, isStalled: boolean): void {
    this.wires.get(name)!.hold('toDialler', isStalled);
  }

  cut(name: string): void {
    this.wires.get(name)!.cut();
  }

  mend(name: string): void {
    this.wires.get(name)!.mend();
  }

  async close(): Promise<void> {
    for (const connection of this.connections) await connection.close();
    for (const wire of this.wires.values()) await wire.close();
  }
}
