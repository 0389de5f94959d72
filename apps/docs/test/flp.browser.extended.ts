/** FLP in the built site: the reader is the network, by mouse, by keyboard, on a phone. */
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openSite, overflow, type Site, textOf, visit } from './browser.ts';

const PATH = 'demos/flp/index.html';

describeWith([CHROMIUM], 'FLP, in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('a click delivers a message, and Play immediately starts the next delivery', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await page.click('.flp-link:has-text("prepare 1")');
    expect(await textOf(page, '.kit-sentence')).toBe('x promises A to reject ballots below 1.');
    await page.click('.kit-play');
    await page.waitForSelector('.flp-message.flying');
    await close();
  });

  test('the keyboard focus stays in the picture through deliveries, a decision and a step back', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    const focused = (selector: string): Promise<number> => page.locator(`${selector}:focus`).count();
    await page.locator('.flp-link').first().focus();
    for (let i = 0; i < 60 && (await page.locator('.flp-link').count()) > 0; i++) {
      expect(await focused('.flp-link'), `before delivery ${i + 1}`).toBe(1);
      await page.keyboard.press('Enter');
    }
    expect(await textOf(page, '.flp-count')).toContain('decided');
    expect(await focused('.flp-picture')).toBe(1);
    await page.keyboard.press('b');
    expect(await focused('.flp-link')).toBe(1);
    await close();
  });

  test('by keyboard the two proposers are kept from deciding, and then a pause ends it; on a phone too', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 740 }, reducedMotion: 'reduce' });
    await visit(page, `${site.url}${PATH}#goal-dance`);
    await page.focus('input[name=flp-under]:checked');
    for (let i = 0; i < 14; i++) await page.keyboard.press('f');
    expect(await textOf(page, '.kit-sentence')).toContain('The state is the same as 8 deliveries ago');
    await page.keyboard.press('ArrowRight');
    for (let i = 0; i < 16; i++) await page.keyboard.press('f');
    expect(await textOf(page, '.kit-sentence')).toContain('They decide: ');
    expect(await textOf(page, '[data-goal=escape]')).toContain('Reached by event');
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });
});
