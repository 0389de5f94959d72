/**
 * A pool in front of servers with a finite capacity, in virtual time. Each server works off one queue, including the
 * calls that have timed out. Its health check bypasses the queue.
 */
import { openPool, type Pool } from '../../src/pool/index.ts';
import { errorWith, TICK_MS, TickClock } from './clock.ts';
import { randomOf } from './harness.ts';

const SERVICE_MS = 50;
const REFUSED = errorWith('ECONNREFUSED');

export interface FleetOptions {
  readonly nodes: number;
  /** The rate of calls, as a fraction of all servers' capacity. */
  readonly load: number;
  readonly hasProbe: boolean;
  readonly failover: boolean;
  readonly isBounded?: boolean;
  /** Number of calls that bypass the queue, such as cache hits, for each one that does not. They are not counted. */
  readonly fastCalls?: number;
  readonly seed: number;
}

export class Fleet {
  readonly pool: Pool<string, string>;
  readonly ids: string[];
  /** The servers that refuse connections. */
  stopped: string[] = [];
  /** The servers whose queues do not move. */
  stalled: string[] = [];
  isProbeBroken = false;
  load: number;
  readonly clock = new TickClock();
  private readonly queues: Map<string, (() => void)[]>;
  private readonly fastCalls: number;
  private readonly seed: number;

  constructor({ nodes, load, hasProbe, failover, isBounded, fastCalls = 0, seed }: FleetOptions) {
    this.ids = Array.from({ length: nodes }, (_, i) => `web-${i}`);
    this.queues = new Map(this.ids.map((id) => [id, []]));
    this.load = load;
    this.fastCalls = fastCalls;
    this.seed = seed;
    this.pool = openPool({
      nodes: this.ids,
      open: (id) => id,
      probe: hasProbe ? (id) => !this.isProbeBroken && !this.stopped.includes(id) : undefined,
      failover,
      bounded: isBounded && failover ? { epsilon: 0.25 } : undefined,
      clock: this.clock,
    });
  }

  /** Sends idempotent calls, and counts those that end meanwhile. `moved` calls were served, but not by their owner. */
  async run(seconds: number) {
    const { clock, pool } = this;
    const random = randomOf(this.seed * 7_919 + clock.nowMs);
    const counts = { served: 0, failed: 0, moved: 0 };
    let due = 0;
    for (const endMs = clock.nowMs + 1_000 * seconds; clock.nowMs < endMs; await clock.tick()) {
      if (clock.nowMs % SERVICE_MS === 0) {
        for (const [id, queue] of this.queues) if (!this.stalled.includes(id)) queue.shift()?.();
      }
      for (due += (this.load * this.ids.length * TICK_MS) / SERVICE_MS; due >= 1; due--) {
        for (let i = 0; i < this.fastCalls; i++)
          pool.run(`asset-${random(1e6)}`, (id) => this.connect(id), { idempotent: true }).catch(() => {});
        const key = `session-${random(1e6)}`;
        pool
          .run(key, (id) => this.serve(id), { idempotent: true })
          .then(
            (id) => {
              counts.served++;
              if (id !== pool.owner(key)) counts.moved++;
            },
            () => counts.failed++,
          );
      }
    }
    return { ...counts, share: counts.served / (counts.served + counts.failed) };
  }

  /** Runs with a fault, and then removes it. */
  async runWith(fault: Partial<Pick<Fleet, 'stopped' | 'stalled' | 'isProbeBroken' | 'load'>>, seconds: number) {
    const { stopped, stalled, isProbeBroken, load } = this;
    Object.assign(this, fault);
    const counts = await this.run(seconds);
    Object.assign(this, { stopped, stalled, isProbeBroken, load });
    return counts;
  }

  /** Returns the IDs of a fraction of the servers. */
  some(fraction: number): string[] {
    return this.ids.slice(0, Math.max(1, Math.floor(fraction * this.ids.length)));
  }

  private connect(id: string): void {
    if (this.stopped.includes(id)) throw REFUSED;
  }

  private serve(id: string): Promise<string> {
    this.connect(id);
    return new Promise((resolve) => this.queues.get(id)!.push(() => resolve(id)));
  }
}
