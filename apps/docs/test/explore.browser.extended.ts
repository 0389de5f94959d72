/** *Explore*, in the built site: the search in its worker, stopped and to its end. */
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openParts, openSite, type Site, textOf, visit } from './browser.ts';

const PATH = 'demos/explore/index.html';

describeWith([CHROMIUM], 'explore, in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('the checker is on the first screen of a phone', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 640 } });
    await visit(page, site.url + PATH);
    const { y, height } = (await page.getByRole('button', { name: 'Explore all states' }).boundingBox())!;
    expect(y + height).toBeLessThan(640);
    await close();
  });

  test('a double click sends one request and crashes no node', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await page.getByRole('button', { name: 'Commit t1 coordinator' }).dblclick();
    expect(await textOf(page, '.kit-event')).toBe('Event 1 of 1');
    expect(await textOf(page, '.kit-sentence')).toContain('The coordinator asks both participants to prepare');
    await close();
  });

  test('a link that the reader cuts leads to no state of the search', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await openParts(page);
    await page.getByRole('group', { name: 'Cut between' }).getByLabel('p1').check();
    await page.getByRole('button', { name: 'Both ways' }).click();
    expect(await textOf(page, '.explore-panel')).toContain('You are 1 event from the start, and have visited 1 state.');
    await close();
  });

  test('the shortest trace to the violation is found in a worker and replayed', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await openParts(page);
    await page.getByLabel('broken: the coordinator decides in memory only').check();
    await page.getByRole('button', { name: 'Explore all states' }).click();
    await page.getByRole('button', { name: 'Stop' }).click();
    expect(await textOf(page, '.explore-verdict')).toMatch(/Stopped|Searching/);
    await page.getByRole('button', { name: 'Explore all states' }).click();
    await page.getByRole('button', { name: 'Load the counterexample' }).click();
    expect(await textOf(page, '.explore-verdict')).toContain('takes 15 events');
    expect(await textOf(page, '.kit-event')).toBe('Event 15 of 15');
    expect(await textOf(page, '[data-goal=break]')).toContain('Reached by event 15');
    await page.locator('.player-sequence').focus();
    await page.keyboard.press('ArrowUp');
    expect(await textOf(page, '.kit-event')).toBe('Event 14 of 15');

    await page.getByRole('button', { name: 'Reset' }).click();
    expect(await page.getByRole('button', { name: 'Load the counterexample' }).count()).toBe(0);
    await close();
  });
});
