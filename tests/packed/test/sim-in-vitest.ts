/**
 * Follows "Simulate a protocol core" in the README of `@dsys/sim`: an empty project with the package and vitest, and the
 * section's two programs as two files.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { HERE } from '@dsys/machine-kit';
import { beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import type { Project, Wanted } from './consumer.ts';

const { version } = createRequire(import.meta.url)('vitest/package.json') as { version: string };

/** The packages that its project has. */
export const SIM_IN_VITEST: Wanted = { ours: ['@dsys/sim', '@dsys/core'], others: { vitest: version } };

/** The tests, in a project with those packages. */
export function simInVitest(projectOf: () => Project): void {
  describe('the protocol core in the README of @dsys/sim', () => {
    const write = (file: string, text: string): void => writeFileSync(join(projectOf().folder, file), text);
    const vitest = (file: string) =>
      projectOf().run(HERE.path, join('node_modules', 'vitest', 'vitest.mjs'), 'run', file, '--testTimeout=600000');

    beforeAll(() => {
      const readme = readFileSync(join(ROOT, 'packages/sim/README.md'), 'utf8');
      const section = readme.slice(readme.indexOf('## Simulate a protocol core'));
      const [program, suite] = [...section.matchAll(/^```ts.*\n([\s\S]*?)^```/gm)].map(([, text]) => text!);
      write('counter.ts', program!.replace('const counter:', 'export const counter:'));
      write('counter.test.ts', suite!);
    });

    test("the README's suite finds the bug and prints a runnable vitest test", async () => {
      const { status, output } = await vitest('counter.test.ts');
      expect(status, output).toBe(1);
      const [, seed] = /Seed (\d+) violates the invariant "no count is answered twice"/.exec(output) ?? [];
      expect(seed, output).toBeDefined();
      const [, text] = /Shrunk to 4 actions, as a test:\s+(import \{ replay \}[\s\S]*?\n\s*\}\);)\n/.exec(output) ?? [];
      expect(text, output).toBeDefined();
      write(
        'kept.test.ts',
        text!.replace("import { system } from './system.js';", "import { counter as system } from './counter.js';"),
      );
      const kept = await vitest('kept.test.ts');
      expect(kept.status, kept.output).toBe(1);
      expect(kept.output).toMatch(/expected '1 after 1' to be undefined/);
    });

    test('the suite passes once each response waits for its own write', async () => {
      const mended = replaced(readFileSync(join(projectOf().folder, 'counter.ts'), 'utf8'), [
        [
          '  private writes = 0;',
          '  private writes = 0;\n  private waiting: { id: number; ref: number; answer: Words["answer"] }[] = [];',
        ],
        [
          "    if (input.type !== 'count') return [];",
          `    if (input.type === 'persisted' || input.type === 'refused') {
      const { type, id } = input;
      const done = this.waiting.filter((each) => each.id <= id && type === 'persisted');
      this.waiting = this.waiting.filter((each) => (type === 'persisted' ? each.id > id : each.id < id));
      return done.map(({ ref, answer }) => ({ type: 'answer', ref, answer }));
    }
    if (input.type !== 'count') return [];`,
        ],
        [", { type: 'answer', ref: input.ref, answer }];", '];'],
        [
          "    return [{ type: 'persist', id: ++",
          "    this.waiting = [...this.waiting, { id: this.writes + 1, ref: input.ref, answer }];\n    return [{ type: 'persist', id: ++",
        ],
      ]);
      write('counter.ts', mended);
      const { status, output } = await vitest('counter.test.ts');
      expect(status, output).toBe(0);
    });
  });
}

function replaced(text: string, changes: readonly (readonly [string, string])[]): string {
  let changed = text;
  for (const [from, to] of changes) {
    expect(changed.split(from), from).toHaveLength(2);
    changed = changed.replace(from, to);
  }
  return changed;
}
