/**
 * One listening port for three kinds of connection, which differ in their first byte:
 *
 *     0            requests from clients and from nodes that are not members yet; see `framing.ts`
 *     G or H       the HTTP probes /live and /ready, which need no credentials and reveal only a status code
 *     any other    the TCP transport
 *
 * Each kind has its own limit, so that clients cannot lock out peers and probes. The transport limits its connections,
 * and a probe counts as a pending handshake until it closes.
 */
import { createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type TLSSocket, type Server as TlsServer } from 'node:tls';
import { thisMachine } from '../../driver/this-machine.ts';
import type { NodeId } from '../../transport.ts';
import { parseAddress } from '../address.ts';
import { AdmissionControl } from '../admission.ts';
import { TcpTransportImpl } from '../context.ts';
import { keyOf } from '../listener.ts';
import { SecretTls } from '../secret-tls.ts';
import { settingsOf, type TcpOptions } from '../settings.ts';
import type { TcpTransport } from '../tcp-transport.ts';
import { type Credentials, type PeerCertificate, peerCertificateOf, type TlsPolicy } from '../tls.ts';
import {
  ACCEPTED,
  HANDSHAKE_TIMEOUT_MS,
  PREFACE_BYTES,
  prefaceOf,
  REJECTED,
  readExactly,
  readFrames,
  SOCKET_OPTIONS,
  writeFrame,
} from './framing.ts';
import { type Probe, probeServer } from './probes.ts';
import { policyOf, requestPolicyOf, type Security } from './security.ts';

/** The identity that the sender of a request has proved. */
export interface Credential {
  /** Whether it has only a client secret. */
  readonly isClient: boolean;
  /** The names in its certificate, or null without certificates. */
  readonly names: readonly string[] | null;
}

export interface PortOptions {
  readonly self: NodeId;
  /** `host:port`. */
  readonly listen: string;
  readonly security: Security;
  /** Answers a request. It must not reject. */
  onRequest(body: Uint8Array, credential: Credential): Promise<Uint8Array>;
  /** Takes over a stream whose certificate is pinned to `name`. */
  onStream?(socket: Socket, name: string): void;
  /** While it returns false, the connections of peers are closed, as they are before the transport is open. */
  acceptsPeers?(): boolean;
  readonly probe: Probe;
  /** Logs a warning. The port reports refused clients at most once per 10 s. */
  warn?(message: string, fields: { readonly address: string; readonly suppressed: number }): void;
}

interface Accepted {
  readonly raw: Socket;
  admit(): void;
  isStream?: boolean;
  /** With pinned certificates, whether its key still has the name under which it was accepted. */
  isPinned?(): boolean;
}

const UNLIMITED = Number.POSITIVE_INFINITY;
/** A connection is pending until the transport takes it over, or until a client has proved its credentials. */
const HANDSHAKE_LIMITS = { maxConnections: UNLIMITED, maxConnectionsPerAddress: UNLIMITED, maxWaiting: 512 };
const CLIENT_LIMITS = { maxConnections: 8_192, maxConnectionsPerAddress: 2_048, maxWaiting: UNLIMITED };
const WARNING_INTERVAL_MS = 10_000;
/** A connection is not read while it has this many unanswered requests, or bytes in them. */
const MAX_PENDING_REQUESTS = 2_048;
const MAX_PENDING_BYTES = 32 * 2 ** 20;

export class Port {
  private readonly options: PortOptions;
  private readonly peerTls: TlsPolicy | null;
  private readonly requestTls: TlsPolicy | null;
  private readonly server: Server;
  private readonly secure: TlsServer | null;
  private readonly probes: ReturnType<typeof probeServer>;
  private readonly handshakes = new AdmissionControl(HANDSHAKE_LIMITS);
  private readonly clients = new AdmissionControl(CLIENT_LIMITS);
  private lastWarning = { atMs: Number.NEGATIVE_INFINITY, suppressed: 0 };
  /** The sockets that the transport does not own, by their addresses. Calling `admit` ends a handshake's timeout. */
  private readonly sockets = new Map<string, Accepted>();
  private transport: TcpTransportImpl | null = null;

