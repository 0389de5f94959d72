/** Runs the BullMQ example's own test in a process that cannot read `/proc`, as on macOS. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { describeWith, REDIS } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, vi } from 'vitest';

describeWith([REDIS], 'bullmq-jobs without /proc', async () => {
  const refused = new Set<string>();
  beforeAll(() => {
    for (const name of ['existsSync', 'readFileSync', 'readdirSync', 'readlinkSync'] as const) {
      const original = fs[name] as (...args: unknown[]) => never;
      vi.spyOn(fs, name).mockImplementation((path: unknown, ...rest: unknown[]) => {
        if (!String(path).startsWith('/proc')) return original(path, ...rest);
        refused.add(name);
        return original('', ...rest);
      });
    }
    syncBuiltinESMExports();
  });
  afterAll(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
    expect(refused).toContain('readFileSync');
  });
  await import(`${import.meta.dirname}/../testing/bullmq-jobs/jobs.test.mjs`);
});
