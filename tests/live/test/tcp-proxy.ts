/** Gives a server on a Unix socket a TCP port, and injects network faults between it and its clients. */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';

export class TcpProxy {
  private readonly server: Server;
  private readonly sockets = new Set<Socket>();

  constructor(socketPath: string) {
    this.server = createServer({ noDelay: true }, (client) => {
      const upstream = connect(socketPath);
      this.forward(client, upstream);
      this.forward(upstream, client);
    });
  }

  async listen(port: number): Promise<void> {
    await once(this.server.listen(port, '127.0.0.1'), 'listening');
  }

  /** Makes the present connections half-open, as when a firewall forgets them. New connections work. */
  silenceConnections(): void {
    for (const socket of this.sockets) socket.unpipe().removeAllListeners('close').resume();
  }

  close(): void {
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private forward(from: Socket, to: Socket): void {
    this.sockets.add(from);
    from.on('error', () => undefined).pipe(to);
    from.on('close', () => {
      this.sockets.delete(from);
      to.destroySoon();
    });
  }
}
