/**
 * Dials one lane of one peer repeatedly until it is connected.
 *
 *     idle ──start──► waiting ──jitter──► connecting ──TCP, TLS──► introducing ──welcome──► idle, with a connection
 *                        ▲                    │ failed                  │ failed
 *                        └────────────────────┴─────────────────────────┘
 *
 * Consecutive failures increase the backoff. Only a stable connection or `skipBackoff` resets it, because a reachable peer may still reject this node or disconnect it immediately.
 */
import { isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { Backoff } from '../backoff.ts';
import { dnsDelayOf } from '../driver/system-dns.ts';
import type { Machine } from '../piped/machine.ts';
import type { Address } from './address.ts';
import { type AttemptsParts, abandon, connectToAny } from './happy-eyeballs.ts';
import { encodeHandshake, type Hello } from './hello.ts';
import type { Reason } from './reason.ts';
import { awaitHandshake } from './socket.ts';
import { type PeerCertificate, peerCertificateOf, type TlsPolicy } from './tls.ts';

/** A connection on which the peer has replied with a welcome. The socket is paused, and the recipient owns it. */
export interface Welcome {
  readonly socket: Socket;
  readonly hello: Hello;
  readonly rest: Uint8Array | null;
  /** The other side's certificate; `null` without TLS. */
  readonly certificate: PeerCertificate | null;
}

/** Why a dial failed. */
export interface DialFailure {
  readonly reason: Reason;
  readonly detail: string;
  /** Whether the peer reported this reason. */
  readonly isByPeer: boolean;
}

export interface DiallerParts {
  readonly machine: Machine;
  readonly tls: TlsPolicy | null;
  readonly connectTimeoutMs: number;
  readonly handshakeTimeoutMs: number;
  address(): Address;
  /** Creates a new hello for each dial. */
  hello(): Hello;
  /** Validates the peer's welcome, and calls `connected` if it is accepted. */
  onWelcome(welcome: Welcome): void;
  onFailure(failure: DialFailure): void;
}

export class Dialler {
  private readonly parts: DiallerParts;
  private stage: 'idle' | 'waiting' | 'connecting' | 'introducing' = 'idle';
  private readonly backoff = new Backoff();
  /** Time at which this node sent its latest hello. */
  private helloSentAt = 0;
  /** Cancels the current backoff delay or dial. */
  private undo: (() => void) | null = null;

  constructor(parts: DiallerParts) {
    this.parts = parts;
  }

  /**
   * Whether this node's hello is awaiting a response. After a quarter of `handshakeTimeoutMs` it counts as lost, so
   * that it cannot block the peer's own dial.
   */
  get isAwaitingWelcome(): boolean {
    const { machine, handshakeTimeoutMs } = this.parts;
    return this.stage === 'introducing' && machine.now() - this.helloSentAt < handshakeTimeoutMs / 4;
  }

  /** Dials, either immediately or after the backoff delay. */
  start({ immediately }: { readonly immediately: boolean }): void {
    if (this.stage !== 'idle') return;
    if (immediately) return this.dial();
    this.stage = 'waiting';
    const { machine } = this.parts;
    // The timer keeps the process alive, since a node that only dials may have nothing else that does.
    this.undo = machine.after(this.backoff.next(machine.now(), machine.random()), () => this.dial(), true);
  }

  /** Resets the backoff, and dials now if a delay is running. */
  skipBackoff(): void {
    this.backoff.reset();
    if (this.stage !== 'waiting') return;
    this.stop();
    this.dial();
  }

  /** Cancels the current backoff delay or dial. */
  stop(): void {
    this.undo?.();
    this.undo = null;
    this.stage = 'idle';
  }

  /** Records that a connection was established, whichever side dialed. */
  connected(): void {
    this.backoff.connected(this.parts.machine.now());
  }

  private dial(): void {
    this.stage = 'connecting';
    const { machine, tls, connectTimeoutMs } = this.parts;
    const address = this.parts.address();

    const fail = (reason: Reason, detail: string): void => {
      this.undo?.();
      this.failed({ reason, detail, isByPeer: false });
    };

    const cancel = machine.after(connectTimeoutMs, () =>
      fail(
        'connect-timeout',
        dnsDelayOf(address.host) ?? `the connection attempt timed out after ${connectTimeoutMs} ms`,
      ),
    );

    const sendHello = (socket: Socket): void => {
      cancel();
      this.sendHello(socket);
    };

    const attempts: AttemptsParts = {
      machine,
      onConnected: (socket) => {
        if (tls === null) return sendHello(socket);
        const end = secure(socket, address, tls, sendHello, fail);
        this.undo = () => {
          cancel();
          end();
        };
      },
      onFailed: (detail) => fail('broken', detail),
    };

    const giveUp = connectToAny(address, attempts);
    this.undo = () => {
      cancel();
      giveUp();
    };
  }

  private sendHello(socket: Socket): void {
    this.stage = 'introducing';
    const { machine, tls, handshakeTimeoutMs } = this.parts;
    this.helloSentAt = machine.now();

    const cancel = awaitHandshake(socket, handshakeTimeoutMs, machine, (result) => {
      if ('message' in result && result.message.kind === 'welcome') {
        const certificate = tls?.usesCertificates
          ? peerCertificateOf(socket as Parameters<typeof peerCertificateOf>[0], tls)
          : null;
        this.stage = 'idle';
        this.undo = null;
        this.parts.onWelcome({ socket, hello: result.message.hello, rest: result.rest, certificate });
        return;
      }

      abandon(socket);
      this.failed(failureOf(result));
    });

    this.undo = () => {
      cancel();
      abandon(socket);
    };
    socket.write(encodeHandshake({ kind: 'hello', hello: this.parts.hello() }));
  }

  private failed(failure: DialFailure): void {
    this.stage = 'idle';
    this.undo = null;
    this.parts.onFailure(failure);
  }
}

/** Performs the TLS handshake on a connected socket. The returned function cancels it. */
function secure(
  raw: Socket,
  { host }: Address,
  tls: TlsPolicy,
  onSecure: (socket: Socket) => void,
  fail: (reason: Reason, detail: string) => void,
): () => void {
  // The TLS socket also reports errors of the underlying TCP socket.
  raw.on('error', () => undefined);

  // A proxy routes by the server name (SNI). It must be a host name, and not an IP address
  // (https://nodejs.org/api/tls.html#tlsconnectoptions-callback). It plays no part in authentication.
  const servername = isIP(host) === 0 ? host.replace(/\.$/, '') : '';
  const socket = connectTls({ socket: raw, ...tls.clientOptions(), servername });
  tls.connections?.addClient(socket, 'in-turn');

  const settle = (): void => {
    socket.off('secureConnect', onConnect).off('error', onError).off('close', onClose);
  };

  const onConnect = (): void => {
    settle();
    onSecure(socket);
  };

  const onError = (error: Error & { code?: string }): void =>
    fail(reasonOfTls(error.code), error.message || String(error.code));
  const onClose = (): void => fail('broken', 'the remote node closed the connection during the handshake');
  socket.on('secureConnect', onConnect).on('error', onError).on('close', onClose);
  return () => {
    settle();
    abandon(socket);
  };
}

function failureOf(result: Parameters<Parameters<typeof awaitHandshake>[3]>[0]): DialFailure {
  if ('fault' in result) return { reason: result.fault, detail: result.detail, isByPeer: false };
  const { message } = result;
  if (message.kind === 'refusal') return { reason: message.reason, detail: message.detail, isByPeer: true };
  return {
    reason: 'malformed-hello',
    detail: 'the remote node replied with a hello instead of a welcome',
    isByPeer: false,
  };
}

/**
 * Maps an OpenSSL error code to a reason: the peer does not use TLS, a certificate is invalid, or the connection
 * failed.
 */
function reasonOfTls(code = ''): Reason {
  if (/^EPROTO$|^ERR_SSL_/.test(code)) return 'not-dsys';
  return /CERT|SIGNATURE|CRL|ISSUER|PATH_LENGTH|INVALID_PURPOSE|INVALID_CA/.test(code) ? 'certificate' : 'broken';
}
