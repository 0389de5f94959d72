/**
 * Keeps a lock held across a fault. A server that forgets its locks is caught only if one client holds a lock from
 * before the fault until the others have tried to take it afterwards. Every wait here is bounded, and a longer hold
 * cannot make a correct lock look wrong.
 */
import type { RecordedEvent } from '../workloads/types.ts';
import type { Run } from './run.ts';
import { sleep } from './waiting.ts';

const HOLD_MS = 20;

export class Holds {
  /** Number of pending `progress` calls of the schedule. A holder that waited for the fault's end would block them. */
  progressWaits = 0;
  private readonly run: Run;
  private readonly history: readonly RecordedEvent[];
  private readonly clients: number;
  private holders = 0;
  private isUsed = false;

  constructor(run: Run, history: readonly RecordedEvent[], clients: number) {
    this.run = run;
    this.history = history;
    this.clients = clients;
  }

  /** Waits briefly. If a fault begins meanwhile, waits until the other clients have tried after it, or for `maxMs`. */
  async hold(maxMs: number): Promise<void> {
    const { cluster, signal, waitTimeoutMs } = this.run;
    const deadline = performance.now() + Math.min(maxMs, waitTimeoutMs / 2);
    const firstEvent = cluster.events.length;
    this.isUsed = true;
    this.holders++;
    await sleep(HOLD_MS, signal);

    if (cluster.events.slice(firstEvent).some(({ isFaulty }) => isFaulty)) {
      await this.poll(() => !this.isFaulty() || this.progressWaits > 0, deadline);
      // For a running node, `start` only waits until it is ready.
      if (!this.isFaulty()) {
        await Promise.allSettled(cluster.ids.filter((id) => cluster.isRunning(id)).map((id) => cluster.start(id)));
      }
      const from = this.history.length;
      await this.poll(() => this.contendersSince(from) >= this.clients - 1, deadline);
    }

    this.holders--;
  }

  /** Delays the schedule until a client holds the lock, because its next action may be a fault. */
  async waitForHolder(): Promise<void> {
    if (!this.isUsed || this.isFaulty()) return;
    await this.poll(() => this.holders > 0, performance.now() + this.run.timeoutMs);
  }

  /** Counts the clients that got an answer to a new call, or have tried for a whole timeout, as a blocking call does. */
  private contendersSince(from: number): number {
    const firstCalls = new Map<unknown, number>();
    const contenders = new Set<unknown>();
    for (const { process, type, time, error } of this.history.slice(from)) {
      const since = firstCalls.get(process);
      if (type === 'invoke') {
        firstCalls.set(process, since ?? time);
      } else if (since !== undefined && (error === undefined || time - since >= this.run.timeoutMs)) {
        contenders.add(process);
      }
    }
    return contenders.size;
  }

  private isFaulty(): boolean {
    return this.run.cluster.events.at(-1)?.isFaulty ?? false;
  }

  private async poll(isDone: () => boolean, deadline: number): Promise<void> {
    while (!isDone() && performance.now() < deadline) await sleep(HOLD_MS / 2, this.run.signal);
  }
}
