import { expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.js';

test('a clone of the latest commit fetches less than 14 MB', async () => {
  const script = 'git rev-parse HEAD^{tree} | git pack-objects --revs --stdout --quiet | wc -c';
  const { status, stdout, output } = await program('bash', ['-o', 'pipefail', '-c', script], { cwd: ROOT });
  expect(status, output).toBe(0);
  expect(Number(stdout)).toBeLessThan(14_000_000);
});
