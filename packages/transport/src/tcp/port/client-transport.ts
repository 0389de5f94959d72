/**
 * A transport between ports and their clients, in which certificates identify both sides. It is the WebSocket
 * transport, with its heartbeats, flow control and reconnection, on length-prefixed messages over TLS.
 */
import { EventEmitter } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { dnsDelayOf, sharedLookup } from '../../driver/system-dns.ts';
import type { WatchedTransport } from '../../events.ts';
import type { NodeId } from '../../transport.ts';
import type { WebSocketLike } from '../../websocket/socket.ts';
import { openWebSocket, type WebSocketOptions, type WebSocketTransport } from '../../websocket/transport.ts';
import { parseAddress } from '../address.ts';
import { peerCertificateOf, type TlsPolicy } from '../tls.ts';
import { ACCEPTED, prefaceOf, readExactly, readFrames, SOCKET_OPTIONS, writeFrame } from './framing.ts';
import type { PortOptions } from './port.ts';

type Options = Pick<WebSocketOptions, 'self' | 'clusterId' | 'maxFrameBytes'>;

/** Opens the port's side. Pass `onStream` to the port. A client's ID must be the one of its certificate. */
export function acceptClients(options: Options): { transport: WatchedTransport } & Pick<PortOptions, 'onStream'> {
  const transport = openWebSocket({ ...options, authorize: ({ id, address }) => id === address });
  return {
    transport,
    onStream(socket, name) {
      const messages = new MessageSocket(socket);
      transport.accept(messages, { address: name });
      messages.open();
    },
  };
}

/** Opens a client's side. The addresses in `setPeers` have the form `id@host:port`. */
export function dialPorts(options: Options, tls: TlsPolicy): WebSocketTransport {
  class Dialled extends MessageSocket {
    readonly explainDelay: () => string | null;

    constructor(url: string) {
      const at = url.lastIndexOf('@');
      const { host, port } = parseAddress('address', url.slice(at + 1), { lowestPort: 1 });
      super(connect({ host, port, lookup: sharedLookup, ...SOCKET_OPTIONS }));
      this.explainDelay = () => dnsDelayOf(host);
      this.handshake(url.slice(0, at), tls);
    }
  }
  return openWebSocket({ ...options, WebSocket: Dialled });
}

const STATE = { connecting: 0, open: 1, closed: 3 } as const;

class MessageSocket implements WebSocketLike {
  binaryType = 'nodebuffer';
  readyState: number = STATE.connecting;
  private readonly events = new EventEmitter().on('error', () => undefined);
  private socket: Socket;

  constructor(socket: Socket) {
    this.socket = this.watched(socket);
  }

  addEventListener(type: string, listener: (event: unknown) => void): void {
    this.events.on(type, listener);
  }

  send(message: Uint8Array): void {
    writeFrame(this.socket, 0, message);
  }

  close(): void {
    this.socket.end();
  }

  terminate(): void {
    this.socket.destroy();
  }

  open(): void {
    this.readyState = STATE.open;
    this.events.emit('open');
    readFrames(this.socket, (_, data) => this.events.emit('message', { data }));
    this.socket.resume();
  }

  protected handshake(id: NodeId, tls: TlsPolicy): void {
    const raw = this.socket;
    raw.write(prefaceOf(tls, 'stream'), (error) => {
      if (error || raw.destroyed) return;

      const socket = connectTls({ socket: raw, ...tls.clientOptions() });
      this.socket = this.watched(socket);
      void readExactly(socket, 1).then(([reply]) => {
        if (!peerCertificateOf(socket, tls).names.includes(id)) {
          this.fail('its certificate has expired, or lacks the pinned key');
        } else if (reply !== ACCEPTED) {
          this.fail("it rejected this client's certificate as unlisted or expired");
        } else {
          this.open();
        }
      });
    });
  }

  private fail(message: string): void {
    this.events.emit('error', { message });
    this.terminate();
  }

  private watched(socket: Socket): Socket {
    socket.on('error', ({ message, code }: NodeJS.ErrnoException) => this.fail(message || `${code}`));
    return socket.on('close', () => {
      if (this.readyState === STATE.closed) return;
      this.readyState = STATE.closed;
      this.events.emit('close', {});
    });
  }
}
