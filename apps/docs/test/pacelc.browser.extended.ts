/** PACELC in the built site, on a phone: by Play and by keyboard. */
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openSite, overflow, type Site, textOf, visit } from './browser.ts';

describeWith([CHROMIUM], 'PACELC, in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('Play measures every setting, and by keyboard the readers wait until no read is stale', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 780 } });
    await page.clock.install();
    await visit(page, `${site.url}demos/pacelc/index.html`);
    await page.click('.kit-play');
    await page.waitForSelector('.pacelc-table .coming');
    await page.clock.runFor(30_000);
    expect(await page.locator('.pacelc-point').count()).toBe(7);
    expect(await page.locator('.pacelc-table .broken').count()).toBe(3);
    expect(await textOf(page, '.pacelc-table tr:has-text("W = 3")')).toMatch(/EL\s+reads only/);

    await page.focus('input[name=pacelc-after]:checked');
    for (let i = 0; i < 3; i++) await page.keyboard.press('ArrowRight');
    expect(await textOf(page, '.kit-sentence')).toContain('The fastest setting without stale reads: R = 1, W = 1.');
    expect(await page.locator('.pacelc-table .broken').count()).toBe(0);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });
});
