/** Clients that each keep one request in flight and retry it across leader changes until it completes. */
import type { HistoryEvent } from '@dsys/check';
import { below, type Random, seededRandom, split } from '@dsys/core';
import type { Client } from '../../../examples/advanced/lin-kv/client.ts';
import { sleep, until } from '../src/index.ts';
import type { KvCluster } from './kv-cluster.ts';

export interface Load {
  readonly clients: number;
  readonly keys: number;
  readonly seed: number;
  /** Pause between a client's operations. Default 0. */
  readonly thinkMs?: number;
  /** Approximate value size. Default: a few bytes. */
  readonly valueBytes?: number;
}

export class Clients {
  readonly history: HistoryEvent[] = [];
  /** When changes were acknowledged, by `performance.now()`. */
  readonly acknowledged: number[] = [];
  private readonly load: Load;
  private readonly own: readonly Client[];
  private readonly running: Promise<void>[];
  private isStopped = false;
  private lastValue = 0;

  /** The clients start immediately. */
  constructor(kv: KvCluster, load: Load) {
    this.load = load;
    // Share each connection among eight clients, because too many handshakes can starve elections.
    this.own = Array.from({ length: Math.ceil(load.clients / 8) }, () => kv.newClient());
    this.running = Array.from({ length: load.clients }, (_, i) => this.run(this.own[i >> 3]!, `c${i + 1}`));
    for (const run of this.running) run.catch(() => undefined); // `stop` reports the error.
  }

  /** Returns the time in ms until the next write is acknowledged. */
  async back(): Promise<number> {
    const [from, seen] = [performance.now(), this.acknowledged.length];
    const next = until('a change that is acknowledged', () => this.acknowledged.length > seen);
    await Promise.race([next, Promise.all(this.running)]); // Fail immediately if a client fails.
    return this.acknowledged[seen]! - from;
  }

  /** Waits for in-flight requests, then reads every key to expose lost writes. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.running);
    for (let key = 0; key < this.load.keys; key++) await this.read(this.own[0]!, 'last', `k${key}`);
  }

  private async run(client: Client, name: string): Promise<void> {
    const random = split(seededRandom(this.load.seed), name);
    while (!this.isStopped) {
      const key = `k${below(random, this.load.keys)}`;
      if (below(random, 4) === 0) await this.read(client, name, key);
      else await this.change(client, name, key, random);
      if (this.load.thinkMs !== undefined) await sleep(this.load.thinkMs);
    }
  }

  /** Values are unique, so a read detects a duplicated or late write. */
  private async change(client: Client, process: string, key: string, random: Random): Promise<void> {
    const [from, to] = [this.lastValue, ++this.lastValue];
    const isWrite = below(random, 4) > 0;
    const call = isWrite ? { process, f: 'write', key, value: to } : { process, f: 'cas', key, value: [from, to] };
    this.history.push({ ...call, type: 'invoke' });
    const answer = await (isWrite
      ? client.put(key, this.bytesOf(to))
      : client.cas(key, this.bytesOf(from), this.bytesOf(to)));
    if (answer === 'unknown' || answer === 'failed') throw new Error(`a ${call.f} by ${process}: ${answer}`);
    this.history.push({ ...call, type: 'ok', value: answer === 'done' ? call.value : false });
    this.acknowledged.push(performance.now());
  }

  private async read(client: Client, process: string, key: string): Promise<void> {
    this.history.push({ process, type: 'invoke', f: 'read', key });
    const found = await client.get(key);
    if (found.outcome === 'failed') throw new Error(`a read by ${process} failed`);
    const value = found.outcome === 'found' ? Number.parseInt(Buffer.from(found.value).toString(), 10) : null;
    this.history.push({ process, type: 'ok', f: 'read', key, value });
  }

  private bytesOf(value: number): Uint8Array {
    return Buffer.from(`${value}.`.padEnd(this.load.valueBytes ?? 0, '.'));
  }
}
