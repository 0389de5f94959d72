/**
 * The command `npm run sim`. `systems.ts` finds the scenarios, `bundle.ts` makes it loadable, `engine.ts` runs it in
 * workers (`pool.ts`), `batch.ts` and `one-run.ts` report the results. The command `npm run mutants` is in `mutants-command.ts`.
 */
export type { Io } from './io.ts';
export { main } from './main.ts';
export { mutantsCommand } from './mutants-command.ts';
