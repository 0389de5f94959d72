import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { backoffMs } from '../backoff.js';
import { thisMachine } from '../driver/this-machine.js';
import type { WatchedTransport } from '../events.js';
import { checkNodeId, checkPeers } from '../node-id.js';
import { readDuration } from '../options.js';
import { Hub, PIPED_OPTION_NAMES, type PipedOptions } from '../piped/hub.js';
import type { Link, Refusal } from '../piped/link.js';
import type { Machine } from '../piped/machine.js';
import { OverHub } from '../piped/over-hub.js';
import { Reach } from '../reach.js';
import type { NodeId } from '../transport.js';
import { BrokerWatch, leaveBroker } from './broker-watch.js';
import { Caller } from './caller.js';
import type { NatsConnectionLike, NatsSubscriptionLike } from './connection.js';
import { Exchange } from './exchange.js';
import { Subjects } from './subject.js';

/** A message is larger than its frame by at most this much. */
const ROOM_BYTES = 1024;
/** A batch has up to 64 KiB of frames, and their lengths. A server must accept that; by default it accepts 1 MiB. */
const LEAST_PAYLOAD_BYTES = 128 * 1024;
const LARGEST_DEFAULT_FRAME_BYTES = 8 << 20;
/** How long `close` waits until its goodbyes are sent. */
const LAST_WORDS_MS = 500;
/** Most messages that are kept until the program that opened the transport can have added its listeners. */
const MAX_EARLY = 1024;

/** Options of `openNats`. */
export interface NatsOptions extends PipedOptions {
  /**
   * A connection, or a function that makes one. A connection that you hand in stays yours to close. One that the
   * function made is closed by the transport, and replaced when it is closed for good. Let the connection reconnect for
   * ever: `maxReconnectAttempts: -1`.
   */
  readonly connection: NatsConnectionLike | (() => NatsConnectionLike | Promise<NatsConnectionLike>);
  /** The first part of all subjects: `<prefix>.<cluster>.<to>.<from>`. Default `dsys`. */
  readonly prefix?: string;
  /**
   * The peers, as for `setPeers`. Their addresses are ignored, since the broker finds a node by its id. Without this
   * option the node dials no peer, and each node that dials it is a peer while it is connected.
   */
  readonly peers?: ReadonlyMap<NodeId, string>;
  /**
   * Largest frame, in bytes. Default: the server's `max_payload` less 1 KiB, but at most 8 MiB. A larger value than
   * `max_payload` less 1 KiB is refused.
   */
  readonly maxFrameBytes?: number;
  /** How long a hello may take, in milliseconds, whichever side dialled. Default 2000. */
  readonly handshakeTimeoutMs?: number;
  /** @deprecated Use `handshakeTimeoutMs`. */
  readonly helloMs?: number;
  /**
   * A peer that was silent for this long counts as gone, in milliseconds. Both sides send a sign of life every third of
   * it. Default 5000.
   */
  readonly idleTimeoutMs?: number;
  /** @deprecated Use `idleTimeoutMs`. */
  readonly silentMs?: number;
}

const OPTION_NAMES: OptionNames<NatsOptions> = {
  ...PIPED_OPTION_NAMES,
  connection: true,
  prefix: true,
  peers: true,
  handshakeTimeoutMs: true,
  helloMs: 'handshakeTimeoutMs',
  idleTimeoutMs: true,
  silentMs: 'idleTimeoutMs',
};

const SUGGESTIONS = { id: 'self', nodeId: 'self', servers: 'connection', url: 'connection', subject: 'prefix' };

/** A transport over a NATS broker. `openNats` makes it. */
export interface NatsTransport extends WatchedTransport {
  /** Dials these peers and forgets the others. Throws for an invalid id, and then changes nothing. */
  setPeers(peers: ReadonlyMap<NodeId, string>): void;
  /** Says goodbye to all peers. A connection that was handed in stays open. */
  close(): Promise<void>;
}

/**
 * Opens a transport over a broker, and resolves once the broker has the node's subscription. Rejects with the
 * connection's error when the broker can't be reached, and with a `RangeError` for options that don't fit the broker.
 */
export function openNats(options: NatsOptions): Promise<NatsTransport> {
  return openNatsOn(thisMachine, options);
}

/**
 * The same with another clock and other randomness, for tests.
 *
 * @internal
 */
export async function openNatsOn(machine: Machine, options: NatsOptions): Promise<NatsTransport> {
  resolveOptions('openNats', options, OPTION_NAMES, { suggestions: SUGGESTIONS });
  const { self, clusterId = 'default', prefix = 'dsys', connection: given } = options;
  checkNodeId('self', self);
  checkNodeId('clusterId', clusterId);
  const subjects = new Subjects({ prefix, clusterId, self });
  const connection = typeof given === 'function' ? await given() : given;
  if (typeof connection?.subscribe !== 'function') throw wrongType('connection', 'a connection to NATS', connection);
  let transport: Nats | null = null;
  try {
    const maxFrameBytes = fittingFrameBytes(connection, options.maxFrameBytes);
    const opened = new Nats(machine, { ...options, maxFrameBytes }, subjects);
    transport = opened;
    await opened.attach(connection);
    machine.after(0, () => opened.begin(), true);
    return opened;
  } catch (error) {
    // An open transport would go on listening, and make a new connection when this one ends.
    await transport?.close();
    if (typeof given === 'function') await connection.close();
    throw error;
  }
}

