/** Looks after deleted keys that some acceptor still has: it was away, or their proposer is gone. See `delete.ts`. */
import { begin } from './proposer.js';
import { enqueue } from './requests.js';
import { type CasState, cellOf, type Turn, tellAll } from './state.js';

/** Most keys that one sweep asks about again, and most of other proposers that it takes over. */
const SWEPT_KEYS = 1_000;
const TAKEN_KEYS = 100;
/** A deleted key that nobody has seen to for so many sweeps was left behind by a proposer that is gone. */
const SWEEPS_UNTIL_TAKEN = 4;

/** Asks again about deleted keys that some acceptor has not voted on, and takes over those of proposers that are gone. */
export function sweep(s: CasState, t: Turn): void {
  let count = 0;
  for (const [key, { vote }] of s.clearing) {
    if (++count > SWEPT_KEYS) break;
    if (cellOf(s, key).vote?.ballot === vote.ballot) tellAll(t, { type: 'accept', key, vote });
    else s.clearing.delete(key); // somebody has changed it since
  }
  const before = t.now - SWEEPS_UNTIL_TAKEN * s.settings.tombstoneGcIntervalMs;
  count = 0;
  for (const [key, heardAt] of s.deleted) {
    if (heardAt > before || s.works.has(key) || s.clearing.has(key)) continue;
    if (++count > TAKEN_KEYS) break;
    begin(s, t, key, enqueue(s, t, { key, change: 'get', argument: NOTHING }, null));
  }
}

const NOTHING = new Uint8Array(0);
