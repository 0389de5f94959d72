/** The Byzantine generals, in the built site: by Play, by mouse, by keyboard, on a phone. */
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openSite, type Site, textOf, visit } from './browser.ts';

const PATH = 'demos/generals/index.html';

describeWith([CHROMIUM], 'the generals, in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('Play sends the commander’s orders immediately and continues to the decision', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    expect(await page.getByRole('checkbox', { name: 'General 2' }).isChecked()).toBe(true);
    await page.click('.kit-play');
    await page.waitForSelector('.generals-word.flying');
    await page.waitForSelector('.kit-event:text-is("Event 3 of 3")');
    expect(await textOf(page, '.kit-sentence')).toContain('Both loyal lieutenants attack, as ordered.');
    await close();
  });

  test('by keyboard alone a general is taken away, and the traitor wins; on a phone too', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 740 } });
    await visit(page, site.url + PATH);
    await page.focus('input[name=generals-nodes]:checked');
    await page.keyboard.press('ArrowLeft');
    for (const key of 'fff') await page.keyboard.press(key);
    expect(await textOf(page, '.kit-sentence')).toContain('1 traitor requires 4 generals, not 3.');
    expect(await page.locator('.generals-role').first().textContent()).toBe('orders attack');
    expect(await textOf(page, '[data-goal=disobey]')).toContain('Reached by event 4');
    expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBeLessThanOrEqual(0);
    await close();
  });
});