/** The largest message that the server accepts. Throws when that is too small for a batch. */
function checkPayload({ info }: NatsConnectionLike): number {
  const payload = info?.max_payload ?? 1 << 20;
  if (payload >= LEAST_PAYLOAD_BYTES) return payload;
  throw outOfRange('max_payload of the server', `at least ${LEAST_PAYLOAD_BYTES}`, payload);
}

function fittingFrameBytes(connection: NatsConnectionLike, wanted?: number): number {
  const most = checkPayload(connection) - ROOM_BYTES;
  if (wanted !== undefined && wanted > most)
    throw outOfRange('maxFrameBytes', `at most ${most}: max_payload of the server, less ${ROOM_BYTES}`, wanted);
  return wanted ?? Math.min(most, LARGEST_DEFAULT_FRAME_BYTES);
}

class Nats extends OverHub implements NatsTransport {
  private readonly machine: Machine;
  protected readonly hub: Hub;
  private readonly exchange: Exchange;
  private readonly subjects: Subjects;
  private readonly handshakeTimeoutMs: number;
  private readonly callers = new Map<NodeId, Caller>();
  private readonly watchOfBroker: BrokerWatch;
  /** The largest frame that the latest server accepts. */
  private mostFrameBytes = Infinity;
  /** Makes the next connection; `null` when the connection was handed in. */
  private readonly connect: (() => NatsConnectionLike | Promise<NatsConnectionLike>) | null;
  private connection: NatsConnectionLike | null = null;
  private subscription: NatsSubscriptionLike | null = null;
  private isConnected = false;
  private failures = 0;
  /** Ends the wait for the next connection. */
  private cancelConnect: () => void = () => undefined;
  /** Messages that came before `begin`; `null` from then on. */
  private early: { readonly subject: string; readonly data: Uint8Array }[] | null = [];

  constructor(machine: Machine, options: NatsOptions, subjects: Subjects) {
    super();
    const { connection, peers } = options;
    this.machine = machine;
    this.subjects = subjects;
    this.connect = typeof connection === 'function' ? connection : null;
    this.handshakeTimeoutMs = readDuration(options, 'handshakeTimeoutMs', { defaultMs: 2000 });
    const idleTimeoutMs = readDuration(options, 'idleTimeoutMs', { defaultMs: 5000, min: 30 });
    this.watchOfBroker = new BrokerWatch({
      machine,
      idleTimeoutMs,
      onSilent: (connection) => this.onSilent(connection),
    });
    this.hub = new Hub({
      ...options,
      machine,
      idleTimeoutMs,
      mostFrameBytes: () => this.roomOfServer(),
      onUp: (link) => this.callers.get(link.peer!.from)?.onUp(),
      onEnded: (link, end) => this.onEnded(link, end),
    });
    this.exchange = new Exchange({
      hub: this.hub,
      subjects,
      handshakeTimeoutMs: this.handshakeTimeoutMs,
      random: () => machine.random(),
      publish: (subject, bytes) => {
        // Without a server, the client would keep the message and send it later, which is too late.
        if (this.isConnected) this.connection?.publish(subject, bytes);
      },
    });
    if (peers !== undefined) this.setPeers(peers);
  }

  /** Listens on a connection, and dials. Resolves when the server has the subscription. */
  async attach(connection: NatsConnectionLike): Promise<void> {
    this.connection = connection;
    this.isConnected = true;
    // The watch begins before anything that may throw, so that the end of the connection is always noticed.
    void this.watch(connection);
    this.subscription = connection.subscribe(this.subjects.own, {
      callback: (error, message) => {
        if (connection !== this.connection) return;
        this.watchOfBroker.heard();
        if (error !== null) this.refused(error);
        else if (this.early === null) this.exchange.onMessage(message.subject, message.data);
        else if (this.early.length < MAX_EARLY) this.early.push(message);
      },
    });
    // A connection that is closed for good may leave a flush without an answer.
    await Promise.race([connection.flush(), connection.closed()]);
    if (this.hub.isClosed) return;
    if (connection !== this.connection) throw new Error('the connection to the broker was closed');
    this.watchOfBroker.start(connection);
    if (this.isConnected) this.callAll();
  }

  /** Dials and answers from now on. */
  begin(): void {
    const early = this.early ?? [];
    this.early = null;
    for (const { subject, data } of early) this.exchange.onMessage(subject, data);
    if (this.isConnected) this.callAll();
  }

