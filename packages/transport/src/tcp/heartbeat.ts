import type { Machine } from '../piped/machine.js';

export interface PulseParts {
  readonly idleTimeoutMs: number;
  /** The shortest time between beats that any open connection needs. */
  minHeartbeatMs(): number;
  onPulse(now: number): void;
}

/**
 * Calls back a few times within each beat, often enough for the peer with the shortest `idleTimeoutMs`. After a stall of
 * this process it skips a turn, so that the peers' unread messages are read before a peer is given up.
 */
export class Pulse {
  private readonly machine: Machine;
  private readonly parts: PulseParts;
  private heartbeatMs = Infinity;
  private cancel: (() => void) | null = null;

  constructor(machine: Machine, parts: PulseParts) {
    this.machine = machine;
    this.parts = parts;
  }

  start(): void {
    const { machine } = this;
    const { idleTimeoutMs, minHeartbeatMs, onPulse } = this.parts;
    this.heartbeatMs = minHeartbeatMs();
    const before = machine.now();
    const everyMs = Math.max(1, this.heartbeatMs >> 2);
    this.stop();
    this.cancel = machine.after(everyMs, () => {
      const now = machine.now();
      if (now - before < 4 * everyMs + idleTimeoutMs / 4) onPulse(now);
      if (this.cancel !== null) this.start();
    });
  }

  /** A connection has come up that needs beats this often. */
  quicken(heartbeatMs: number): void {
    if (heartbeatMs < this.heartbeatMs && this.cancel !== null) this.start();
  }

  stop(): void {
    this.cancel?.();
    this.cancel = null;
  }
}
