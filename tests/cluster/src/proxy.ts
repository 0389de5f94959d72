/**
 * A transparent TCP proxy that injects faults. Each node has one proxy address for all peers, because members must
 * agree on addresses. The operating system identifies the connecting process.
 *
 *     n1 ──► n2's address here ──► weather from n1 to n2 ──► where n2 listens
 *        ◄──                   ◄── weather from n2 to n1 ◄──
 *
 * Link conditions (`Weather`) apply per direction, regardless of which side connected. TLS is not terminated.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { type Random, seededRandom, unit } from '@dsys/core';
import { portOf } from '@dsys/machine-kit/ports';
import { diallerOf } from './dialler.js';

/** Conditions of a link in one direction. */
export interface Weather {
  /**
   * `held`: bytes are buffered and delivered on healing, like TCP retransmission after a partition. `swallowed`: bytes
   * are silently dropped, and the connection is reset on healing.
   */
  readonly cut: 'held' | 'swallowed' | null;
  readonly delayMs: number;
  readonly bytesPerSecond: number;
  /** Probability per chunk of resetting the connection, which is how loss appears over TCP. */
  readonly resetRate: number;
}

export const FAIR: Weather = { cut: null, delayMs: 0, bytesPerSecond: Number.POSITIVE_INFINITY, resetRate: 0 };

export class TcpProxy {
  private readonly pids: () => ReadonlyMap<string, number>;
  private readonly random: Random;
  private readonly servers = new Map<string, Server>();
  private readonly connections = new Set<Connection>();
  private readonly weathers = new Map<string, Weather>();

  /** `pids` returns the running processes by node ID. */
  constructor(pids: () => ReadonlyMap<string, number>, seed = 0) {
    this.pids = pids;
    this.random = seededRandom(seed);
  }

  /** Returns the proxy address for a node that listens on this local port. */
  async listen(id: string, port: number): Promise<string> {
    const server = createServer({ noDelay: true }, (near) => this.join(near, id, port));
    this.servers.set(id, server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return `127.0.0.1:${portOf(server)}`;
  }

  /** Changes the link in this direction. Omitted fields keep their values. */
  change(from: string, to: string, change: Partial<Weather>): void {
    this.weathers.set(`${from} ${to}`, { ...this.between(from, to), ...change });
    for (const connection of this.connections) connection.pass();
  }

  /** Cuts the link in one direction. */
  cut(from: string, to: string, how: 'held' | 'swallowed' = 'held'): void {
    this.change(from, to, { cut: how });
  }

  /** Partitions these nodes from all others. */
  isolate(...ids: readonly string[]): void {
    for (const id of ids)
      for (const other of this.servers.keys())
        if (!ids.includes(other)) {
          this.cut(id, other);
          this.cut(other, id);
        }
  }

  /** Resets the connections between two nodes. They may reconnect. */
  reset(a: string, b: string): void {
    for (const connection of this.connections) if (connection.isBetween(a, b)) connection.reset();
  }

  /** Clears all faults. */
  heal(): void {
    this.weathers.clear();
    for (const connection of this.connections) connection.pass();
  }

  async close(): Promise<void> {
    for (const connection of this.connections) connection.reset();
    await Promise.all([...this.servers.values()].map((server) => new Promise((resolve) => server.close(resolve))));
  }

  private between(from: string, to: string): Weather {
    return this.weathers.get(`${from} ${to}`) ?? FAIR;
  }

  private join(near: Socket, to: string, port: number): void {
    near.on('error', () => undefined); // Handled by the `close` event that follows.
    const from = diallerOf(near, this.pids());
    if (from === null) {
      near.destroy();
      return;
    }
    const far = connect({ host: '127.0.0.1', port, noDelay: true });
    const connection = new Connection([from, near], [to, far], (source, target) => this.weatherOfChunk(source, target));
    this.connections.add(connection);
    far.on('error', () => connection.reset());
    for (const end of [near, far])
      end.on('close', () => {
        if (near.destroyed && far.destroyed) this.connections.delete(connection);
      });
  }

  private weatherOfChunk(from: string, to: string): Weather & { readonly isStruck: boolean } {
    const weather = this.between(from, to);
    return { ...weather, isStruck: weather.resetRate > 0 && unit(this.random) < weather.resetRate };
  }
}

type WeatherOf = (from: string, to: string) => Weather & { readonly isStruck: boolean };

/** Two sockets, and a flow of bytes each way. */
class Connection {
  private readonly ends: readonly [readonly [string, Socket], readonly [string, Socket]];
  private readonly flows: readonly Flow[];

