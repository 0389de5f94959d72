/** CAP in the built site, on a phone: by Play, by its lines and by keyboard. */
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openSite, overflow, pressPlay, type Site, textOf, visitWithoutTime } from './browser.ts';

describeWith([CHROMIUM], 'CAP, in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('Play leads to a stale read, and larger quorums chosen by keyboard prevent it', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 780 } });
    await visitWithoutTime(page, `${site.url}demos/cap/index.html`);
    await pressPlay(page);
    expect(await textOf(page, '.kit-event')).toBe('Event 5 of 5');
    expect(await textOf(page, '.cap-answers tfoot')).toMatch(
      /Consistency\s+a read was stale.*Availability\s+a client had no answer/s,
    );
    expect(await page.locator('.cap-answers .broken').allInnerTexts()).toEqual(['✗ 1, stale', '✗ no answer']);

    await page.getByRole('slider', { name: 'R, the copies' }).press('ArrowRight');
    await page.getByRole('slider', { name: 'W, the copies' }).press('ArrowRight');
    expect(await textOf(page, '.kit-sentence')).toContain('no read is stale');
    await page.getByRole('button', { name: 'Heal the links of n3' }).press('Enter');
    expect(await textOf(page, '.kit-sentence')).toContain('The partition heals');
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });

  test('a value changes when its message arrives, and not across the partition', async () => {
    const { page, close } = await openPage(site);
    await visitWithoutTime(page, `${site.url}demos/cap/index.html`);
    const lane = page.getByRole('region', { name: 'Quorum store', exact: true });
    await page.getByRole('button', { name: 'Cut the links of n3' }).click();
    await page.getByRole('button', { name: 'Write 1 at n1' }).click();
    expect(await lane.locator('.replicas-message').allInnerTexts()).toEqual(['store 1', '✗ store 1']);
    expect((await lane.locator('.cap-replica b').allInnerTexts())[1]).toBe('–');
    await page.clock.runFor(4_000);
    expect(await lane.locator('.cap-replica b').allInnerTexts()).toEqual(['1', '1', '–']);
    expect(await lane.locator('.replicas-message').count()).toBe(0);
    await close();
  });
});
