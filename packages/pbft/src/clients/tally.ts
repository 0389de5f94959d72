/**
 * A client accepts a result once `f + 1` replicas agree on it, because at least one of them is honest (PBFT §4.1).
 * Unlike in the paper, replies are not signed, so the transport must authenticate each replica, as TLS does.
 */
import type { Reply } from './wire-format.ts';

/** Collects each replica's latest reply to one request. Replicas are identified by their public keys. */
export class Tally {
  private readonly needed: number;
  private readonly replies = new Map<string, Reply>();

  /** `needed` is f + 1. */
  constructor(needed: number) {
    this.needed = needed;
  }

  /** Number of replicas that have replied. */
  get count(): number {
    return this.replies.size;
  }

  /** The latest reply of each replica. */
  get all(): readonly Reply[] {
    return [...this.replies.values()];
  }

  /** Discards the replies of replicas that are no longer members. */
  retain(members: readonly string[]): void {
    for (const replica of this.replies.keys()) if (!members.includes(replica)) this.replies.delete(replica);
  }

  /** Records a reply. Returns it if enough replicas agree on it, and null otherwise. */
  add(replica: string, reply: Reply): Reply | null {
    this.replies.set(replica, reply);
    let matching = 0;
    for (const other of this.replies.values()) if (areEqual(other, reply)) matching++;
    return matching >= this.needed ? reply : null;
  }
}

function areEqual(a: Reply, b: Reply): boolean {
  if (a.type !== 'result' || b.type !== 'result') {
    return a.type === b.type && (a as { reason?: string }).reason === (b as { reason?: string }).reason;
  }
  return a.bytes.length === b.bytes.length && a.bytes.every((byte, i) => byte === b.bytes[i]);
}
