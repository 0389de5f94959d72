import { expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.ts';

const RELEASES = 'HEAD:tests/released/test/vectors';

/** Returns the number of bytes that git would send for a tree. */
async function packedBytes(tree: string): Promise<number> {
  const script = `git rev-parse ${tree} | git pack-objects --revs --stdout --quiet | wc -c`;
  const { status, stdout, output } = await program('bash', ['-o', 'pipefail', '-c', script], { cwd: ROOT });
  expect(status, output).toBe(0);
  return Number(stdout);
}

test('the frozen releases take less than 4 MB of a clone', async () => {
  expect(await packedBytes(RELEASES)).toBeLessThan(4_000_000);
});

test('the rest of the latest commit takes less than 11 MB', async () => {
  expect((await packedBytes('HEAD^{tree}')) - (await packedBytes(RELEASES))).toBeLessThan(11_000_000);
});
