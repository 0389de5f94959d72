/**
 * Mutation testing. A mutant is a known bug, injected into a package's sources at test time by replacing a piece of text.
 * The package's tests must detect it. A surviving mutant means that a test is missing.
 *
 *     mutationTests(import.meta.url, [{ id: 'R20', sentence, file: 'src/file/log.ts', find, replace, killedBy: ['test/a.test.ts'] }]);
 */
export { type Mutant, mutationTests } from './mutation-tests.ts';
export type { Row } from './rows.ts';
export { type Exhibited, type Verdict, visit } from './run-mutants.ts';
export { shareOf } from './share.ts';
