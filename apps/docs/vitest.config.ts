import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { tests } from '../../vitest.base.js';

// The short tests are the last task of `npm test`, when the other cores are idle. Chromium already uses several.
const workers = process.env['npm_lifecycle_event'] === 'test' ? { maxWorkers: '100%' } : {};

/** With `DSYS_DEMO_QUARTER` from 0 to 3, only that quarter of the demos' browser tests runs. The site's tests always run. */
function demoSelection(quarter: string | undefined): { exclude?: string[] } {
  if (quarter === undefined) return {};
  if (!/^[0-3]$/.test(quarter)) throw new RangeError(`DSYS_DEMO_QUARTER must be 0, 1, 2 or 3, got "${quarter}"`);
  const demos = readdirSync(join(import.meta.dirname, 'test'))
    .filter((name) => name.endsWith('.browser.extended.ts') && !/^(site|addresses|search|reference)\./.test(name))
    .sort();
  return { exclude: demos.filter((_, i) => i % 4 !== Number(quarter)).map((name) => `test/${name}`) };
}

export default tests({
  globalSetup: [join(import.meta.dirname, 'test/shared-site.ts')],
  ...workers,
  ...demoSelection(process.env['DSYS_DEMO_QUARTER']),
});
