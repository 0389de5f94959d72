import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { type Verdict, visit } from './run-mutants.js';
import { shareOf } from './share.js';

/** A fault, and who notices it. */
export interface Mutant {
  /** The museum's number, such as `R20`, or one of the package's own. */
  readonly id: string;
  /** What the fault is, as a sentence. */
  readonly sentence: string;
  /** The source that it is in, from the package's folder. */
  readonly file: string;
  /** Text that is in that file exactly once, and what stands there in the mutant. */
  readonly find: string;
  readonly replace: string;
  /** Test files of the package, at least one test of which must fail: `test/scenarios.test.ts`. */
  readonly killedBy: readonly string[];
  /** Part of the name of the test that was written for the fault, and must be among those that fail. */
  readonly regression?: string;
  /** With the fault a test waits for what never comes, on a real socket or disk say: running out of time is how it fails. */
  readonly neverComes?: true;
}

/** Makes one test a mutant. Call it in `test/mutants.long.ts` of the package, with that file's `import.meta.url`. */
export function mutationTests(testUrl: string, all: readonly Mutant[]): void {
  const mutants = shareOf(all);
  const folder = dirname(dirname(fileURLToPath(testUrl)));
  describe('the bug museum', () => {
    let verdicts: ReadonlyMap<string, Verdict> = new Map();
    beforeAll(async () => {
      verdicts = await visit(folder, mutants);
    }, 0); // `visit` has a limit of its own.

    test.each(mutants.map(({ id, sentence, regression = '' }) => [id, sentence, regression]))(
      '%s: %s',
      (id, _, regression) => {
        const { fault, killedBy } = verdicts.get(id)!;
        expect(fault).toBeNull();
        const noticed = killedBy.filter((name) => name.includes(regression));
        expect(noticed, `a test is missing; failed instead: ${killedBy.join('; ') || 'none'}`).not.toEqual([]);
      },
    );
  });
}
