/** Processor time of processes, from Linux's `/proc/PID/stat`. See proc(5). */
import { readFileSync } from 'node:fs';

const US_PER_TICK = 10_000;

/**
 * Returns the processor time in µs of these processes and of their children that have exited. Returns null if there is
 * no `/proc`, or if one of the processes has exited.
 */
export function cpuUsOf(pids: readonly number[]): number | null {
  try {
    return pids.flatMap(ticksOf).reduce((sum, ticks) => sum + ticks * US_PER_TICK, 0);
  } catch {
    return null;
  }
}

/** Reads fields 14 to 17: utime, stime, cutime and cstime. Field 2 is the process name, which may contain spaces. */
function ticksOf(pid: number): number[] {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ');
  return fields.slice(11, 15).map(Number);
}
