/**
 * One HTTP/2 connection to a member, with failure detection by pings.
 *
 * Streams are reset and the session is destroyed only in a turn of their own. Node.js runs event handlers and promise
 * continuations while nghttp2 is still parsing, and closing a stream there is a use after free that crashes the process
 * (seen with Node.js 20.20, and not known to be fixed in 26).
 */
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Clock } from '@dsys/core/driver';
import { sharedLookup } from '@dsys/transport';
import type { Endpoint } from './endpoints.ts';
import { Failure, failureOfConnect } from './failure.ts';
import type { ClientSettings } from './options.ts';

/** Silence is counted in ticks, so that a pause of this process is not mistaken for a failure of the server. */
const TICK_MS = 500;
const PING_AFTER_TICKS = 2;
/**
 * etcd drops a client that pings more often than every 5 s (--grpc-keepalive-min-time) or without an open call. The first
 * ping after a response does not count (https://github.com/grpc/proposal/blob/master/A8-client-side-keepalive.md).
 */
const PING_INTERVAL_TICKS = 12;
/** Calls that can be repeated move to another connection at this point. Writes wait longer, in case the server is only busy. */
const SUSPECT_AFTER_TICKS = 4;
const DEAD_AFTER_TICKS = 20;
/**
 * A connection is not pinged while it has no calls, or while this process is frozen, as a serverless function is between
 * invocations. After this long, a firewall may have dropped it, and a write on it would have an unknown outcome.
 */
const MAX_UNMONITORED_MS = 30_000;
/** nghttp2, and so Node.js, closes a connection after a burst of 1,000 stream resets, with all other calls on it. */
const MAX_RESETS = 500;
/**
 * Stream IDs have 31 bits and cannot be reused, so a busy client needs a new connection (RFC 9113, section 5.1.1). It
 * changes halfway, after about six days at 1,000 calls per second. Open watches stay on the old connection.
 */
const MAX_STREAM_ID = 2 ** 30;
/** Time for running calls to finish on a server that is no longer trusted, which is normal at the end of a CA rotation. */
const RETIRE_MS = 2_000;

/** A call, as its connection sees it. */
export interface OpenCall {
  readonly isRepeatable: boolean;
  fail(failure: Failure): void;
}

export class Connection {
  readonly endpoint: Endpoint;
  readonly maxResponseBytes: number;
  /** Resolves once the server has sent its HTTP/2 settings. No request is sent before. */
  readonly ready: Promise<void>;
  /** The server's version, or an empty string if it is unknown. */
  version = '';
  /** Why the connection ended, as far as it explains a failed handshake. */
  error: Error | null = null;
  private readonly clock: Clock;
  private readonly onSuspect: () => void;
  private readonly socket: Socket;
  private readonly session: ClientHttp2Session;
  private readonly calls = new Set<OpenCall>();
  private state: 'open' | 'draining' | 'closed' = 'open';
  private rejectReady: (failure: Failure) => void = () => undefined;
  private cancelTick: (() => void) | null = null;
  private cancelRetire: (() => void) | null = null;
  /** When the latest tick ran, or the first open call began. */
  private monitoredAtMs: number;
  private bytesRead = 0;
  private silentTicks = 0;
  private ticksUntilPing = 0;
  private isPinging = false;
  private resets = 0;

  constructor(endpoint: Endpoint, settings: ClientSettings, clock: Clock, onSuspect: () => void) {
    this.endpoint = endpoint;
    this.maxResponseBytes = settings.maxResponseBytes;
    this.clock = clock;
    this.onSuspect = onSuspect;
    this.monitoredAtMs = clock.now();
    this.socket = openSocket(endpoint, settings, () => this.retire());

    const onError = (error: Error): void => {
      this.error ??= error;
      this.destroy(`the connection failed: ${error.message}`);
    };

    this.socket.on('error', onError);
    this.session = connect(endpoint.url, {
      createConnection: () => this.socket,
      settings: { enablePush: false, initialWindowSize: 4 * 2 ** 20 },
      // In MB. It includes queued requests, and the default of 10 would reset streams during a burst of large writes.
      maxSessionMemory: 4_096,
    });

    this.session.on('error', onError);
    this.session.on('close', () => this.destroy('the server closed the connection'));
    this.session.on('goaway', () => this.drain());

    this.ready = new Promise((resolve, reject) => {
      this.rejectReady = reject;
      this.session.once('remoteSettings', () => {
        if (!this.session.destroyed) this.session.setLocalWindowSize(16 * 2 ** 20);
        resolve();
      });
    });
  }

  get isClosed(): boolean {
    return this.state === 'closed';
  }

  /** Returns whether a new call may use this connection. It drains a connection that was not monitored for too long. */
  isAvailable(): boolean {
    this.drainIfUnmonitored();
    return this.state === 'open' && this.calls.size < (this.session.remoteSettings?.maxConcurrentStreams ?? 1);
  }

