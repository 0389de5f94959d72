/** Two traitors of four in the built site, on a phone: by Play and by keyboard. */
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openSite, overflow, pressPlay, type Site, textOf, visitWithoutTime } from './browser.ts';

describeWith([CHROMIUM], 'two traitors of four, in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('Play shows a request in five events; then two traitors are chosen and followed by keyboard alone', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 780 } });
    await visitWithoutTime(page, `${site.url}demos/pbft/index.html`);
    const top = async () => (await page.locator('.pbft-picture').boundingBox())!.y;
    const before = await top();
    await page.click('.kit-play');
    await page.clock.runFor(1_000);
    expect(await page.locator('.pbft-vote.flying').count()).toBe(3);
    expect(await page.locator('.pbft-flow .arriving circle').count()).toBe(3);
    await page.clock.runFor(15_000);
    expect(await page.locator('.pbft-flow svg').getAttribute('aria-label')).toBe(
      'Messages delivered: 4 request, 3 pre-prepare, 9 prepare, 12 commit, 4 reply',
    );
    expect(await textOf(page, '.kit-event')).toBe('Event 5 of 5');
    expect(await textOf(page, '.pbft-verdict')).toContain('No two honest ledgers differ.');
    expect(await top(), 'nothing moves under a finger').toBe(before);

    await page.focus('input[name=pbft-scene]:checked');
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('f');
    await page.getByRole('button', { name: 'Deliver PRE-PREPARE from acme to corn: Bob' }).focus();
    await page.keyboard.press('Enter');
    expect(await textOf(page, '.kit-sentence')).toContain('corn accepts that entry 1 is Bob.');
    for (let i = 0; i < 3; i++) await page.keyboard.press('f');
    expect(await textOf(page, '.pbft-verdict')).toContain('Two honest ledgers differ.');
    expect(await page.locator('.pbft-card.traitor', { hasText: 'Caught.' }).count()).toBe(2);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });

  test('with one traitor, the last sentence names the owner', async () => {
    const { page, close } = await openPage(site);
    await visitWithoutTime(page, `${site.url}demos/pbft/index.html`);
    await page.getByRole('radio', { name: 'acme', exact: true }).press('Space');
    await pressPlay(page);
    expect(await textOf(page, '.kit-sentence')).toContain('the house is Bob’s.');
    await close();
  });
});
