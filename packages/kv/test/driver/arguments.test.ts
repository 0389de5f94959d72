/** Invalid arguments of the calls that do not go through the log. */
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { EmbeddedBackend } from '../../src/driver/embedded-backend.ts';
import { newDir, restore } from '../restore-harness.ts';
import { range } from '../store/harness.ts';
import { virtualInstances } from '../virtual-instances.ts';

test('a lookup refuses an empty key, and a renewal refuses a lease ID that is not a bigint', async () => {
  const { store, finish } = await virtualInstances();
  const backend = store.backend as EmbeddedBackend;
  expect(() => backend.lookUp(range(''))).toThrow('must not be empty');
  await expect(finish(backend.renewLease(7 as never))).rejects.toThrow('as a bigint');
});

test('a restore under an invalid cluster name writes nothing', async () => {
  const dir = newDir();
  await expect(restore((async function* () {})(), dir, { name: '' })).rejects.toThrow(/^name must be/);
  expect(existsSync(dir)).toBe(false);
});
