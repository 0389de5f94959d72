// A member repairs itself once. After a second exclusion it serves nothing, and its log grows, until it restarts.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** Each repair keeps a copy of the replaced state, so endless restarts of wrong code would fill the disk. */
const MAX_REPLACED_STATES = 5;

/** Returns the function to call at each exclusion. `stop` must end the process, which its supervisor then restarts. */
export function restartAfterSecondExclusion({ dir, delayMs, stop, log }) {
  const snapshots = join(dir, 'snapshots');
  let exclusions = 0;

  function restart() {
    const copies = readdirSync(snapshots).filter((name) => name.startsWith('replaced-state-')).length;
    if (copies >= MAX_REPLACED_STATES) {
      const remedy = `Correct the code, move the replaced-state files out of ${snapshots}, and restart it.`;
      log('error', `This member has been repaired ${copies} times, and stays excluded. ${remedy}`);
      return;
    }
    log('warn', 'restarting after a second exclusion');
    stop();
  }

  return () => {
    exclusions++;
    if (exclusions === 2) setTimeout(restart, delayMs);
  };
}
