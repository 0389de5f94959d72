/**
 * The snapshot in `close()`, after which the next release of the application need not replay this one's commands.
 *
 * A large state can take any time, so the wait ends only if the snapshot stops making progress. The log has every call, so
 * a supervisor that kills the process meanwhile loses nothing.
 */
import { messageOf } from '../../../replicated/errors.ts';
import { closingStep } from '../../closing-step.ts';
import { type Deadline, onAbort, pause } from '../../deadline.ts';
import { durableSnapshot, type SnapshotContext } from '../../snapshots/snapshots.ts';
import type { Replica } from '../replica.ts';

type Context = SnapshotContext & Pick<Replica, 'node' | 'serializerSlices'>;

/** `close()` gives up after this time in which nothing was encoded or written. */
const MAX_IDLE_MS = 5_000;
/** Idle time is counted in ticks, so that a blocked event loop is not mistaken for a hung disk. */
const TICK_MS = 250;
const LOG_INTERVAL_MS = 2_000;

/**
 * Tries to take the snapshot, and logs a failure. It never rejects.
 *
 * @param prepare - Runs first, under the same limit, because it may have to wait for an earlier snapshot.
 */
export async function snapshotBeforeClose(
  context: Context,
  prepare?: (deadline: Deadline) => Promise<void>,
): Promise<void> {
  const { id, clock, node, settings } = context;
  const ended = new AbortController();

  async function takeSnapshot(deadline: Deadline): Promise<void> {
    await prepare?.(deadline);
    await durableSnapshot(context, deadline);
  }

  try {
    await closingStep(clock, Number.POSITIVE_INFINITY, ({ atMs, signal: frozenClock }) => {
      onAbort(frozenClock!, () => ended.abort());
      return Promise.race([takeSnapshot({ atMs, signal: ended.signal }), watchProgress(context, ended.signal)]);
    });
  } catch (error) {
    const message = 'closing without a snapshot; the next start will replay the log';
    if (node.health().live) settings.log('warn', message, { node: id, error: messageOf(error) });
  } finally {
    ended.abort();
  }
}

/** Logs the progress until the signal aborts, and rejects once there has been none for `MAX_IDLE_MS`. */
async function watchProgress(context: Context, signal: AbortSignal): Promise<void> {
  const { id, clock, node, serializerSlices, settings } = context;
  // The first pass over the state writes nothing, and a slow disk may be far behind the encoding.
  const measure = () => ({ slices: serializerSlices(), writtenBytes: node.status().snapshotWrittenBytes ?? 0 });
  const startMs = clock.now();
  let loggedAtMs = startMs;
  let previous = measure();

  for (let idleMs = 0; idleMs < MAX_IDLE_MS;) {
    await pause(clock, TICK_MS, signal);
    if (signal.aborted) return;

    const { slices, writtenBytes } = measure();
    idleMs = slices === previous.slices && writtenBytes === previous.writtenBytes ? idleMs + TICK_MS : 0;
    previous = { slices, writtenBytes };

    if (clock.now() - loggedAtMs < LOG_INTERVAL_MS) continue;
    loggedAtMs = clock.now();
    const elapsedMs = Math.round(loggedAtMs - startMs);
    // By default, only warnings are printed, and whoever has waited this long may be about to kill the process.
    const level = elapsedMs < MAX_IDLE_MS ? 'info' : 'warn';
    settings.log(level, 'close() is waiting for its snapshot', { node: id, elapsedMs, writtenBytes });
  }

  throw new Error(`Nothing was encoded or written for ${MAX_IDLE_MS / 1_000} s. Check that the disk responds.`);
}
