import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, pressPlay, type Site, textOf, visit, visitWithoutTime } from './browser.ts';

const PATH = 'demos/shards/index.html';

describeWith([CHROMIUM], 'the shards demo in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('by keyboard on a phone, a transfer whose caller stops after the commit is completed', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 760 } });
    await visit(page, site.url + PATH);
    await page.getByRole('button', { name: 'Next', exact: true }).focus();
    for (let i = 0; i < 3; i++) await page.keyboard.press('Enter');
    await page.waitForSelector('.shards-event');
    expect(await textOf(page, '.shards-state')).toMatch(/ada: read waits\s+Lock: on ada.*bob: 30\s+Decision: commit/s);
    expect(await axe(page, '.shards')).toEqual([]);
    await page.keyboard.press('Enter');
    expect(await textOf(page, '.shards-state')).toMatch(/ada: 70\s+Lock: none.*bob: 30/s);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    expect(await textOf(page, '.kit-event')).toBe('Step 1 of 5, at 0.0 s');
    await close();
  });

  test('Play ends with an abort after the deadline if the caller stops before the commit', async () => {
    const { page, close } = await openPage(site);
    await visitWithoutTime(page, site.url + PATH);
    await page.getByRole('radio', { name: 'after commit' }).press('ArrowLeft');
    await page.getByRole('button', { name: 'Next', exact: true }).press('Enter');
    await page.waitForSelector('.shards-message');
    expect(await textOf(page, '.shards-state')).toContain('Deadline: in 5.0 s');
    await pressPlay(page);
    expect(await textOf(page, '.kit-sentence')).toContain('No money has moved.');
    expect(await textOf(page, '.shards-state')).toMatch(/ada: 100\s+Lock: none.*bob: 0.*Deadline: reached/s);
    expect(await textOf(page, '.kit-play')).toContain('Play');
    await close();
  });
});
