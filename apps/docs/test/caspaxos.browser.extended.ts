import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openSite, overflow, pressPlay, type Site, textOf, visit, visitWithoutTime } from './browser.ts';

const PATH = 'demos/caspaxos/index.html';

describeWith([CHROMIUM], 'CASPaxos in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('any node takes an addition, and asks the other two for their values', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await page.getByRole('button', { name: 'Add 1 n3' }).press('Enter');
    expect(await textOf(page, '.kit-sentence')).toContain('n3 first prepares round 1');
    expect(await page.locator('.player-frame text').first().textContent()).toBe('prepare round 1');
    expect(await textOf(page, '.cas-sums')).toBe('Additions: 1. Sums returned to clients: none.');
    await close();
  });

  test('concurrent increments on two nodes both count, by mouse and by keyboard', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await page.getByRole('button', { name: 'Add 1 n1' }).click();
    await page.getByRole('button', { name: 'Add 1 n2' }).press('Enter');
    for (let i = 0; i < 24; i++) await page.keyboard.press('f');
    expect(await textOf(page, '.cas-sums')).toBe('Additions: 2. Sums returned to clients: 1, 2.');
    expect(await page.locator('[data-goal=collide].reached').count()).toBe(1);
    await close();
  });

  test('on a phone Play takes two round trips, and then one; no timer is shown while no request waits', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 760 } });
    await visitWithoutTime(page, site.url + PATH);
    for (const trips of ['two round trips', 'one round trip']) {
      await pressPlay(page);
      expect(await textOf(page, '.kit-sentence')).toContain(trips);
    }
    expect(await page.locator('.timer').count()).toBe(0);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });
});
