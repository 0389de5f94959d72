/**
 * A setup file that makes a test worker look like macOS to the file log: another platform, and no `/proc`. The kernel
 * stays the same, and child processes are not affected. `DSYS_IMITATE_MACOS=1` selects it, as `.ci/run` does.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

Object.defineProperty(process, 'platform', { value: 'darwin' });

for (const name of ['readFileSync', 'readlinkSync'] as const) {
  const real = fs[name];
  fs[name] = (path, ...rest) => real(String(path).startsWith('/proc/') ? `/missing${path}` : path, ...rest);
}
syncBuiltinESMExports();
