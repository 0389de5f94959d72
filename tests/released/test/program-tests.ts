import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.js';
import { unpackPrograms } from './archive.js';
import { pagesIn, ReleasedPrograms } from './released-programs.js';
import type { Release } from './releases.js';

export interface ProgramSuite {
  /** Maps each example's command line to the expected end of its output, or to a pattern that the output matches. */
  readonly examples: Readonly<Record<string, string | RegExp>>;
  /** The programs that the examples spawn. */
  readonly spawned?: readonly string[];
  /** Number of README and guide programs in the release's vectors. If omitted, they are not run. */
  readonly pages?: number;
}

/** Declares tests that run a release's programs against the current packages. */
export function testPrograms(release: Release, { examples, spawned = [], pages }: ProgramSuite): void {
  describe(`programs of ${release}`, () => {
    const root = unpackPrograms(release);
    const pageFiles = pages === undefined ? [] : pagesIn(root);
    let programs: ReleasedPrograms;
    beforeAll(() => {
      const exampleFiles = [...Object.keys(examples), ...spawned].map((each) => `examples/${each.split(' ')[0]}`);
      programs = new ReleasedPrograms(root, [...exampleFiles, ...pageFiles]);
    });

    test.each(Object.entries(examples))('%s prints "%s" and has no unknown option', async (command, ending) => {
      const [file, ...args] = command.split(' ');
      const { status, stdout, output, unknownOptions } = await programs.run(`examples/${file}`, ...args);
      expect(status, output).toBe(0);
      const printed = stdout.trimEnd();
      expect(typeof ending === 'string' ? printed.endsWith(ending) : ending.test(printed), output).toBe(true);
      expect(unknownOptions).toEqual([]);
    });

    if (pages !== undefined)
      test('the README and guide programs print their documented output and have no unknown option', async () => {
        expect(pageFiles).toHaveLength(pages);
        expect(await programs.runPages(pageFiles)).toEqual({ mismatches: [], unknownOptions: [] });
      });
  });
}

/** Declares the type check of a release that the workspace's own check omits, because it would slow down `npm test`. */
export function testCompilation(release: Release): void {
  test(`all TypeScript programs of ${release} compile`, async () => {
    // The project of 0.5.0 also includes a declaration file of 0.1.0.
    for (const each of [release, '0.1.0'] as const) unpackPrograms(each);

    const project = join(import.meta.dirname, `tsconfig.${release}.json`);
    const { status, output } = await program('tsc', ['-p', project], { cwd: ROOT });
    expect(status, output).toBe(0);
  });
}