  constructor(near: readonly [string, Socket], far: readonly [string, Socket], weather: WeatherOf) {
    this.ends = [near, far];
    const flow = ([from, source]: readonly [string, Socket], [to, target]: readonly [string, Socket]): Flow =>
      new Flow(source, target, { weather: () => weather(from, to), reset: () => this.reset() });
    this.flows = [flow(near, far), flow(far, near)];
  }

  isBetween(a: string, b: string): boolean {
    return this.ends.some(([id]) => id === a) && this.ends.some(([id]) => id === b);
  }

  pass(): void {
    for (const flow of this.flows) flow.pass();
  }

  reset(): void {
    for (const [, socket] of this.ends) socket.resetAndDestroy();
  }
}

/** Maximum buffered bytes before backpressure is applied to the sender. */
const MOST_WAITING = 1 << 20;

class Flow {
  private readonly source: Socket;
  private readonly target: Socket;
  private readonly weather: () => ReturnType<WeatherOf>;
  private readonly reset: () => void;
  /** Null marks the end of the stream. It is queued like data, so a cut also hides a peer's death. */
  private readonly waiting: { readonly at: number; readonly bytes: Buffer | null }[] = [];
  private waitingBytes = 0;
  private freeAt = 0;
  private hasLost = false;
  private timer: NodeJS.Timeout | null = null;

  constructor(
    source: Socket,
    target: Socket,
    { weather, reset }: { readonly weather: () => ReturnType<WeatherOf>; readonly reset: () => void },
  ) {
    this.source = source;
    this.target = target;
    this.weather = weather;
    this.reset = reset;
    source.on('data', (chunk: Buffer) => this.add(chunk));
    source.on('close', () => this.add(null));
    target.on('drain', () => this.pass());
  }

  private add(bytes: Buffer | null): void {
    const { delayMs, bytesPerSecond, isStruck } = this.weather();
    if (isStruck && bytes !== null) return this.reset();
    const length = bytes?.length ?? 0;
    this.freeAt = Math.max(this.freeAt, performance.now()) + (length * 1000) / bytesPerSecond;
    this.waiting.push({ at: this.freeAt + delayMs, bytes });
    this.waitingBytes += length;
    if (this.waitingBytes > MOST_WAITING) this.source.pause();
    this.pass();
  }

  /** Forwards the chunks that are due, in order. */
  pass(): void {
    const { cut } = this.weather();
    if (this.hasLost && cut !== 'swallowed') return this.reset();
    for (let next = this.waiting[0]; next !== undefined; next = this.waiting[0]) {
      if (cut === 'held' || this.target.writableNeedDrain) return;
      const inMs = next.at - performance.now();
      if (inMs > 0) return this.wake(inMs);
      this.waiting.shift();
      this.waitingBytes -= next.bytes?.length ?? 0;
      if (cut === 'swallowed') this.hasLost = true;
      else if (next.bytes === null) this.target.destroySoon();
      else if (this.target.writable) this.target.write(next.bytes);
    }
    if (this.source.isPaused()) this.source.resume();
  }

  private wake(inMs: number): void {
    this.timer ??= setTimeout(() => {
      this.timer = null;
      this.pass();
    }, Math.ceil(inMs));
  }
}
