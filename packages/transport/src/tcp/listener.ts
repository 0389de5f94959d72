/**
 * Accepts sockets, performs the TLS handshake, and waits for each connection's hello. Pending handshakes are limited in
 * number and duration.
 */
import { createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type TLSSocket, type Server as TlsServer } from 'node:tls';
import { inspect } from 'node:util';
import type { Machine } from '../piped/machine.js';
import { type Address, formatAddress } from './address.js';
import { AdmissionControl, type AdmissionLimits, type Admitted } from './admission.js';
import { encodeGreeting, type Hello } from './hello.js';
import type { Reason } from './reason.js';
import { awaitGreeting, lingerThenDestroy } from './socket.js';
import { type Shown, shownOn, type TlsPolicy } from './tls.js';

/** An incoming connection whose hello has arrived. The socket is paused, and the recipient owns it. */
export interface Caller {
  readonly socket: Socket;
  readonly hello: Hello;
  readonly rest: Uint8Array | null;
  /** The client's certificate, or `null` without mutual TLS. */
  readonly shown: Shown | null;
  /** `host:port`. */
  readonly address: string;
  /** Admits the connection, so that it no longer counts as pending. */
  letIn(): void;
}

export interface ListenerParts {
  readonly machine: Machine;
  readonly tls: TlsPolicy | null;
  readonly handshakeTimeoutMs: number;
  readonly admission: AdmissionLimits;
  onCaller(caller: Caller): void;
  onRejected(address: string, reason: Reason, detail: string): void;
}

const NO_ROOM = 'too many connections are open';

/** An incoming connection whose hello has not arrived yet. */
interface Stranger {
  readonly raw: Socket;
  readonly admitted: Admitted;
  readonly address: string;
  /** Stops waiting for the hello. */
  forget: () => void;
}

export class Listener {
  readonly admission: AdmissionControl;
  private readonly parts: ListenerParts;
  private readonly server: Server;
  /** Performs the handshake on each socket that `server` accepts. */
  private readonly secure: TlsServer | null;
  private readonly strangers = new Set<Stranger>();
  /**
   * Connections in a TLS handshake, keyed by socket addresses. The TLS server reports a different socket object with
   * the same addresses.
   */
  private readonly shaking = new Map<string, Stranger>();

  constructor(parts: ListenerParts) {
    const { tls, admission, handshakeTimeoutMs } = parts;
    this.parts = parts;
    this.admission = new AdmissionControl(admission);
    this.server = createServer({ noDelay: true, pauseOnConnect: tls === null }, (socket) => this.accept(socket));
    this.secure =
      tls === null
        ? null
        : createTlsServer({ ...tls.serverOptions(), handshakeTimeout: Math.max(handshakeTimeoutMs, 1000) }, (socket) =>
            this.onSecure(socket),
          );
    // The server has the key and its passphrase as ordinary properties, and every accepted socket refers to it.
    if (this.secure !== null) Object.assign(this.secure, { [inspect.custom]: () => '[TLS server]' });
    this.secure?.on('tlsClientError', (error, socket) => this.onHandshakeFailed(error, socket));
  }

  /** Rejects with the system's error: `EADDRINUSE`, `EACCES` … */
  listen({ host, port }: Address): Promise<void> {
    return new Promise((resolve, reject) => {
      const onError = (error: NodeJS.ErrnoException): void => {
        if (error.code === 'EADDRINUSE')
          error.message += '; check whether this node is already running, or use a different listen address';
        reject(error);
      };
      this.server.once('error', onError);
      this.server.listen({ host, port }, () => {
        this.server.off('error', onError);
        // A failed accept, such as EMFILE, must not stop the listener.
        this.server.on('error', (error) => this.parts.onRejected('', 'broken', error.message));
        resolve();
      });
    });
  }

  /** The address at which the node listens. For port 0 it has the port that the system chose. */
  get address(): string {
    const bound = this.server.address();
    return bound === null || typeof bound === 'string' ? '' : formatAddress({ host: bound.address, port: bound.port });
  }

  /** Applies the current credentials to future TLS handshakes. */
  useCredentials(): void {
    const { tls } = this.parts;
    if (tls !== null) this.secure?.setSecureContext(tls.serverOptions());
  }

  /** Stops accepting connections. Resolves when all sockets have closed. */
  close(): Promise<void> {
    return new Promise((resolve) => {
      this.server.close(() => resolve());
    });
  }

  /** Closes all connections whose hello has not arrived. */
  closePending(): void {
    for (const stranger of this.strangers) {
      stranger.forget();
      stranger.raw.destroy();
    }
  }

