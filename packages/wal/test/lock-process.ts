/**
 * `lock-process FOLDER PLATFORM [released]` acquires a lock as it would on a platform without `/proc`. It prints
 * `locked` or the error, and exits without releasing the lock when its input ends.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { acquireLock } from '../src/file/lock.ts';
import { nodeFiles } from '../src/file/node-files.ts';
import { acquireLock as acquireReleased } from './released-lock.ts';

const [folder, platform, version] = process.argv.slice(2);
Object.defineProperty(process, 'platform', { value: platform });
for (const name of ['readFileSync', 'readlinkSync'] as const) {
  const real = fs[name];
  Reflect.set(fs, name, (path: unknown, ...rest: unknown[]) =>
    Reflect.apply(real, fs, [String(path).startsWith('/proc/') ? 'missing' : path, ...rest]),
  );
}
syncBuiltinESMExports();

const acquire = version === 'released' ? acquireReleased : acquireLock;
acquire(nodeFiles, folder!, { takeOver: false }).then(
  () => console.log('locked'),
  (error) => console.log(`${error.code}: ${error.message}`),
);
process.stdin.resume();
