import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Mutant } from './mutation-tests.js';

/** A mutant, and the regression test that must fail with it, among others or alone. */
export interface Row extends Mutant {
  /** The title of a test in one of the `killedBy` files. It contains the mutant's ID. */
  readonly regression: string;
  /** Why no schedule can show it, where that is so. */
  readonly unshowable?: string;
  /** The systems of `sim/` that can show it, the likeliest first. */
  readonly systems?: readonly string[];
}

/**
 * Checks that each mutant has a unique ID and a regression test in the short suite. Call it in the package's
 * `test/mutants.test.ts` with that file's `import.meta.url`.
 */
export function checkRows(testUrl: string, rows: readonly Row[]): void {
  const read = (file: string): string => readFileSync(new URL(`../${file}`, testUrl), 'utf8');

  test.each(rows.map((row) => [row.id, row.sentence, row] as const))('%s: %s', (id, _, { killedBy, regression }) => {
    expect(regression).toMatch(new RegExp(`\\b${id.replace(/[a-z]$/, '')}\\b`));
    expect(killedBy.map(read).join('\n')).toContain(regression);
  });

  test('each mutant has a unique ID', () => {
    const ids = rows.map(({ id }) => id);
    expect(ids.filter((id, i) => ids.indexOf(id) !== i)).toEqual([]);
  });
}