  setPeers(peers: ReadonlyMap<NodeId, string>): void {
    checkPeers(peers);
    this.hub.setNamed(peers.keys());
    if (this.hub.isClosed) return;
    for (const [id, caller] of [...this.callers]) {
      if (peers.has(id)) continue;
      caller.end();
      this.callers.delete(id);
    }
    for (const id of peers.keys()) {
      if (id === this.self || this.callers.has(id)) continue;
      const caller = new Caller({
        machine: this.machine,
        reach: new Reach({ machine: this.machine, stats: this.hub.stats, peer: id, graceMs: this.handshakeTimeoutMs }),
        isHigher: this.self > id,
        isIdle: () => !this.isConnected || this.hub.isUp(id),
        dial: () => this.exchange.dial(id),
      });
      this.callers.set(id, caller);
      if (this.isConnected && this.early === null) caller.begin();
    }
  }

  async close(): Promise<void> {
    if (this.hub.isClosed) return;
    for (const caller of this.callers.values()) caller.end();
    this.callers.clear();
    this.cancelConnect();
    this.watchOfBroker.stop();
    this.hub.close();
    const { connection, isConnected } = this;
    this.connection = null;
    this.isConnected = false;
    if (connection === null) return;
    const ignore = (): void => undefined;
    this.subscription?.unsubscribe();
    if (isConnected) {
      await new Promise<void>((resolve) => {
        const cancel = this.machine.after(LAST_WORDS_MS, resolve);
        void connection.flush().catch(ignore).then(cancel).then(resolve);
      });
    }
    if (this.connect !== null) await connection.close().catch(ignore);
  }

  private callAll(): void {
    if (this.early !== null) return;
    for (const caller of this.callers.values()) caller.begin();
  }

  private onEnded(link: Link, end: Refusal): void {
    // Without a broker no peer is dialled. `callAll` dials them all once there is one.
    if (this.isConnected) this.callers.get(link.peer?.from ?? link.options.expected)?.onDown(end);
  }

  private async watch(connection: NatsConnectionLike): Promise<void> {
    void connection.closed().then(
      () => this.onClosed(connection),
      () => this.onClosed(connection),
    );
    for await (const { type, error } of connection.status()) {
      if (connection !== this.connection) return;
      if (type === 'disconnect') this.onDisconnected();
      else if (type === 'reconnect') {
        this.onReconnected(connection);
      } else if (type === 'error') this.refused(error);
    }
  }

  /** The broker was silent and didn't answer the ping, so the node tries another broker. */
  private onSilent(connection: NatsConnectionLike): void {
    if (connection !== this.connection) return;
    this.refused(new Error('the broker does not answer: the node leaves it'));
    if (leaveBroker(connection) || this.connect === null) return;
    this.onClosed(connection);
    connection.close().catch(() => undefined);
  }

  /**
   * The largest frame that the server accepts. It is read each time, since another server may have another
   * `max_payload`, and a server that reloads its configuration sends a new INFO
   * (https://docs.nats.io/reference/protocols/client.md#info).
   */
  private roomOfServer(): number {
    // The client has no `info` while it looks for a server.
    const payload = this.connection?.info?.max_payload;
    if (payload !== undefined) this.mostFrameBytes = Math.max(1, payload - ROOM_BYTES);
    return this.mostFrameBytes;
  }

  private onReconnected(connection: NatsConnectionLike): void {
    this.watchOfBroker.start(connection);
    try {
      checkPayload(connection);
    } catch (error) {
      // No batch would fit, so the node stays without peers until the client finds another server.
      return this.refused(error);
    }
    this.isConnected = true;
    this.callAll();
  }

  private onDisconnected(): void {
    this.isConnected = false;
    this.watchOfBroker.stop();
    this.hub.renewSession();
    this.exchange.endAll('the connection to the broker broke');
    for (const caller of this.callers.values()) caller.onBrokerLost('there is no connection to the broker');
  }

  private onClosed(connection: NatsConnectionLike): void {
    if (connection !== this.connection) return;
    this.connection = null;
    this.onDisconnected();
    this.connectAgain();
  }

  private connectAgain(): void {
    const { connect, machine } = this;
    if (connect === null || this.hub.isClosed) return;
    const waitMs = backoffMs(this.failures++, machine.random());
    this.cancelConnect = machine.after(
      waitMs,
      async () => {
        let connection: NatsConnectionLike | null = null;
        try {
          connection = await connect();
          if (this.hub.isClosed) return void (await connection.close());
          await this.attach(connection);
          this.failures = 0;
        } catch (error) {
          this.refused(error);
          // If a connection was made, `watch` notices its end and connects again.
          if (connection === null) this.connectAgain();
        }
      },
      true,
    );
  }

  /** The broker forbids something, or can't be reached. */
  private refused(error: unknown): void {
    this.hub.stats.rejected({ peer: null, address: '', reason: 'broken', detail: String(error) });
  }
}