  /** Rejects with the system's error, such as `EADDRINUSE`, if it cannot listen. */
  static async open(options: PortOptions): Promise<Port> {
    const address = parseAddress('listen', options.listen, { lowestPort: 1 });
    // Without a host, Node.js binds `::` if the machine has IPv6, and `0.0.0.0` otherwise. Without `exclusive`, the
    // workers of `node:cluster` could share the port, and run as the same member.
    const binding = { ...(address.host === '::' ? { port: address.port } : address), exclusive: true };
    const port = new Port(options);
    // The handler also keeps a failed accept, such as EMFILE, from stopping the process.
    await new Promise<void>((resolve, reject) => port.server.on('error', reject).listen(binding, resolve));
    return port;
  }

  private constructor(options: PortOptions) {
    const { self, security } = options;
    this.options = options;
    this.peerTls = policyOf(security, self);
    this.requestTls = requestPolicyOf(security) ?? this.peerTls;
    this.server = createServer({ ...SOCKET_OPTIONS }, (socket) => this.accept(socket));
    this.secure =
      this.requestTls && createTlsServer(this.requestTls.serverOptions(), (socket) => this.onSecure(socket));
    this.requestTls?.connections?.addServer(this.secure!);
    this.probes = probeServer(options.probe);
  }

  /** Opens the TCP transport, which accepts its connections through this port. */
  async openTransport(options: Omit<TcpOptions, 'self' | 'listen' | 'tls' | 'insecure'>): Promise<TcpTransport> {
    // The service has checked its addresses against its own `insecure` option.
    const settings = settingsOf({ ...options, self: this.options.self, listen: null, insecure: true });
    this.transport = new TcpTransportImpl(settings, thisMachine, { tls: this.peerTls, listens: true });
    await this.transport.begin(null, options.peers);
    return this.transport;
  }

  /**
   * Replaces the credentials, including the transport's, and closes the connections that they would refuse. If they are
   * invalid, nothing changes.
   */
  setCredentials(credentials: Credentials): void {
    if (!this.peerTls?.usesCertificates) {
      throw new TypeError('cannot set credentials: the member was opened without the tls option');
    }
    if (this.transport === null) {
      this.peerTls.replace(credentials);
    } else {
      this.transport.setCredentials(credentials);
    }
    this.secure!.setSecureContext(this.peerTls.serverOptions());
  }

  /** Closes the requests and streams whose key has lost its pin. Call it when the pins have changed. */
  closeUnpinned(): void {
    for (const { raw, isPinned } of this.sockets.values()) if (isPinned?.() === false) raw.destroy();
  }