  /** Starts the handshake on a new connection. */
  accept(raw: Socket): void {
    const { machine, tls, handshakeTimeoutMs } = this.parts;
    const address = addressOf(raw);
    const key = keyOf(raw);
    raw.on('error', () => raw.destroy());
    const admitted = this.admission.enter(raw.remoteAddress ?? '', () => {
      // Do not report a connection that has already been rejected.
      if (this.strangers.has(stranger))
        this.parts.onRejected(address, 'too-many', 'too many pending handshakes; the oldest connection was closed');
      stranger.forget();
      raw.destroy();
    });
    if (typeof admitted === 'string') {
      this.parts.onRejected(address, admitted, NO_ROOM);
      if (tls === null) raw.end(encodeGreeting({ kind: 'refusal', reason: admitted, detail: NO_ROOM }));
      raw.destroySoon();
      return;
    }
    const stranger: Stranger = { raw, admitted, address, forget: () => undefined };
    this.strangers.add(stranger);
    raw.once('close', () => {
      this.strangers.delete(stranger);
      this.shaking.delete(key);
      this.admission.leave(admitted);
    });
    if (this.secure === null) return this.hear(raw, stranger, null);
    const cancel = machine.after(handshakeTimeoutMs, () => {
      this.shaking.delete(key);
      this.parts.onRejected(address, 'hello-timeout', `the TLS handshake took longer than ${handshakeTimeoutMs} ms`);
      raw.destroy();
    });
    stranger.forget = () => {
      cancel();
      this.shaking.delete(key);
    };
    raw.once('close', () => stranger.forget());
    this.shaking.set(key, stranger);
    this.secure.emit('connection', raw);
  }

  private onSecure(socket: TLSSocket): void {
    const stranger = this.shaking.get(keyOf(socket));
    if (stranger === undefined) {
      socket.destroy();
      return;
    }
    stranger.forget();
    socket.on('error', () => socket.destroy());
    const tls = this.parts.tls!;
    const requiresCa = tls.isMutual && tls.identify === undefined;
    // Verify the certificate after the TLS handshake, so that a rejection can include the reason.
    if (requiresCa && !socket.authorized) this.refuse(socket, stranger, 'certificate', whyUntrusted(socket));
    else this.hear(socket, stranger, tls.isMutual ? shownOn(socket, tls) : null);
  }

  private onHandshakeFailed(error: Error & { code?: string }, socket: TLSSocket): void {
    const stranger = this.shaking.get(keyOf(socket));
    socket.destroy();
    if (stranger === undefined) return; // Already rejected for another reason.
    stranger.forget();
    if (error.code !== 'ECONNRESET') this.parts.onRejected(stranger.address, 'not-dsys', error.message);
  }

  private hear(socket: Socket, stranger: Stranger, shown: Shown | null): void {
    const { machine, handshakeTimeoutMs } = this.parts;
    const { address, admitted } = stranger;
    stranger.forget = awaitGreeting(socket, handshakeTimeoutMs, machine, (heard) => {
      if ('greeting' in heard && heard.greeting.kind === 'hello') {
        this.strangers.delete(stranger);
        const { hello } = heard.greeting;
        const letIn = (): void => this.admission.letIn(admitted);
        this.parts.onCaller({ socket, hello, rest: heard.rest, shown, address, letIn });
      } else if (!('fault' in heard))
        this.refuse(socket, stranger, 'malformed-hello', 'the first message is not a hello');
      // A client that disconnects is not a rejection: peers cancel dials that they no longer need.
      else if (heard.fault !== 'broken') this.refuse(socket, stranger, heard.fault, heard.detail);
    });
  }

  private refuse(socket: Socket, stranger: Stranger, reason: Reason, detail: string): void {
    this.strangers.delete(stranger);
    this.parts.onRejected(stranger.address, reason, detail);
    lingerThenDestroy(socket, encodeGreeting({ kind: 'refusal', reason, detail }), this.parts.machine);
  }
}

function whyUntrusted(socket: TLSSocket): string {
  return socket.getPeerX509Certificate() === undefined
    ? 'the client presented no certificate'
    : String(socket.authorizationError);
}

/**
 * The key includes both the local and the remote address, because one remote port may be connected to several addresses
 * of this node.
 */
export const keyOf = (socket: Socket): string => `${addressOf(socket)} ${socket.localAddress}`;

function addressOf({ remoteAddress, remotePort }: Socket): string {
  return remoteAddress === undefined ? '' : formatAddress({ host: remoteAddress, port: remotePort ?? 0 });
}
