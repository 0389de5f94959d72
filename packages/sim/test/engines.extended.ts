/** The same seeds in other engines: another Node where there is one, and Debian's Chromium. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { bundleForBrowser, CHROMIUM, OTHER_NODES, openBrowser, testWith } from '@dsys/machine-kit';
import { beforeAll, describe, expect, test } from 'vitest';
import { OWN_ERRORS } from './run-endings.ts';

const isDemanded = process.env['DSYS_DEMAND'] === '1';
let bundle = '';

beforeAll(async () => {
  bundle = await bundleForBrowser(new URL('browser.entry.ts', import.meta.url), { fromSources: true });
});

describe('traces agree', () => {
  const read = (name: string) => JSON.parse(readFileSync(new URL(name, import.meta.url), 'utf8')) as unknown;
  const frozen = { cores: read('trace-hashes.json'), services: read('service-hashes.json') };

  test('in this Node, bundled', () => {
    expect(run(process.execPath)).toEqual(frozen);
  });

  // If another Node.js is required but missing, the test fails instead of being skipped.
  test.skipIf(OTHER_NODES.length === 0 && !isDemanded)('in another Node', () => {
    expect(OTHER_NODES).not.toEqual([]);
    for (const { name, path, prelude } of OTHER_NODES) expect(run(path, prelude), name).toEqual(frozen);
  });

  testWith([CHROMIUM], 'in Chromium', async () => {
    const browser = await openBrowser();
    try {
      const page = await browser.newPage();
      await page.addScriptTag({ content: bundle });
      expect(await page.evaluate('all()')).toEqual(frozen);
    } finally {
      await browser.close();
    }
  });

  function run(node: string, prelude = ''): unknown {
    const program = `${prelude}${bundle};all().then((found) => console.log(JSON.stringify(found)))`;
    return JSON.parse(execFileSync(node, ['-'], { input: program, encoding: 'utf8' }));
  }
});

testWith([CHROMIUM], 'in Chromium, an error fails only its own run, and none reaches the page', async () => {
  const browser = await openBrowser();
  try {
    const page = await browser.newPage();
    const escaped: string[] = [];
    page.on('pageerror', ({ message }) => escaped.push(message));
    await page.addScriptTag({ content: bundle });

    expect(await page.evaluate('errorsOfOverlappingRuns()')).toEqual(OWN_ERRORS);
    await page.evaluate('new Promise((resolve) => setTimeout(resolve))');
    expect(escaped).toEqual([]);
  } finally {
    await browser.close();
  }
});
