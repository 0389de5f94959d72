/**
 * Interleaves the contenders in many short turns in one process, and sums each one's CPU time. Garbage is collected
 * before each turn, because a collection takes as long as a turn and would be charged to an arbitrary contender. V8
 * then starts with a small young generation, so the first quarter of a turn is not counted.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Returns each contender's total CPU seconds, in order, excluding the warm-up turns. */
export async function takeTurns(
  contenders: readonly ((requests: number) => Promise<void>)[],
  { requests, turns, warmUp }: { readonly requests: number; readonly turns: number; readonly warmUp: number },
): Promise<number[]> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const seconds = contenders.map(() => 0);
  for (let turn = -warmUp; turn < turns; turn++)
    for (const [i, run] of contenders.entries()) {
      collect();
      await run(requests / 4);
      const since = process.cpuUsage();
      await run(requests);
      const { user, system } = process.cpuUsage(since);
      if (turn >= 0) seconds[i]! += (user + system) / 1_000_000;
    }
  return seconds;
}
