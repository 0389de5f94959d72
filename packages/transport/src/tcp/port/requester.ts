/** Sends requests to ports. It keeps one connection per address, and opens it on demand. */

import { connect, type Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { isUint8Array } from '@dsys/codec';
import { dnsDelayOf, sharedLookup } from '../../driver/system-dns.ts';
import type { NodeId } from '../../transport.ts';
import { parseAddress } from '../address.ts';
import { type Credentials, peerCertificateOf, type TlsPolicy } from '../tls.ts';
import {
  ACCEPTED,
  HANDSHAKE_TIMEOUT_MS,
  prefaceOf,
  readExactly,
  readFrames,
  SOCKET_OPTIONS,
  writeFrame,
} from './framing.ts';
import { policyOf, type Security } from './security.ts';

/** The rejection of a request. `unreachable` and `unauthorized` mean that it was not sent. */
export interface PortError extends Error {
  readonly code: 'unreachable' | 'unauthorized' | 'lost';
}

const failure = (code: PortError['code'], message: string): PortError => Object.assign(new Error(message), { code });

/** A secret needs TLS with pre-shared keys. Where a runtime lacks them, equal secrets fail like different ones. */
function runtimeHintFor(tls: TlsPolicy | null): string {
  const runtime = ['Bun', 'Deno'].find((name) => name.toLowerCase() in process.versions);
  if (runtime === undefined || tls === null || tls.usesCertificates) return '';
  return `, probably because ${runtime} lacks the TLS pre-shared keys that the secret option needs: run on Node.js`;
}

/**
 * Abandoning a request closes the connection if nothing has arrived for this long since it, or an earlier abandoned
 * request, was sent. The silence adds up over requests, because each may have a shorter timeout.
 */
const SILENCE_MS = 1_500;
/** The silence does not count while earlier requests of this size are pending, because they may still be on their way. */
const UPLOAD_BYTES = 16 * 1_024;

export class PortRequester {
  private readonly tls: TlsPolicy | null;
  private readonly connections = new Map<string, Connection>();
  private isClosed = false;

  /** @param self - This node's ID, or null for a client. */
  constructor(security: Security, self: NodeId | null) {
    this.tls = policyOf(security, self);
  }

  /** Resolves with the reply, or rejects with a {@link PortError}. `onProgress` reports the parts of a large reply. */
  async request(
    to: { readonly id: NodeId; readonly address: string },
    body: Uint8Array,
    signal: AbortSignal,
    onProgress?: () => void,
  ): Promise<Uint8Array> {
    if (this.isClosed || signal.aborted) throw failure('unreachable', 'the request was cancelled');
    const key = `${to.address} ${to.id}`;
    let connection = this.connections.get(key);
    if (connection === undefined) {
      connection = new Connection(to.id, to.address, this.tls, () => this.connections.delete(key));
      this.connections.set(key, connection);
    }
    return connection.request(body, signal, onProgress);
  }

  /** Returns a requester with its own connections. It shares this one's credentials, also after they are replaced. */
  fork(): PortRequester {
    return new PortRequester(this.tls && { policy: this.tls }, null);
  }

  /** Replaces the credentials, and closes the connections that they would refuse. */
  setCredentials(credentials: Credentials): void {
    this.tls?.replace(credentials);
  }

  close(): void {
    this.isClosed = true;
    for (const connection of this.connections.values()) connection.end('unreachable', 'the connection was closed');
  }
}

interface Pending {
  readonly body: Uint8Array;
  readonly sentAt: number;
  readonly onProgress: (() => void) | undefined;
  settle(outcome: Uint8Array | PortError): void;
}

class Connection {
  private readonly host: string;
  private readonly onEnd: () => void;
  private readonly pending = new Map<number, Pending>();
  private readonly timer: NodeJS.Timeout;
  private readonly runtimeHint: string;
  private socket: Socket;
  private state: 'connecting' | 'open' | 'ended' = 'connecting';
  private hasStartedHandshake = false;
  private lastNumber = 0;
  private receivedAt = 0;
  /** When the oldest abandoned request was sent, if nothing has arrived since. */
  private silentSince = Number.POSITIVE_INFINITY;

  constructor(id: NodeId, address: string, tls: TlsPolicy | null, onEnd: () => void) {
    const { host, port } = parseAddress('address', address, { lowestPort: 1 });
    const raw = connect({ host, port, lookup: sharedLookup, ...SOCKET_OPTIONS });
    this.host = host;
    this.onEnd = onEnd;
    this.runtimeHint = runtimeHintFor(tls);
    this.socket = this.watched(raw);
    this.timer = setTimeout(
      () => this.end('unreachable', dnsDelayOf(host) ?? `connecting to ${address} timed out`),
      HANDSHAKE_TIMEOUT_MS,
    );

    raw.write(prefaceOf(tls), (error) => {
      if (error || this.state === 'ended') return;

      this.hasStartedHandshake = true;
      if (tls !== null) {
        const secure = connectTls({ socket: raw, ...tls.clientOptions() });
        tls.connections?.addClient(secure);
        this.socket = this.watched(secure, true);
      }

      void readExactly(this.socket, 1).then(([reply]) => {
        if (reply !== ACCEPTED) {
          return this.end('unauthorized', `it rejected the credentials, or uses another kind${this.runtimeHint}`);
        }
        if (tls?.usesCertificates && !peerCertificateOf(this.socket as TLSSocket, tls).names.includes(id)) {
          return this.end('unreachable', `the certificate at ${address} does not name ${id}`);
        }
        this.open();
      });
    });
  }

  request(body: Uint8Array, signal: AbortSignal, onProgress?: () => void): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      this.lastNumber = (this.lastNumber + 1) >>> 0;
      const number = this.lastNumber;
      const sentAt = performance.now();

      const settle = (outcome: Uint8Array | PortError): void => {
        this.pending.delete(number);
        signal.removeEventListener('abort', abort);
        if (isUint8Array(outcome)) {
          resolve(outcome);
        } else {
          reject(outcome);
        }
      };

      const abort = (): void => {
        const isOpen = this.state === 'open';
        // Without pre-shared keys, Deno 2.8 fails the handshake, whereas Bun 1.3 never finishes it.
        if (!isOpen && this.hasStartedHandshake && this.runtimeHint !== '') {
          return this.end('unauthorized', `the TLS handshake did not finish${this.runtimeHint}`);
        }
        settle(
          isOpen ? failure('lost', 'no response') : failure('unreachable', dnsDelayOf(this.host) ?? 'no response'),
        );
        if (!isOpen || this.receivedAt > sentAt || this.isBehindUpload(sentAt)) return;
        this.silentSince = Math.min(this.silentSince, sentAt);
        if (performance.now() - this.silentSince > SILENCE_MS) this.end('lost', 'no response');
      };

      signal.addEventListener('abort', abort);
      this.pending.set(number, { body, sentAt, onProgress, settle });
      if (this.state === 'open') writeFrame(this.socket, number, body);
    });
  }

  /** `code` applies if the connection never opened. Otherwise the requests were sent, and are lost. */
  end(code: PortError['code'], message: string): void {
    if (this.state === 'ended') return;
    const error = failure(this.state === 'open' ? 'lost' : code, message);
    this.state = 'ended';
    clearTimeout(this.timer);
    this.socket.destroy();
    this.onEnd();
    for (const { settle } of this.pending.values()) settle(error);
  }

  private open(): void {
    if (this.state === 'ended') return;
    this.state = 'open';
    clearTimeout(this.timer);
    const onReply = (number: number, body: Uint8Array): void => {
      this.endSilence();
      this.pending.get(number)?.settle(body);
    };
    readFrames(this.socket, onReply, (number) => this.onPart(number));
    this.socket.resume();
    for (const [number, { body }] of this.pending) writeFrame(this.socket, number, body);
  }

  /** A large reply that was abandoned would delay all later ones. Only closing the connection stops it. */
  private onPart(number: number): void {
    const pending = this.pending.get(number);
    if (pending !== undefined) {
      this.endSilence();
      pending.onProgress?.();
    } else if (this.pending.size === 0) {
      this.end('lost', 'no response');
    }
  }

  private endSilence(): void {
    this.receivedAt = performance.now();
    this.silentSince = Number.POSITIVE_INFINITY;
  }

  private isBehindUpload(sentAt: number): boolean {
    let bytes = 0;
    for (const earlier of this.pending.values()) {
      if (earlier.sentAt > sentAt) return false;
      bytes += earlier.body.length;
      if (bytes >= UPLOAD_BYTES) return true;
    }
    return false;
  }

  private watched(socket: Socket, isTls = false): Socket {
    socket.on('error', ({ code = '', message }: NodeJS.ErrnoException) => {
      // System errors are named like ECONNRESET. OpenSSL and certificate errors have underscores, or no code.
      if (isTls && !/^E[A-Z]+$/.test(code)) {
        this.end('unauthorized', `the TLS handshake failed (${code || message})${this.runtimeHint}`);
      } else {
        this.end('unreachable', message || code);
      }
    });

    // Deferred, so that a rejection that was received just before is read first.
    socket.on('close', () => setImmediate(() => this.end('unreachable', 'the connection was closed')));
    return socket;
  }
}
