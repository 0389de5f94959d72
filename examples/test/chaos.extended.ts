/** Only the safe variants are asserted, because finding an anomaly depends on timing. `tests/live` measures that. */
import { POSTGRES, REDIS, testWith } from '@dsys/machine-kit';
import { expect, test } from 'vitest';
import { run } from './example.ts';

const outputOf = async (example: string): Promise<string> => (await run(`testing/${example}/main.ts`)).join('\n');

testWith([REDIS], 'paused-lock loses no update with a fencing token', async () => {
  expect(await outputOf('paused-lock')).toMatch(/^fenced → ok/m);
});

testWith([POSTGRES], 'postgres-isolation finds no anomaly at the serializable level', async () => {
  expect(await outputOf('postgres-isolation')).toMatch(/^serializable → ok/m);
});

test.runIf(process.platform === 'linux')(
  'kv-under-faults finds the default reads linearizable (needs Linux)',
  async () => {
    expect(await outputOf('kv-under-faults')).toMatch(/^default reads → ok/m);
  },
);
