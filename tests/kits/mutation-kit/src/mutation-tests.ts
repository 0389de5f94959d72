import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { type Verdict, visit } from './run-mutants.ts';
import { shareOf } from './share.ts';

/** A fault, and who notices it. */
export interface Mutant {
  /** An ID that is unique within the package, such as `R20`. */
  readonly id: string;
  /** One sentence that describes the bug. */
  readonly sentence: string;
  /** The source that it is in, from the package's folder. */
  readonly file: string;
  /** Text that occurs exactly once in the file, and its replacement. */
  readonly find: string;
  readonly replace: string;
  /** Test files of the package, at least one test of which must fail: `test/scenarios.test.ts`. */
  readonly killedBy: readonly string[];
  /** Part of the title of the regression test, which must be among the failing tests. */
  readonly regression?: string;
  /** Whether a timeout counts as detection, because the mutant makes a test wait forever, such as on a socket. */
  readonly neverComes?: true;
}

/** Makes one test a mutant. Call it in `test/mutants.long.ts` of the package, with that file's `import.meta.url`. */
export function mutationTests(testUrl: string, all: readonly Mutant[]): void {
  const mutants = shareOf(all);
  const folder = dirname(dirname(fileURLToPath(testUrl)));
  describe('mutation tests', () => {
    let verdicts: ReadonlyMap<string, Verdict> = new Map();
    beforeAll(async () => {
      verdicts = await visit(folder, mutants);
    }, 0); // `visit` enforces the time limit.

    test.each(mutants.map(({ id, sentence, regression = '' }) => [id, sentence, regression]))(
      '%s: %s',
      (id, _, regression) => {
        const { fault, killedBy } = verdicts.get(id)!;
        expect(fault).toBeNull();
        const regressionFailures = killedBy.filter((name) => name.includes(regression));
        expect(regressionFailures, `a test is missing; failed instead: ${killedBy.join('; ') || 'none'}`).not.toEqual(
          [],
        );
      },
    );
  });
}
