/** `npm run check`: see `command.ts`. */
import { check } from './command.ts';
import { ROOT } from './program.ts';

check(process.argv.slice(2), { root: ROOT, log: console.log, error: console.error }).then(
  (status) => {
    process.exitCode = status;
  },
  (error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 2;
  },
);
