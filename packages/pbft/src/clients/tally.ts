/**
 * Up to `f` replicas may lie, so a client believes what `f + 1` say alike: one of them is honest (PBFT §4.1).
 */
import type { Reply } from './wire-format.js';

/** The answers to one request, each replica's last. */
export class Tally {
  private readonly needed: number;
  private readonly replies = new Map<string, Reply>();

  /** `needed` is f + 1. */
  constructor(needed: number) {
    this.needed = needed;
  }

  /** How many replicas have answered. */
  get count(): number {
    return this.replies.size;
  }

  /** The latest reply of each replica. */
  get all(): readonly Reply[] {
    return [...this.replies.values()];
  }

  /** Gives the reply that enough replicas agree on, or null. */
  add(replica: string, reply: Reply): Reply | null {
    this.replies.set(replica, reply);
    let alike = 0;
    for (const other of this.replies.values()) if (areAlike(other, reply)) alike++;
    return alike >= this.needed ? reply : null;
  }
}

function areAlike(a: Reply, b: Reply): boolean {
  if (a.type !== 'result' || b.type !== 'result')
    return a.type === b.type && (a as { reason?: string }).reason === (b as { reason?: string }).reason;
  return a.bytes.length === b.bytes.length && a.bytes.every((byte, i) => byte === b.bytes[i]);
}
