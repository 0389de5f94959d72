/** `npm run mutants -- --generate PACKAGE`: runs generated mutants. It is implemented in `tests/kits/mutation-kit`. */
import { join } from 'node:path';
import { generateCommand } from '../tests/kits/mutation-kit/src/generated/command.ts';
import { ROOT } from './check/program.ts';

try {
  process.exitCode = await generateCommand(process.argv.slice(2), join(ROOT, 'packages'), console.log);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 2;
}
