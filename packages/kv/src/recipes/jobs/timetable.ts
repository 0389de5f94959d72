/** The times of a job's ticks, in milliseconds since the Unix epoch. */

export interface Timetable {
  /** It is stored, and compared to detect a changed schedule, so its form must stay the same. */
  readonly description: string;
  /** The unit of `Run.tick`. */
  readonly unitMs: number;
  /** Returns the first tick after a time, or infinity if there is none. */
  next(afterMs: number): number;
  /** Returns the last tick at or before a time. There must be one. */
  latest(atMs: number): number;
  /** Returns the time after which ticks are due, for a job that is first deployed at `nowMs`. */
  since(nowMs: number): number;
}

export function periodicTimetable(periodMs: number): Timetable {
  const latest = (atMs: number): number => Math.floor(atMs / periodMs) * periodMs;
  return {
    description: `every ${periodMs} ms`,
    unitMs: periodMs,
    next: (afterMs) => latest(afterMs) + periodMs,
    latest,
    since: (nowMs) => latest(nowMs) - 1,
  };
}

const REMEMBERED_TICKS = 8;

/** Returns a timetable that remembers its recent results. Its ticks must be multiples of its unit. */
export function memoized(timetable: Timetable): Timetable {
  /** By tick, the earliest time after which it is known to be the next one. The most recently used comes last. */
  const nextAfter = new Map<number, number>();
  let last = { unit: Number.NaN, latestMs: 0 };
  return {
    ...timetable,
    next(afterMs) {
      const known = [...nextAfter].find(([tickMs, fromMs]) => fromMs <= afterMs && afterMs < tickMs);
      const [tickMs, fromMs] = known ?? [timetable.next(afterMs), afterMs];
      nextAfter.delete(tickMs);
      nextAfter.set(tickMs, fromMs);
      if (nextAfter.size > REMEMBERED_TICKS) nextAfter.delete(nextAfter.keys().next().value!);
      return tickMs;
    },
    latest(atMs) {
      const unit = Math.floor(atMs / timetable.unitMs);
      if (unit !== last.unit) last = { unit, latestMs: timetable.latest(atMs) };
      return last.latestMs;
    },
  };
}
