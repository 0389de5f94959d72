/** Connects clients to a real `nats-server`, each through a separate proxy. */
import type { NatsServer } from '@dsys/machine-kit/nats';
import { connect, type NatsConnection } from '@nats-io/transport-node';
import { Wire } from '../tcp/network.ts';
import type { Broker } from './broker.ts';

/** Returns a server configuration with one user per node, restricted to that node's subjects. */
export const guardedBy = (names: readonly string[]): string =>
  `authorization: { users: [ ${names
    .map((name) => {
      const [mine, said] = [`dsys.default.${name}.*`, `dsys.default.*.${name}`];
      return `{ user: ${name}, password: "of ${name}", permissions: { publish: ["${said}"], subscribe: ["${mine}"] } }`;
    })
    .join('\n')} ] }`;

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
