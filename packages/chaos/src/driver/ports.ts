/** Allocates and probes ports on the loopback interface. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import type { Endpoint } from '../cluster-types.ts';

export const HOST = '127.0.0.1';

/** The range lies below the ephemeral ports, so that no outgoing connection takes the port of a stopped node. */
const FIRST_PORT = 11_000;
const PAIRS = 10_000;

/**
 * Binds `proxy` to an even port, and assigns the next port to the node. The proxy thereby reserves the node's port
 * against clusters in other processes, even while the node is down.
 */
export async function bindEndpoint(proxy: Server): Promise<Endpoint> {
  for (let attempt = 1; ; attempt++) {
    const port = FIRST_PORT + 2 * randomInt(PAIRS);
    const probe = createServer((socket) => socket.destroy());
    try {
      await once(proxy.listen({ port, host: HOST, exclusive: true }), 'listening');
      await once(probe.listen({ port: port + 1, host: HOST, exclusive: true }), 'listening');
      await once(probe.close(), 'close');
      return { port, listenPort: port + 1, address: `${HOST}:${port}` };
    } catch (error) {
      proxy.close();
      if (attempt === 100) throw error;
    }
  }
}

/** Resolves if the port accepts a connection, and rejects otherwise. */
export async function probePort(port: number): Promise<true> {
  const socket = connect(port, HOST);
  await once(socket, 'connect');
  socket.destroy();
  return true;
}
