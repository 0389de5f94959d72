/** Measures the detection rate on the table of services, with 10 × `DSYS_SCALE` seeds per row. */
import { loadavg } from 'node:os';
import { expect, test } from 'vitest';
import { isLinux } from './nodes.ts';
import { runService, SERVICES } from './services/table.ts';

const SEEDS = Math.ceil(10 * Number(process.env['DSYS_SCALE']));
const CONCURRENT_SEEDS = 10;

for (const service of SERVICES)
  test.runIf(isLinux).each(['', ...Object.keys(service.bugs)])(
    `${service.name} with the bug "%s" gets the right verdict (needs Linux)`,
    { timeout: SEEDS * 120_000 },
    async (bug) => {
      const verdicts = { ok: 0, illegal: 0, unknown: 0 };
      async function runSeedsFrom(first: number): Promise<void> {
        for (let seed = first; seed <= SEEDS; seed += CONCURRENT_SEEDS) {
          const { verdict, summary } = await runService(service, seed, bug);
          verdicts[verdict]++;
          if ((verdict === 'ok') !== (bug === '')) console.log(summary);
        }
      }
      await Promise.all(Array.from({ length: CONCURRENT_SEEDS }, (_, i) => runSeedsFrom(i + 1)));
      console.log(`${service.name}, ${bug || 'twin'}: ${JSON.stringify(verdicts)}, load average ${loadavg()[0]}`);
      if (bug === '') expect(verdicts.ok).toBe(SEEDS);
      else expect(verdicts.ok).toBeLessThanOrEqual(SEEDS / 10);
    },
  );
