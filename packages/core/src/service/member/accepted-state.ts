/** Records a state that `allowReplayMismatch` has accepted, so that the next start does not need that option again. */
import { pause } from '../deadline.ts';
import type { Replica } from './replica.ts';

type Context = Pick<Replica, 'clock' | 'id' | 'registry' | 'signal' | 'trySystem'>;

const POLL_MS = 20;

/** A start verifies only the latest check that has reports. So this runs a new one, and waits for this member's report. */
export async function checkAcceptedState(context: Context, timeoutMs: number): Promise<void> {
  const { clock, id, registry, signal, trySystem } = context;
  if (!(await trySystem({ type: 'check' }))) return;

  const endMs = clock.now() + timeoutMs;
  const hasReported = (): boolean => registry().checksums.some((report) => report.id === id);
  while (!hasReported() && clock.now() < endMs && !signal.aborted) await pause(clock, POLL_MS, signal);
}
