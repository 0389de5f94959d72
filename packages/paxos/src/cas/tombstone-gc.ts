/**
 * Retries the collection of tombstones that remain because an acceptor was down or their proposer failed. See
 * `delete.ts`.
 */
import { collect } from './delete.ts';
import { begin } from './proposer.ts';
import { enqueue } from './requests.ts';
import { broadcast, type CasState, cellOf, type Turn } from './state.ts';

/** Per-sweep limits on this node's retried tombstones and on tombstones taken over from other proposers. */
const MAX_RETRIED_KEYS = 1_000;
const MAX_TAKEOVER_KEYS = 100;
/** Number of idle sweeps after which a tombstone's proposer is presumed to have failed. */
const SWEEPS_UNTIL_TAKEOVER = 4;

/** Resends tombstones that some acceptor has not accepted, takes over abandoned ones, and drops unused promises. */
export function sweep(s: CasState, t: Turn): void {
  let count = 0;
  for (const [key, { vote }] of s.pendingDeletes) {
    if (++count > MAX_RETRIED_KEYS) break;
    if (cellOf(s, key).vote?.ballot === vote.ballot) {
      broadcast(t, { type: 'accept', key, vote });
    } else {
      s.pendingDeletes.delete(key); // The key has changed since.
    }
  }

  const before = t.now - SWEEPS_UNTIL_TAKEOVER * s.settings.tombstoneGcIntervalMs;
  count = 0;
  for (const [key, lastActiveAt] of s.tombstones) {
    if (lastActiveAt > before || s.proposals.has(key) || s.pendingDeletes.has(key)) continue;
    const slot = s.slots.get(key)!;
    // A key with only a promise has no tombstone, so this acceptor can drop it without contacting its peers. During a
    // membership change, the promise is migrated instead (see `key-migration.ts`).
    if (slot.saved.vote === null && slot.saved === slot.durable && s.members.next === null) {
      collect(s, t, slot);
    } else if (++count <= MAX_TAKEOVER_KEYS) {
      begin(s, t, key, enqueue(s, t, { key, change: 'get', argument: NOTHING }, null));
    }
  }
}

const NOTHING = new Uint8Array(0);
