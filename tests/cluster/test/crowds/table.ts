/** The table of crowds: each kind of waiter under each fault, in virtual time. `DSYS_SEED` changes the elections. */
import { describe, expect, test } from 'vitest';
import { type Crowd, OTHER_CHANGES } from './crowds.ts';
import { FAULTS, type Fault, OUTAGE_MS, Testbed } from './testbed.ts';

export const seed = Number(process.env['DSYS_SEED'] ?? 1);
export const replay = `DSYS_SEED=${seed} npx vitest run --project extended crowds/`;

const ROUND_TRIP_MS = 10;
/** A lease that is not renewed after the fault is lost within this time. */
export const SETTLE_MS = 7_000;
const MAX_FRAMES_BEFORE_WRITE = 1_000;
/** A search for one revision reads about 15 changes, and a run of a job needs several. */
const MAX_READS_PER_WAITER = 300;

/** Returns the result of some work, and the number of changes that it read from the holder's store, if there is one. */
async function countingReads<T>({ holder }: Testbed, work: () => Promise<T>): Promise<[T, number]> {
  let reads = 0;
  if ('backend' in holder) {
    const { history } = holder.backend.parts.local.store;
    const slot = history.slot.bind(history);
    history.slot = (position: number) => {
      reads++;
      return slot(position);
    };
  }
  return [await work(), reads];
}

export async function gather(crowd: Crowd, size: number, roundTripMs = ROUND_TRIP_MS) {
  const bed = new Testbed(crowd.open, roundTripMs, seed);
  const waiting = await bed.area.run(async () => {
    await bed.startCluster();
    const gathered = await crowd.gather(bed, size);
    await bed.area.sleep(1_000);
    return gathered;
  });
  return { bed, area: bed.area, waiting };
}

/** Returns the timers and frames in the seconds that follow a fault, or in the same seconds of an undisturbed twin. */
async function workOf(crowd: Crowd, size: number, fault?: Fault): Promise<number> {
  const { bed, area } = await gather(crowd, size);
  const before = bed.work;
  void fault?.(bed);
  await area.run(() => area.sleep(OUTAGE_MS));
  return bed.work - before;
}

async function disturb(crowd: Crowd, size: number, fault: Fault) {
  const { bed, area, waiting } = await gather(crowd, size);

  async function framesBeforeWrite() {
    await bed.nextLeader();
    const before = area.sentFrames;
    await waiting.write();
    return area.sentFrames - before;
  }

  return area.run(async () => {
    const before = bed.work;
    const during = area.sleep(OUTAGE_MS).then(() => bed.work - before);
    const [work, frames] = await Promise.all([during, framesBeforeWrite(), fault(bed)]);
    await area.sleep(SETTLE_MS);
    const [lost, historyReads] = await countingReads(bed, waiting.finish);
    return { work, frames, lost, historyReads };
  });
}

export function testCrowd(crowd: Crowd): void {
  const maxFrames = MAX_FRAMES_BEFORE_WRITE * (crowd.fillsWindow ? 3 : 1);

  // The work of the cluster itself does not count.
  const idle = new Map<Fault | undefined, number>();
  async function idleWork(fault?: Fault): Promise<number> {
    if (!idle.has(fault)) idle.set(fault, await workOf(crowd, 0, fault));
    return idle.get(fault)!;
  }

  describe.each([100, 1_000])('a crowd of %i', (size) => {
    let healthy: number | undefined;

    test.each(Object.entries(FAULTS))('waits cheaply, returns at a pace and loses nothing if %s', async (_, fault) => {
      healthy ??= (await workOf(crowd, size)) - (await idleWork());
      const { work, frames, lost, historyReads } = await disturb(crowd, size, fault);
      const outage = work - (await idleWork(fault));

      expect.soft(outage, `timers and frames; ${replay}`).toBeLessThan(2 * healthy + (2 * size * OUTAGE_MS) / 1_000);
      expect.soft(frames, `frames before the first write; ${replay}`).toBeLessThan(maxFrames);
      expect.soft(historyReads, `changes read; ${replay}`).toBeLessThan(MAX_READS_PER_WAITER * size + OTHER_CHANGES);
      expect.soft(lost, `failed waiters; ${replay}`).toBe(0);
    });
  });
}
