/**
 * `npm run sim`: seeded simulations of a protocol. `npm run mutants`: the same with injected bugs.
 * Both are implemented in `tests/kits/sim-kit`.
 *
 *     npm run sim -- --list
 *     npm run sim -- ping-counter --seeds 100
 *     npm run mutants -- raft --only R3
 *     npm run sim -- --help
 */
import { main, mutantsCommand } from '../tests/kits/sim-kit/src/index.ts';
import { ROOT } from './check/program.ts';

const interrupted = new AbortController();
process.once('SIGINT', () => interrupted.abort()); // A second SIGINT terminates the process as usual.
// A closed pipe is not an error.
process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => process.exit(code === 'EPIPE' ? 0 : 1));

const [command, ...argv] = process.argv.slice(2);
process.exitCode = await (command === 'mutants' ? mutantsCommand : main)(argv, {
  stdout: process.stdout,
  stderr: process.stderr,
  root: ROOT,
  cwd: process.cwd(),
  signal: interrupted.signal,
  now: () => performance.now(),
  worked: () => (process.cpuUsage().user + process.cpuUsage().system) / 1_000,
});
