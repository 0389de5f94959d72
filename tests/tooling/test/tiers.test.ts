import { join } from 'node:path';
import { expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.ts';
import { selectTiers } from '../../../vitest.tiers.ts';

test.each([
  [[], [], ['short']],
  [[], ['long-keys'], ['short']],
  [[], ['test/kernel.extended.ts:12'], ['extended']],
  [[], ['fuzz.long', 'json'], ['short', 'long']],
  [['extended', 'long'], ['json'], ['extended', 'long']],
])('the projects %j and the files %j select the tiers %j', (projects, filters, tiers) => {
  expect(selectTiers(projects, filters, false)).toEqual(tiers);
});

const vitest = (folder, ...args) =>
  program('vitest', args, {
    cwd: join(ROOT, folder),
    env: { DSYS_SCALE: undefined, DSYS_PART: undefined, DSYS_SHARE: undefined },
  });

test('from the root, a plain command finds the short tests and no others', { tags: 'extended' }, async () => {
  const files = (await vitest('.', 'list', '--filesOnly')).stdout.trim().split('\n');
  expect(files).toContain('[short] packages/bloom/test/json.test.ts');
  expect(files.filter((file) => !file.endsWith('.test.ts') || file.includes('/fixture/'))).toEqual([]);
});

test('a name that matches no file of the tier fails', { tags: 'extended' }, async () => {
  const { status, output } = await vitest('packages/bloom', 'run', '--project=long', '--reporter=default', 'json');
  expect(output).toContain('No test files found');
  expect(status).toBe(1);
});