  /** Closes the transport and all connections. */
  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.server.close(resolve));
    await this.transport?.close();
    for (const { raw } of this.sockets.values()) raw.destroy();
    await closed;
  }

  private accept(raw: Socket): void {
    raw.on('error', () => raw.destroy());
    const admitted = this.handshakes.enter(raw.remoteAddress ?? '', () => raw.destroy());
    if (typeof admitted === 'string') return void raw.destroy();

    const key = keyOf(raw);
    const timer = setTimeout(() => raw.destroy(), HANDSHAKE_TIMEOUT_MS);

    const admit = (): void => {
      clearTimeout(timer);
      this.handshakes.markEstablished(admitted);
    };

    const release = (): void => {
      clearTimeout(timer);
      this.sockets.delete(key);
      this.handshakes.leave(admitted);
    };

    this.sockets.set(key, { raw, admit });
    raw.once('close', release);
    void readExactly(raw, PREFACE_BYTES).then((start) => {
      if (raw.destroyed || start.length < PREFACE_BYTES) return void raw.destroy();
      if (start[0] === 0) return this.acceptRequests(raw, start);
      raw.unshift(start);
      if ('GH'.includes(String.fromCharCode(start[0]!))) return void this.probes.emit('connection', raw);
      if (this.transport === null || !this.server.listening) return void raw.destroy();
      if (this.options.acceptsPeers?.() === false) return void raw.destroy();
      raw.off('close', release);
      release();
      this.transport.accept(raw);
    });
  }

  private acceptRequests(raw: Socket, preface: Buffer): void {
    const admitted = this.clients.enter(raw.remoteAddress ?? '', () => raw.destroy());
    if (typeof admitted === 'string') return this.refuse(raw, admitted);
    raw.once('close', () => this.clients.leave(admitted));

    const isStream = this.options.onStream !== undefined && preface.equals(prefaceOf(this.requestTls, 'stream'));
    if (isStream) this.sockets.get(keyOf(raw))!.isStream = true;
    if (!isStream && !preface.equals(prefaceOf(this.requestTls))) {
      raw.resume().end(REJECTED);
    } else if (this.secure === null) {
      this.serve(raw, { isClient: false, names: null });
    } else {
      this.secure.emit('connection', raw);
    }
  }

  private refuse(raw: Socket, reason: 'too-many' | 'too-many-from-address'): void {
    const address = raw.remoteAddress ?? '';
    // A client would take an orderly close for a rejection of its credentials, and would not retry.
    raw.resetAndDestroy();

    const { atMs, suppressed } = this.lastWarning;
    if (performance.now() - atMs < WARNING_INTERVAL_MS) return void this.lastWarning.suppressed++;
    this.lastWarning = { atMs: performance.now(), suppressed: 0 };

    const { maxConnections, maxConnectionsPerAddress } = CLIENT_LIMITS;
    const limit =
      reason === 'too-many' ? `${maxConnections} clients` : `${maxConnectionsPerAddress} clients per address`;
    this.options.warn?.(
      `Refused a client from ${address}, because the limit of ${limit} is reached. Share one client per process, and close those that are no longer needed.`,
      { address, suppressed },
    );
  }

  private onSecure(socket: TLSSocket): void {
    const { requestTls } = this;
    const { security } = this.options;
    socket.on('error', () => socket.destroy());

    if (requestTls instanceof SecretTls && security !== null && 'secrets' in security) {
      const isNode = (requestTls.secretOf(socket) ?? Number.POSITIVE_INFINITY) < security.secrets.length;
      this.serve(socket, { isClient: !isNode, names: null });
    } else if (this.requestTls?.identify !== undefined) {
      this.servePinned(socket, peerCertificateOf(socket, this.requestTls));
    } else if (socket.authorized) {
      this.serve(socket, { isClient: false, names: peerCertificateOf(socket, requestTls!).names });
    } else {
      socket.resume().end(REJECTED);
    }
  }

  private servePinned(socket: Socket, certificate: PeerCertificate): void {
    const { names } = certificate;
    if (names.length === 0) return void socket.resume().end(REJECTED);
    const entry = this.sockets.get(keyOf(socket));
    if (entry !== undefined) entry.isPinned = () => certificate.names[0] === names[0];
    if (!entry?.isStream) return this.serve(socket, { isClient: true, names });
    entry.admit();
    socket.write(Uint8Array.of(ACCEPTED));
    this.options.onStream?.(socket, names[0]!);
  }

  private serve(socket: Socket, credential: Credential): void {
    this.sockets.get(keyOf(socket))?.admit();
    let requests = 0;
    let bytes = 0;

    const applyBackpressure = (): void => {
      if (requests >= MAX_PENDING_REQUESTS || bytes >= MAX_PENDING_BYTES || socket.writableNeedDrain) {
        socket.pause();
      } else {
        socket.resume();
      }
    };

    readFrames(socket, (number, body) => {
      requests++;
      bytes += body.length;
      void this.options.onRequest(body, credential).then((reply) => {
        requests--;
        bytes -= body.length;
        if (!socket.destroyed) writeFrame(socket, number, reply);
        applyBackpressure();
      });
      applyBackpressure();
    });
    socket.on('drain', applyBackpressure).resume().write(Uint8Array.of(ACCEPTED));
  }
}
