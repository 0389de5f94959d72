/** One seed of the table of services. The runs mostly wait, so they all run at once. */
import { expect, test } from 'vitest';
import { isLinux } from './nodes.js';
import { runService, SERVICES } from './services/table.js';

const SEED = 1;

test.runIf(isLinux)('with default options, each bug is reported, and each twin is ok (needs Linux)', async () => {
  const runs = SERVICES.flatMap((service) =>
    Object.entries({ '': /^ok/, ...service.bugs }).map(async ([bug, expected]) => {
      const { verdict, summary } = await runService(service, SEED, bug);
      expect.soft(summary, `${service.name}: ${bug || 'twin'}`).toMatch(expected);
      expect.soft(verdict === 'ok', summary).toBe(bug === '');
    }),
  );
  await Promise.all(runs);
});
