/** One seed of the table of services. The runs mostly wait, so several run at once. */
import { expect, test } from 'vitest';
import { isLinux } from './nodes.ts';
import { runService, SERVICES } from './services/table.ts';

const SEED = 1;
const CONCURRENT_RUNS = 15;

test.runIf(isLinux)('each bug is reported, and each twin is ok (needs Linux)', async () => {
  const rows = SERVICES.flatMap((service) =>
    Object.entries({ '': /^ok/, ...service.bugs }).map(([bug, expected]) => ({ service, bug, expected })),
  ).values();
  async function runRows(): Promise<void> {
    for (const { service, bug, expected } of rows) {
      const { verdict, summary } = await runService(service, SEED, bug);
      expect.soft(summary, `${service.name}: ${bug || 'twin'}`).toMatch(expected);
      expect.soft(verdict === 'ok', summary).toBe(bug === '');
    }
  }
  await Promise.all(Array.from({ length: CONCURRENT_RUNS }, runRows));
});
