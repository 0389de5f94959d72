/** The cascading failure demo in the built site, by keyboard on a phone. */
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openSite, overflow, type Site, textOf, visitWithoutTime } from './browser.ts';

describeWith([CHROMIUM], 'cascading failure, in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('a crash starts the cascade and keeps the focus, and virtual nodes stop the cascade', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 780 } });
    await visitWithoutTime(page, `${site.url}demos/cascade/index.html`);
    await page.getByRole('button', { name: 'Crash C' }).press('Enter');
    await page.getByRole('button', { name: 'Pause' }).waitFor();
    await page.clock.runFor(60_000);
    expect(await textOf(page, '.kit-sentence')).toContain('All nodes are down after one crash.');
    expect(await page.locator('.cascade-loads button:focus').count()).toBe(1);

    await page.getByRole('radio', { name: '1', exact: true }).press('ArrowRight');
    await page.keyboard.press('ArrowRight');
    await page.getByRole('button', { name: 'Crash C' }).press('Enter');
    await page.clock.runFor(60_000);
    expect(
      await page.getByRole('img', { name: '5 nodes with 200 virtual nodes each: all within capacity' }).count(),
    ).toBe(1);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });

  test('a solution is no longer called loaded after another action, and Reset does not reach its goal', async () => {
    const { page, close } = await openPage(site);
    await visitWithoutTime(page, `${site.url}demos/cascade/index.html`);
    await page.locator('.kit-goals summary').first().press('Enter');
    await page.getByRole('button', { name: 'Show a solution' }).first().press('Enter');
    expect(await textOf(page, '.kit-goals')).toContain('The solution is loaded');

    await page.getByRole('radio', { name: '200', exact: true }).check();
    await page.getByRole('button', { name: 'Back' }).press('Enter');
    expect(await textOf(page, '.kit-goals')).not.toContain('The solution is loaded');

    await page.getByRole('button', { name: 'Reset' }).press('Enter');
    expect(await textOf(page, '.kit-event')).toBe('The start');
    expect(await textOf(page, '.kit-goals li')).not.toContain('Reached');
    await close();
  });
});
