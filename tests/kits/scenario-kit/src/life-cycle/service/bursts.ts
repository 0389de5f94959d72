/** Starts more calls at once than a caller's window and queue can hold, and compares their outcomes with the state. */
import { chance } from '@dsys/core';
import { NotApplied } from '@dsys/core/service';
import { hasCode, type Process } from '../process.ts';
import type { Workload } from '../types.ts';
import type { Client, Db } from './definition.ts';

/** About 200 waiting calls. */
export const MAX_QUEUED_BYTES = 128 * 1_024;
const WINDOW_CALLS = 1_024;
const BURST_CALLS = 1_400;
const BURSTS_PER_RUN = 2;
const REFUSED = 'a call of a burst is refused for overload';
const QUEUED = 'a call of a burst waits for the window, and succeeds';

export const bursts: Workload<Db, Client> = {
  invariant: 'a call of a burst is applied once if it succeeds, and never if it is refused',
  cases: [REFUSED, QUEUED],
  share: 0.25,
  create({ violated, covered }, cluster) {
    /** By key, the least and the most times that each call of a finished burst may have been applied. */
    const bounds = new Map<string, (readonly [min: number, max: number])[]>();
    let started = 0;

    // One character per call keeps the snapshots small.
    const letterOf = (call: number): string => String.fromCharCode(0x100 + call);

    async function append(db: Db | Client, key: string, call: number): Promise<readonly [number, number]> {
      try {
        await db.call.append(key, letterOf(call));
        if (call >= WINDOW_CALLS) covered(QUEUED);
        return [cluster.mayLoseWrites ? 0 : 1, 1];
      } catch (error) {
        if (hasCode(error, 'overloaded')) covered(REFUSED);
        return [0, error instanceof NotApplied ? 0 : 1];
      }
    }

    async function verify(db: Db | Client, options = {}): Promise<void> {
      for (const [key, calls] of bounds) {
        const counts = new Map<string, number>();
        for (const letter of (await db.with(options).query.get(key)) ?? '') {
          counts.set(letter, (counts.get(letter) ?? 0) + 1);
        }
        for (const [call, [min, max]] of calls.entries()) {
          const count = counts.get(letterOf(call)) ?? 0;
          if (count < min || count > max) violated(`Call ${call} of ${key} ran ${count} times, not ${min} to ${max}.`);
        }
      }
    }

    const start = (db: Db | Client, process: Process): void =>
      process.repeat(async () => {
        if (started === BURSTS_PER_RUN || cluster.isProbing || !chance(process.env.random, 0.1)) return;
        const key = `burst ${++started}`;
        bounds.set(key, await Promise.all(Array.from({ length: BURST_CALLS }, (_, call) => append(db, key, call))));
        await verify(db);
      }, 4_000);

    return { onMember: start, onClient: start, probe: verify };
  },
};
