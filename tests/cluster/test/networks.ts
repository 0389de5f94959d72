/** The networks that a service can run on. Each returns the options that connect a member or a client. */
import { once } from 'node:events';
import { MessageChannel } from 'node:worker_threads';
import type { Program } from '@dsys/machine-kit';
import { NATS_SERVER, NatsServer } from '@dsys/machine-kit/nats';
import { freePort } from '@dsys/machine-kit/ports';
import type { Transport } from '@dsys/transport';
import { type MessagePortTransport, openMessagePorts } from '@dsys/transport/message-port';
import { openNats } from '@dsys/transport/nats';
import { openWebSocket, type WebSocketTransport } from '@dsys/transport/websocket';
import { connect, type NatsConnection } from '@nats-io/transport-node';
import { WebSocket, WebSocketServer } from 'ws';

export const IDS = ['n1', 'n2', 'n3'];
/** All transports also list a node that can be added later. */
const LISTED = [...IDS, 'n4'];
export const NATS: Program = { name: 'nats-server', aptPackage: 'nats-server', path: NATS_SERVER };

/** The functions that close what the tests have opened, in the order of opening. */
export const cleanups: (() => unknown)[] = [];

export type Network = (id: string) => Promise<{
  readonly members: string[] | Record<string, string>;
  readonly transport?: Transport;
  readonly clientTransport?: Transport;
}>;

/** Opens a transport. Without `peers`, it accepts any node. */
type Open = (self: string, peers?: string[]) => Transport | Promise<Transport>;

const networkOf =
  (amongMembers: Open, withClients: Open): Network =>
  async (id) => {
    if (!LISTED.includes(id)) return { members: IDS, transport: await withClients(id, IDS) };
    return { members: IDS, transport: await amongMembers(id, LISTED), clientTransport: await withClients(id) };
  };

export async function tcp(): Promise<Network> {
  const members = Object.fromEntries(await Promise.all(IDS.map(async (id) => [id, `127.0.0.1:${await freePort()}`])));
  return async () => ({ members });
}

export async function nats(): Promise<Network> {
  const server = await NatsServer.start(NATS_SERVER!);
  const opened: NatsConnection[] = [];
  cleanups.push(async () => {
    for (const each of opened) await each.close();
    await server.stop();
  });
  const connection = async () => {
    const connected = await connect({ servers: server.address });
    opened.push(connected);
    return connected;
  };
  const subjects =
    (clusterId: string): Open =>
    (self, peers) =>
      openNats({ self, clusterId, connection, ...(peers && { peers: new Map(peers.map((id) => [id, ''])) }) });
  return networkOf(subjects('members'), subjects('clients'));
}

export const webSockets = async (): Promise<Network> =>
  networkOf(await webSocketServer('member token'), await webSocketServer('client token'));

/** One server passes each socket to the node that its path names. */
async function webSocketServer(token: string): Promise<Open> {
  const nodes = new Map<string, WebSocketTransport>();
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (socket, { url }) => {
    const node = nodes.get(url.slice(1));
    if (node === undefined) socket.close();
    else node.accept(socket);
  });
  cleanups.push(() => server.close());
  await once(server, 'listening');
  return (self, peers) => {
    const urls = peers && { peers: new Map(peers.map((id) => [id, `ws://127.0.0.1:${server.address().port}/${id}`])) };
    const transport = openWebSocket({ self, WebSocket, token, authorize: (given) => given.token === token, ...urls });
    nodes.set(self, transport);
    return transport;
  };
}

export const messagePorts = async (): Promise<Network> => networkOf(portMesh(), portMesh());

function portMesh(): Open {
  const open = new Set<MessagePortTransport>();
  return (self) => {
    const transport = openMessagePorts({ self });
    for (const other of open) {
      const { port1, port2 } = new MessageChannel();
      transport.connect(port1);
      other.connect(port2);
    }
    open.add(transport);
    const close = transport.close.bind(transport);
    transport.close = () => {
      open.delete(transport);
      return close();
    };
    return transport;
  };
}
