import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readText } from '../build/page-files.ts';
import { openPage, openSite, type Site, textOf, visit } from './browser.ts';

describeWith([CHROMIUM], 'links to files of the repository', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('a guide opens an example at the linked file, with highlighted source and a command to copy', async () => {
    const { page, close } = await openPage(site, { permissions: ['clipboard-read', 'clipboard-write'] });
    await visit(page, `${site.url}guide/paxos.html`);
    await page.click('.vp-doc a[href$="agree-once.html#node-ts"]');
    await page.waitForSelector('#node-ts:focus');
    const source = page.locator('#node-ts + div code');
    expect(await source.textContent()).toBe(readText('examples/advanced/agree-once/node.ts').trimEnd());
    const colours = await source.locator('span').evaluateAll((all) => all.map((span) => getComputedStyle(span).color));
    expect(new Set(colours).size).toBeGreaterThan(4);
    await page.click('.language-sh .copy');
    await page.waitForSelector('.copy.copied');
    expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(
      'node --conditions=@dsys/source advanced/agree-once/main.ts',
    );
    await close();
  });

  test.each([
    ['an example', 'pbft', 'examples/', /Run it/],
    ['a decision record', 'wal', 'source/docs/decisions/', /docs\/decisions\/.* in the repository/],
    ['a test', 'wal', 'source/packages/wal/test/', /^import /m],
  ])('a package page opens %s, and the back button restores the page', async (_, name, folder, text) => {
    const { page, close } = await openPage(site);
    await visit(page, `${site.url}reference/${name}/`);
    await page.click(`.vp-doc a[href*="../${folder}"]`);
    await page.waitForSelector('.main-api', { state: 'detached' });
    expect(await textOf(page, 'main')).toMatch(text);
    await page.goBack();
    await page.waitForSelector('.main-api');
    await close();
  });
});
