/** Measures how long a node blocks the event loop. */
import { readFileSync } from 'node:fs';

/** The longest time between two turns of the event loop, ms. */
export interface Stall {
  /** Wall-clock time. On a busy machine, this is mostly time spent waiting for a CPU. */
  readonly wall: number;
  /** CPU time of this thread, or of the whole process if the system does not report it per thread. */
  readonly cpu: number;
}

/** Watches the event loop until the function that it returns is called. */
export function watchLoop(): () => Stall {
  const longest = { wall: 0, cpu: 0 };
  let turn = performance.now();
  let used = cpuMs();
  const look = (): void => {
    const [now, cpu] = [performance.now(), cpuMs()];
    longest.wall = Math.max(longest.wall, now - turn);
    longest.cpu = Math.max(longest.cpu, cpu - used);
    [turn, used] = [now, cpu];
  };
  const timer = setInterval(look, 1);
  return () => {
    clearInterval(timer);
    look();
    return longest;
  };
}

function cpuMs(): number {
  try {
    return Number(readFileSync('/proc/thread-self/schedstat', 'latin1').split(' ')[0]) / 1e6;
  } catch {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  }
}
