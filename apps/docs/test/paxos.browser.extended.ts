import { readdirSync, readFileSync } from 'node:fs';
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  openPage,
  openParts,
  openSite,
  overflow,
  pressPlay,
  type Site,
  textOf,
  visit,
  visitWithoutTime,
} from './browser.ts';
import type { FrozenRun } from './frozen-runs.ts';

const PATH = 'demos/paxos/index.html';

describeWith([CHROMIUM], 'Paxos in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('on a phone, one key press plays the tour, after which the nodes are coloured by the chosen value', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 760 } });
    await visitWithoutTime(page, site.url + PATH);
    await pressPlay(page);
    expect(await textOf(page, '.kit-event')).toBe('Step 17 of 17');
    expect(await textOf(page, '.kit-sentence')).toContain('it stays chosen');
    const strokes = await page
      .locator('.player-node:not(.down) .body')
      .evaluateAll((all) => all.map((body) => body.style.getPropertyValue('--colour')));
    expect(new Set(strokes)).toEqual(new Set(['var(--paxos-red)']));
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });

  test('the first press of Play immediately highlights the target node, which pulses unless motion is reduced', async () => {
    const { page, close } = await openPage(site);
    await visitWithoutTime(page, site.url + PATH);
    await page.getByRole('button', { name: 'Play' }).press('Enter');
    expect(await textOf(page, '.kit-event')).toBe('The start');
    expect(await page.locator('.player-node:has(.acts) .name').allTextContents()).toEqual(['p1']);
    const animation = () => page.locator('.acts').evaluate((mark) => getComputedStyle(mark).animationName);
    expect(await animation()).toBe('player-pulse');
    await page.emulateMedia({ reducedMotion: 'reduce' });
    expect(await animation()).toBe('none');
    await page.clock.runFor(1_200);
    expect(await page.locator('.acts').count()).toBe(0);
    await close();
  });

  test('one thing to try comes after the other; the way to it is laid out and stepped through by keyboard', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    expect(await page.locator('.kit-next').isVisible(), 'during the tour').toBe(false);
    await page.getByRole('button', { name: 'Heal', exact: true }).press('Enter');
    for (let i = 0; i < 6; i++) await page.keyboard.press('f');
    expect(await textOf(page, '.kit-next')).toContain('Goal 1 of 7');
    await page.locator('.kit-next').getByRole('button', { name: 'Show a solution' }).focus();
    await page.keyboard.press('Enter');
    expect(await textOf(page, '.kit-sentence')).toBe('9 events are loaded. Press Play.');
    expect(await textOf(page, '.kit-next')).toContain('Goal 1 of 7');
    for (let i = 0; i < 9; i++) await page.keyboard.press('f');
    expect(await textOf(page, '.kit-next'), 'the tour has reached the second goal').toContain('Goal 3 of 7');
    await close();
  });

  test('the cost comparison with Raft is computed when opened, also by keyboard', async () => {
    const { page, requests, close } = await openPage(site);
    await visit(page, site.url + PATH);
    const before = requests.length;
    await page.locator('summary', { hasText: 'Cost of a decision' }).focus();
    await page.keyboard.press('Enter');
    const rows = page.locator('.paxos-costs tbody tr');
    await expect.poll(() => rows.count()).toBe(4);
    expect(requests.length).toBeGreaterThan(before);
    expect(await rows.allInnerTexts()).toEqual([
      'Paxos\t2\t8',
      'Paxos, fast round\t1\t8',
      'Raft, with a leader\t1\t4',
      'Raft, electing one first\t3\t14',
    ]);
    await close();
  });

  test.each(['paxos', 'multi-paxos', 'caspaxos'])(
    'each link to %s that was sent once shows what it showed when it was made',
    async (demo) => {
      const folder = new URL(`${demo}-runs/`, import.meta.url);
      const { page, close } = await openPage(site);
      for (const name of readdirSync(folder)) {
        const { link, sentence } = JSON.parse(readFileSync(new URL(name, folder), 'utf8')) as FrozenRun;
        await visit(page, `${site.url}demos/${demo}/index.html#run=${link}`);
        await openParts(page);
        await expect.poll(() => textOf(page, '.player-narration span'), { message: name }).toBe(sentence);
      }
      await close();
    },
  );

  test('an acceptor that loses its state lets two values be chosen, and the page reports it', async () => {
    const { page, close } = await openPage(site);
    await visit(page, `${site.url}${PATH}#goal-forget`);
    await expect.poll(() => textOf(page, '.kit-next')).toContain('Have two values chosen');
    await page.getByRole('button', { name: 'Play' }).focus();
    for (let i = 0; i < 20; i++) await page.keyboard.press('f');
    expect(await textOf(page, '.player-verdict')).toContain('p2 is sure of blue, and red was chosen before.');
    expect(await textOf(page, '.player-banner')).toMatch(/deliberately broken.*Conclusion: the two majorities/s);
    await page.getByRole('button', { name: 'Reached. Next goal' }).click();
    expect(await textOf(page, '.kit-next')).not.toContain('Have two values chosen');
    await close();
  });

  test('the timer of a restarted proposer is drawn with a valid length', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await openParts(page);
    await page.getByRole('button', { name: 'Crash p1' }).press('Enter');
    await page.getByRole('button', { name: 'Restart p1' }).press('Enter');
    expect(await page.locator('.player-picture .timer').getAttribute('stroke-dasharray')).toBe('0 100');
    await close();
  });
});