  /** Opens a stream. The call must `release` itself when it ends. */
  request(call: OpenCall, headers: OutgoingHttpHeaders): ClientHttp2Stream {
    let stream: ClientHttp2Stream;
    try {
      stream = this.session.request(headers);
    } catch (error) {
      this.drain();
      throw new Failure('unavailable', `the connection is closing: ${(error as Error).message}`);
    }

    if (this.calls.size === 0) {
      this.silentTicks = 0;
      this.monitoredAtMs = this.clock.now();
    }

    this.calls.add(call);
    if ((stream.id ?? 0) > MAX_STREAM_ID) this.drain();
    this.cancelTick ??= this.clock.wakeAfter(TICK_MS, () => this.tick());
    return stream;
  }

  /** Cancels a stream. After too many, it leaves the stream to end with the connection. */
  reset(stream: ClientHttp2Stream): void {
    if (++this.resets <= MAX_RESETS) {
      this.clock.nextTurn(() => stream.closed || stream.destroyed || stream.close(constants.NGHTTP2_CANCEL));
    } else if (this.state === 'open') {
      this.drain();
    }
  }

  release(call: OpenCall): void {
    if (!this.calls.delete(call) || this.calls.size > 0) return;
    if (this.state === 'draining') this.drain();
  }

  /** Records that a call received headers or data, after which the server accepts a ping. */
  noteResponse(): void {
    this.ticksUntilPing = 0;
  }

  /** Accepts no more calls, and closes once the open ones have ended. */
  drain(): void {
    if (this.state === 'open') this.state = 'draining';
    if (this.calls.size === 0) this.destroy('the server closed the connection');
  }

  destroy(reason: string, beforeReady?: Failure): void {
    if (this.state === 'closed') return;

    this.state = 'closed';
    this.cancelTick?.();
    this.cancelRetire?.();
    this.rejectReady(beforeReady ?? failureOfConnect(this.error, this.endpoint.isTls));
    for (const call of this.calls) call.fail(new Failure('interrupted', reason));
    this.clock.nextTurn(() => {
      this.session.destroy();
      // The session only half-closes its socket, which a silent peer would keep open.
      this.socket.destroy();
    });
  }

  private retire(): void {
    this.drain();
    if (!this.isClosed) {
      this.cancelRetire = this.clock.wakeAfter(RETIRE_MS, () =>
        this.destroy("the server's certificate is no longer trusted"),
      );
    }
  }

  private drainIfUnmonitored(): void {
    if (this.clock.now() - this.monitoredAtMs > MAX_UNMONITORED_MS) this.drain();
  }

  private tick(): void {
    this.drainIfUnmonitored();
    this.monitoredAtMs = this.clock.now();

    this.cancelTick = this.calls.size === 0 ? null : this.clock.wakeAfter(TICK_MS, () => this.tick());
    if (this.cancelTick === null || this.session.destroyed) return;

    this.silentTicks = this.socket.bytesRead === this.bytesRead ? this.silentTicks + 1 : 0;
    this.bytesRead = this.socket.bytesRead;
    this.ticksUntilPing--;

    const reason = 'the server stopped responding to pings';
    if (!this.isPinging) {
      if (this.silentTicks >= PING_AFTER_TICKS && this.ticksUntilPing <= 0) this.ping();
    } else if (this.silentTicks >= DEAD_AFTER_TICKS) {
      this.destroy(reason);
    } else if (this.silentTicks === SUSPECT_AFTER_TICKS) {
      this.onSuspect();
      this.drain();
      for (const call of this.calls) if (call.isRepeatable) call.fail(new Failure('interrupted', reason));
    }
  }

  private ping(): void {
    this.isPinging = true;
    this.silentTicks = 0;
    this.session.ping((error) => {
      // Node.js cancels pings after a GOAWAY. Silence then ends the connection in the same way.
      if (error !== null) return;
      this.isPinging = false;
      this.ticksUntilPing = PING_INTERVAL_TICKS;
    });
  }
}

function openSocket({ host, port, isTls }: Endpoint, settings: ClientSettings, onUntrusted: () => void): Socket {
  const { secureContext, servername, connections } = settings;
  if (!isTls) return connectTcp({ host, port, lookup: sharedLookup });

  // Server Name Indication does not allow IP addresses (RFC 6066, section 3).
  const name = servername ?? (isIP(host) === 0 ? host : undefined);
  const socket = connectTls({
    host,
    port,
    lookup: sharedLookup,
    ALPNProtocols: ['h2'],
    ...(secureContext && { secureContext }),
    ...(name && { servername: name }),
  });

  connections.addClient(socket, onUntrusted);
  return socket;
}
