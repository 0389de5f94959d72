/** Runs a transfer to its end at once, and records a frame for every step and every tick between the steps. */
import { startTransfer } from './cluster.ts';
import { type Frame, type Observation, STORIES, type Step, type Stop, TIMEOUT_MS } from './story.ts';

/** The steps that begin with a request from the caller. A stopped caller is one that never proceeds again. */
const REQUESTS: readonly Step[] = ['locked', 'committed', 'finished'];

function hasHappened(step: Step, { nowMs, ada, isLocked, decision, deadlineMs }: Observation): boolean {
  switch (step) {
    case 'ready':
    case 'stopped':
      return true;
    case 'locked':
      return isLocked;
    case 'committed':
      return decision === 'commit';
    case 'expired':
      return nowMs >= deadlineMs!;
    case 'finished':
    case 'recovered':
      return !isLocked && ada !== null;
  }
}

export async function recordTransfer(stop: Stop): Promise<Frame[]> {
  const transfer = await startTransfer();
  const frames: Frame[] = [];
  let steps: readonly Step[] = [];
  for (const step of STORIES[stop]) {
    if (REQUESTS.includes(step)) await transfer.proceed();
    let seen = await transfer.observe();
    while (!hasHappened(step, seen)) {
      if (seen.nowMs > 2 * TIMEOUT_MS) throw new Error(`The transfer was not ${step} after ${seen.nowMs} ms.`);
      frames.push({ ...seen, steps });
      await transfer.tick();
      seen = await transfer.observe();
    }
    steps = [...steps, step];
    frames.push({ ...seen, steps });
  }
  return frames;
}
