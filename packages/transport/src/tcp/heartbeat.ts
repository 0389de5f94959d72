import type { Machine } from '../piped/machine.ts';

export interface HeartbeatTimerParts {
  readonly idleTimeoutMs: number;
  /** The shortest heartbeat interval of any open connection. */
  minHeartbeatMs(): number;
  /** Returns the earliest time at which a connection can time out. The next tick follows within `periodMs` anyway. */
  onTick(now: number, periodMs: number): number;
}

/**
 * Timer for heartbeats and timeouts. It fires once per heartbeat interval, and up to four times if a timeout is near.
 * After a process pause it skips one tick, so that buffered messages are read before any peer is declared down.
 */
export class HeartbeatTimer {
  private readonly machine: Machine;
  private readonly parts: HeartbeatTimerParts;
  private heartbeatMs = Infinity;
  private cancel: (() => void) | null = null;

  constructor(machine: Machine, parts: HeartbeatTimerParts) {
    this.machine = machine;
    this.parts = parts;
  }

  /** @param dueInMs - The time until a connection can time out. */
  start(dueInMs: number = Infinity): void {
    const { machine } = this;
    const { idleTimeoutMs, minHeartbeatMs, onTick } = this.parts;
    this.heartbeatMs = minHeartbeatMs();

    const before = machine.now();
    const quarterMs = Math.max(1, this.heartbeatMs >> 2);
    // A pause within the period goes unnoticed, so the period must stay well below the timeout.
    const periodMs = Math.max(quarterMs, Math.min(this.heartbeatMs, idleTimeoutMs >> 2));
    const delayMs = Math.max(quarterMs, Math.min(periodMs, Math.ceil(dueInMs)));

    this.stop();
    this.cancel = machine.after(delayMs, () => {
      const now = machine.now();
      const wasPaused = now - before - delayMs >= 3 * quarterMs + idleTimeoutMs / 4;
      const dueAt = wasPaused ? now : onTick(now, periodMs);
      if (this.cancel !== null) this.start(dueAt - now);
    });
  }

  /** Restarts the timer if a new connection needs a shorter heartbeat interval. */
  shortenInterval(heartbeatMs: number): void {
    if (heartbeatMs < this.heartbeatMs && this.cancel !== null) this.start(0);
  }

  stop(): void {
    this.cancel?.();
    this.cancel = null;
  }
}
