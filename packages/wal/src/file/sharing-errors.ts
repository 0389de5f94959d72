/**
 * Retries after Windows's sharing errors. There, a rename or deletion fails while another process has the file open, as
 * virus scanners and indexers do. graceful-fs 4.2 retries renames after the same three codes
 * (https://github.com/isaacs/node-graceful-fs/blob/main/polyfills.js). The failed call has changed nothing.
 */
import { errorCode, type FileSystem } from './filesystem.ts';

const SHARING_ERRORS: readonly unknown[] = ['EPERM', 'EACCES', 'EBUSY'];
const FIRST_PAUSE_MS = 5;
const MAX_PAUSE_MS = 100;
/** The sum of all pauses. A missing permission has the same codes, and is reported after this time. */
const MAX_WAIT_MS = 10_000;

/**
 * Repeats `attempt` after sharing errors, if the file system has them. Rejects with the last error when the time is up.
 * A condition of the rename or deletion must be checked inside `attempt`, because it can change during a pause.
 */
export async function retryWhileShared<T>(
  { hasSharingErrors }: Pick<FileSystem, 'hasSharingErrors'>,
  sleep: (ms: number) => Promise<void>,
  attempt: () => Promise<T>,
): Promise<T> {
  let waitedMs = 0;
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
    try {
      return await attempt();
    } catch (error) {
      if (!hasSharingErrors || !SHARING_ERRORS.includes(errorCode(error)) || waitedMs >= MAX_WAIT_MS) throw error;
    }
    await sleep(pauseMs);
    waitedMs += pauseMs;
  }
}
