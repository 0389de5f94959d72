/** An in-memory NATS broker with the features that the transport uses. It can drop messages and disconnect clients. */

import { thisMachine } from '../../src/driver/this-machine.ts';
import type { NatsConnectionLike, NatsOptions, NatsSubscribeOptions, NatsTransport } from '../../src/nats/index.ts';
import { openNatsOn } from '../../src/nats/open.ts';

/** `openNats` without its wait for a transport with the same ID. */
export const openNats = (options: NatsOptions): Promise<NatsTransport> => openNatsOn(thisMachine, options);

type Status = { readonly type: string; readonly error?: unknown };

/** The broker operations that a harness needs, for this fake or a real server. */
export interface Broker {
  /** A client that connects again by itself, under the name of its node. */
  connect(name: string): Promise<NatsConnectionLike>;
  /** Makes a client read nothing, or read on. */
  stall(name: string, isStalled: boolean): void;
  /** Breaks a client's connection; it stays broken until `mend`. */
  cut(name: string): void;
  mend(name: string): void;
  close(): Promise<void>;
}

export class MemoryBroker implements Broker {
  readonly clients = new Map<string, MemoryClient>();
  /** Number of upcoming messages to drop, per client. */
  readonly lossesTo = new Map<string, number>();
  /** Subjects of all messages so far. */
  readonly subjects: string[] = [];
  /** The subject to which no client may subscribe. */
  denied: string | null = null;
  /** The subjects to which no client may publish. */
  readonly deniedPublishes = new Set<string>();
  maxPayload = 1 << 20;
  /** Schedules the delivery of a message. */
  delay: (deliver: () => void, subject: string, bytes: number) => void = (deliver) => queueMicrotask(deliver);

  async connect(name: string): Promise<MemoryClient> {
    const client = new MemoryClient(this);
    this.clients.set(name, client);
    return client;
  }

  stall(name: string, isStalled: boolean): void {
    this.clients.get(name)!.stall(isStalled);
  }

  cut(name: string): void {
    this.clients.get(name)!.cut();
  }

  mend(name: string): void {
    this.clients.get(name)!.mend();
  }

  async close(): Promise<void> {
    for (const client of this.clients.values()) await client.close();
  }

  /** Reloads the permissions. */
  deny(subject: string | null): void {
    this.denied = subject;
    for (const client of this.clients.values()) client.enforcePermissions();
  }

  pass(subject: string, data: Uint8Array): void {
    this.subjects.push(subject);
    for (const [name, client] of this.clients) {
      if (!client.listensTo(subject)) continue;
      const losses = this.lossesTo.get(name) ?? 0;
      if (losses > 0) this.lossesTo.set(name, losses - 1);
      else this.delay(() => client.deliver(subject, data), subject, data.length);
    }
  }
}

export class MemoryClient implements NatsConnectionLike {
  info: { readonly max_payload: number };
  isClosed = false;
  published = 0;
  private readonly broker: MemoryBroker;
  private readonly subscriptions = new Map<string, NatsSubscribeOptions>();
  private isCut = false;
  private isStalled = false;
  private isFrozen = false;
  /** Whether the socket has unsent data. The real client then cannot leave a frozen broker. */
  isSocketFull = false;
  reconnects = 0;
  private held: [string, Uint8Array][] = [];
  private told: Status[] = [];
  private wake: (() => void) | null = null;
  private onClosed: ((error?: Error) => void)[] = [];

  constructor(broker: MemoryBroker) {
    this.broker = broker;
    this.info = { max_payload: broker.maxPayload };
  }

  publish(subject: string, payload: Uint8Array): void {
    if (this.isClosed) throw new Error('the connection is closed');
    if (payload.length > this.info.max_payload) throw new Error('max_payload size exceeded');
    this.published++;
    if (this.isCut) return;
    if (this.broker.deniedPublishes.has(subject)) {
      const error = new Error(`Permissions Violation for Publish to "${subject}"`);
      this.tell({ type: 'error', error: Object.assign(error, { operation: 'publish', subject }) });
    } else {
      // A copy, as a socket makes one.
      this.broker.pass(subject, payload.slice());
    }
  }

  subscribe(subject: string, options: NatsSubscribeOptions): { unsubscribe(): void } {
    if (this.isClosed) throw new Error('the connection is closed');
    this.subscriptions.set(subject, options);
    void Promise.resolve().then(() => this.enforcePermissions());
    return { unsubscribe: () => this.subscriptions.delete(subject) };
  }

  /** Discards a denied subscription and reports it twice, as the real client does. */
  enforcePermissions(): void {
    for (const [subject, { callback }] of this.subscriptions) {
      if (this.isCut || subject !== this.broker.denied) continue;
      const error = new Error(`Permissions Violation for Subscription to "${subject}"`);
      callback(error, {} as never);
      this.subscriptions.delete(subject);
      this.tell({ type: 'error', error });
    }
  }

  async *status(): AsyncIterable<Status> {
    while (!this.isClosed) {
      const next = this.told.shift();
      if (next !== undefined) yield next;
      else
        await new Promise<void>((resolve) => {
          this.wake = resolve;
        });
    }
  }

  async flush(): Promise<void> {
    if (this.isCut) throw new Error('the connection was lost');
    if (this.isFrozen) await new Promise(() => undefined);
  }

  /** Stops responding to this client without closing the connection. */
  freeze(): void {
    this.isFrozen = true;
    this.stall(true);
  }

  /** Simulates a failover to another broker. */
  async reconnect(): Promise<void> {
    this.reconnects++;
    if (this.isSocketFull) return;
    this.isFrozen = false;
    this.cut();
    this.stall(false);
    this.mend();
  }

  /** Replaces the broker with one that has a different `max_payload`. */
  replaceBroker({ maxPayload }: { readonly maxPayload: number }): void {
    this.cut();
    this.info = { max_payload: maxPayload };
    this.mend();
  }

  closed(): Promise<unknown> {
    return this.isClosed ? Promise.resolve() : new Promise((resolve) => this.onClosed.push(resolve));
  }

  async close(error?: Error): Promise<void> {
    this.isClosed = true;
    this.subscriptions.clear();
    this.wake?.();
    for (const resolve of this.onClosed.splice(0)) resolve(error);
  }

  listensTo(subject: string): boolean {
    const parent = `${subject.slice(0, subject.lastIndexOf('.'))}.*`;
    return !this.isCut && this.subscriptions.has(parent);
  }

  deliver(subject: string, data: Uint8Array): void {
    if (this.isCut) return;
    if (this.isStalled) this.held.push([subject, data]);
    else for (const { callback } of this.subscriptions.values()) callback(null, { subject, data });
  }

  tell(status: Status): void {
    this.told.push(status);
    this.wake?.();
  }

  stall(isStalled: boolean): void {
    this.isStalled = isStalled;
    if (!isStalled) for (const [subject, data] of this.held.splice(0)) this.deliver(subject, data);
  }

  cut(): void {
    this.isCut = true;
    this.held = [];
    this.tell({ type: 'disconnect' });
  }

  mend(): void {
    this.isCut = false;
    this.tell({ type: 'reconnect' });
    this.enforcePermissions();
  }
}
