/** Every instance schedules the same at-least-once job, whose runs take time and sometimes throw. */
import { chance } from '@dsys/core';
import type { Run } from '../../src/api/index.ts';
import { DRIFT_MARGIN } from '../drift.ts';
import type { Instance, RecipeWorkload } from './workload.ts';

const STARTED = 'an at-least-once job runs';
const INTERRUPTED = 'a tick is retried after a crash or an abort';
const OPTIONS = {
  ttlSeconds: 1,
  maxClockDrift: DRIFT_MARGIN,
  maxAttempts: 1_000,
  maxRetryDelayMs: 50,
  missedTicks: 'all',
  drainMs: 200,
  onError: () => undefined,
} as const;

interface Progress {
  readonly run: Run;
  state: 'started' | 'threw' | 'completed';
}

export const retriedJobs: RecipeWorkload = {
  invariant: 'every tick of an at-least-once job completes before the next one starts, and no attempt runs twice',
  cases: [STARTED, INTERRUPTED],
  share: 0.2,
  create({ violated, covered }, cluster) {
    /** A restore undoes the records of the runs since the backup. */
    const lastByRestore: Progress[] = [];

    function checkOrder({ run: last, state }: Progress, { tick, attempt, token }: Run): void {
      const isRetry = tick === last.tick && attempt > last.attempt;
      const isNext = tick === last.tick + 1 && state === 'completed';
      if (!isRetry && !isNext) violated(`Run ${tick}.${attempt} follows ${last.tick}.${last.attempt}, which ${state}.`);
      if (token <= last.token) violated(`Token ${token} follows ${last.token}.`);
      if (state === 'started') covered(INTERRUPTED);
    }

    async function job(run: Run, process: Instance): Promise<void> {
      covered(STARTED);
      const last = lastByRestore[cluster.restores];
      if (last !== undefined) checkOrder(last, run);
      const progress: Progress = { run, state: 'started' };
      lastByRestore[cluster.restores] = progress;
      await process.sleepUpTo(1_500);
      if (run.signal.aborted) return;
      progress.state = chance(process.env.random, 0.2) ? 'threw' : 'completed';
      if (progress.state === 'threw') throw new Error('The job failed.');
    }

    return { onMember: (kv, process) => kv.every('retried', 3_000, (run) => job(run, process), OPTIONS) };
  },
};
