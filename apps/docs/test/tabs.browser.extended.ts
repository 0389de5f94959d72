import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, type Site, textOf, visit } from './browser.ts';

describeWith([CHROMIUM], 'the transport demo in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test.each([
    [360, 'dark'],
    [1400, 'light'],
  ] as const)('all goals can be reached by keyboard at %i px in %s mode', async (width, colorScheme) => {
    const { page, close } = await openPage(site, { viewport: { width, height: 900 }, colorScheme });
    await visit(page, `${site.url}demos/tabs/index.html`);
    async function press(keys: string): Promise<void> {
      for (const key of keys.split(' ')) await page.keyboard.press(key);
    }
    await page.getByRole('button', { name: 'Send a frame' }).focus();
    await press('Enter Tab Tab Space');
    expect(await textOf(page, '.kit-sentence')).toBe('The connection breaks, and the queued frame is lost.');
    await press('Space Shift+Tab Shift+Tab Enter Enter Enter Enter Enter Tab Enter');
    expect(await page.getAttribute('.delivery svg', 'aria-label')).toContain('Queued at A: 3, 4, 5. Received by B: 2.');
    expect(await textOf(page, '.delivery tbody')).toMatch(/^1\s+queued\s+× lost.*6\s+full\s+⊘ refused/s);
    expect(await page.locator('.kit-goals .reached').count()).toBe(3);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    expect(await axe(page, '.kit')).toEqual([]);
    await close();
  });
});
