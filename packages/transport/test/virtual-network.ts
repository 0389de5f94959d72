/** WebSockets and NATS on virtual time, over links with a latency and a bandwidth. */
import type { NatsOptions, NatsTransport } from '../src/nats/index.ts';
import { openNatsOn } from '../src/nats/open.ts';
import type { Machine } from '../src/piped/machine.ts';
import type { WebSocketOptions, WebSocketTransport } from '../src/websocket/index.ts';
import { openWebSocketOn } from '../src/websocket/transport.ts';
import { MemoryBroker } from './nats/broker.ts';

const STEP_MS = 10;

export class VirtualNetwork implements Machine {
  latencyMs = 10;
  /** Bandwidth of each sender. */
  bytesPerMs: number = Infinity;
  readonly broker: MemoryBroker = new MemoryBroker();
  private time = 0;
  private seed = 1;
  private readonly due = new Map<number, Set<() => void>>();
  private readonly busyUntil = new Map<unknown, number>();

  constructor() {
    this.broker.delay = (deliver, subject, bytes) => this.carry(subject.split('.').at(-1), bytes, deliver);
  }

  now(): number {
    return this.time;
  }

  random(): number {
    this.seed = (this.seed * 48_271) % 2_147_483_647;
    return this.seed / 2_147_483_647;
  }

  after(ms: number, callback: () => void): () => void {
    const at = this.time + STEP_MS * Math.max(1, Math.ceil(ms / STEP_MS));
    const timers = this.due.get(at) ?? new Set();
    const timer = (): void => callback();
    this.due.set(at, timers.add(timer));
    return () => void timers.delete(timer);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  async pass(ms: number, isDone: () => boolean = () => false): Promise<void> {
    for (let passed = 0; passed < ms && !isDone(); passed += STEP_MS) {
      if (this.due.delete(this.time) || passed === 0) for (let i = 0; i < 20; i++) await null;
      this.time += STEP_MS;
      for (const timer of this.due.get(this.time) ?? []) timer();
    }
  }

  /** Delivers a message when its last byte has arrived. */
  carry(sender: unknown, bytes: number, deliver: () => void): void {
    const sentAt = Math.max(this.time, this.busyUntil.get(sender) ?? 0) + bytes / this.bytesPerMs;
    this.busyUntil.set(sender, sentAt);
    this.after(sentAt - this.time + this.latencyMs, deliver);
  }

  openServer(options: Partial<WebSocketOptions> = {}): WebSocketTransport {
    return openWebSocketOn(this, { self: 'hub', authorize: () => true, ...options });
  }

  openPage(self: string, server: WebSocketTransport): WebSocketTransport {
    const network = this;
    class WebSocket extends VirtualSocket {
      constructor() {
        super(network);
        network.after(network.latencyMs, () => server.accept(this.other));
        network.after(2 * network.latencyMs, () => this.emit('open'));
      }
    }
    return openWebSocketOn(this, { self, WebSocket, peers: new Map([['hub', 'ws://hub']]) });
  }

  openNats(self: string, peers: string[], options: Partial<NatsOptions> = {}): Promise<NatsTransport> {
    const connection = () => this.broker.connect(`client ${this.broker.clients.size}`);
    return openNatsOn(this, { self, connection, peers: new Map(peers.map((id) => [id, ''])), ...options });
  }
}

export class VirtualSocket {
  binaryType = '';
  readyState = 1;
  readonly other: VirtualSocket;
  private readonly network: VirtualNetwork;
  private readonly listeners: [string, (event: object) => void][] = [];

  constructor(network: VirtualNetwork, other?: VirtualSocket) {
    this.network = network;
    this.other = other ?? new VirtualSocket(network, this);
  }

  addEventListener(type: string, listener: (event: object) => void): void {
    this.listeners.push([type, listener]);
  }

  emit(type: string, event: object = {}): void {
    for (const [name, listener] of this.listeners) if (name === type && this.readyState === 1) listener(event);
  }

  send(data: Uint8Array): void {
    this.network.carry(this, data.length, () => this.other.emit('message', { data }));
  }

  close(): void {
    this.readyState = 3;
    this.network.carry(this, 0, () => this.other.emit('close'));
  }
}
