/**
 * Vitest finds this file from every workspace. Its text is part of the key of each compiled module, so a workspace with
 * a separate configuration file would compile all the sources that it imports again.
 */
import { join, relative } from 'node:path';
import type { ViteUserConfig } from 'vitest/config';
import { tests } from './vitest.base.js';

const OVERRIDES: Record<string, ViteUserConfig['test']> = {
  'apps/docs': {
    globalSetup: [join(import.meta.dirname, 'apps/docs/test/shared-site.ts')],
    // The short tests are the last task of `npm test`, when the other cores are idle. Chromium already uses several.
    ...(process.env['npm_lifecycle_event'] === 'test' && { maxWorkers: '100%' }),
  },
  // One cluster can saturate the machine.
  'tests/cluster': { fileParallelism: false },
  'tests/kits/mutation-kit': { exclude: ['test/fixture/**'] },
  // These spend most of their time waiting for other programs.
  'tests/packed': { maxWorkers: 2 },
  'tests/tooling': { maxWorkers: 2 },
};

export default tests(OVERRIDES[relative(import.meta.dirname, process.cwd()).replaceAll('\\', '/')]);
