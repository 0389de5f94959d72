import { join } from 'node:path';
import { tests } from '../../vitest.base.js';

// The short tests are the last task of `npm test`, when the other cores are idle. Chromium already uses several.
const workers = process.env['npm_lifecycle_event'] === 'test' ? { maxWorkers: '100%' } : {};

export default tests({
  globalSetup: [join(import.meta.dirname, 'test/shared-site.ts')],
  ...workers,
});
