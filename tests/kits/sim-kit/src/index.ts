/**
 * The command `npm run sim`. `systems.ts` finds the scenarios, `bundle.ts` makes it loadable, `engine.ts` runs it in
 * workers (`pool.ts`), `batch.ts` and `one-run.ts` report the results. The command `npm run mutants` is in `mutants-command.ts`.
 */
export type { Io } from './io.js';
export { main } from './main.js';
export { mutantsCommand } from './mutants-command.js';
