/**
 * The results that a member has computed itself, but that the signed reply cache does not hold: the text of a failure,
 * and results that larger ones have evicted while their client may still wait for them.
 *
 * They are never part of a snapshot. If a member took them from a peer, one faulty member and one honest copy of its
 * lie would give a client f + 1 equal replies.
 */
import type { Executed } from './encoding-cache.ts';

/** Maximum size for all clients. A client has at most 64 calls in flight, with results of at most 1 MiB. */
export const MAX_LOCAL_BYTES: number = 128 << 20;

export class LocalResults {
  /** Oldest first. */
  private readonly results = new Map<Executed, Uint8Array>();
  private bytes = 0;

  get(request: Executed): Uint8Array | undefined {
    return this.results.get(request);
  }

  /** Keeps a result, unless the request has one already. It evicts the oldest results that no longer fit. */
  add(request: Executed, result: Uint8Array): void {
    if (this.results.has(request)) return;
    this.results.set(request, result);
    this.bytes += result.length;
    for (const oldest of this.results.keys()) {
      if (this.bytes <= MAX_LOCAL_BYTES) return;
      this.delete(oldest);
    }
  }

  delete(request: Executed): void {
    this.bytes -= this.results.get(request)?.length ?? 0;
    this.results.delete(request);
  }
}
