/** Each workspace re-exports this file, because vitest looks in no parent folder. `vitest.tiers.ts` says which tests it runs. */
import { join } from 'node:path';
import { tests } from './vitest.base.ts';

const MACOS =
  process.env['DSYS_IMITATE_MACOS'] === '1'
    ? { setupFiles: [join(import.meta.dirname, 'tests/released/test/imitate-macos.ts')] }
    : {};

export default tests({
  'apps/docs': {
    // The short tests are the last task of `npm test`, when the other cores are idle. Chromium already uses several.
    short: { maxWorkers: '100%' },
    slow: { globalSetup: [join(import.meta.dirname, 'apps/docs/test/shared-site.ts')] },
  },
  // One cluster can saturate the machine.
  'tests/cluster': { short: { fileParallelism: false }, slow: { fileParallelism: false } },
  // Rolling upgrades spend most of their time waiting for timers.
  'tests/released': { short: MACOS, slow: { ...MACOS, maxWorkers: 3 } },
  // These spend most of their time waiting for other programs.
  'tests/packed': { short: { maxWorkers: 2 }, slow: { maxWorkers: 2 } },
  'tests/tooling': { short: { maxWorkers: 2 }, slow: { maxWorkers: 2 } },
});
