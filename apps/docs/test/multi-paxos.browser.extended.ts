import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openSite, overflow, pressPlay, type Site, textOf, visit, visitWithoutTime } from './browser.ts';
import filled from './multi-paxos-runs/a-hole-filled.json' with { type: 'json' };

const PATH = 'demos/multi-paxos/index.html';

describeWith([CHROMIUM], 'Multi-Paxos in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('a link to a filled hole shows the slots of each node', async () => {
    const { page, close } = await openPage(site);
    await visit(page, `${site.url}${PATH}#run=${filled.link}`);
    expect(await textOf(page, '.multi-slots tbody')).toMatch(
      /n1 is down.*n2\s+no-op 2\.n3\s+accepted.*n3\s+no-op 2\.n3\s+chosen/s,
    );
    await close();
  });

  test('by keyboard the way to a hole shows the hole in the table, and then the no-op', async () => {
    const { page, close } = await openPage(site);
    await visit(page, `${site.url}${PATH}#goal-hole`);
    await page.getByRole('button', { name: 'Play' }).focus();
    for (let i = 0; i < 14; i++) await page.keyboard.press('f');
    expect(await textOf(page, '.multi-slots tr:has(.hole)')).toMatch(/n2\s+hole\s+B 1\.n1\s+accepted/);
    for (let i = 0; i < 8; i++) await page.keyboard.press('f');
    expect(await textOf(page, '.multi-slots tr:has(.chosen)')).toMatch(/n3\s+no-op 2\.n3\s+chosen\s+B 2\.n3\s+chosen/);
    await close();
  });

  test('on a phone, after the tour each press of Play has a command chosen, and a long log scrolls to its newest slot', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 760 } });
    await visitWithoutTime(page, site.url + PATH);
    await page.getByRole('button', { name: 'Heal', exact: true }).press('Enter');
    await page.getByRole('combobox', { name: 'Speed' }).selectOption('4');
    await pressPlay(page);
    expect(await textOf(page, '.kit-sentence')).toContain('All logs match');
    for (const letter of 'EFG') {
      await pressPlay(page);
      expect(await textOf(page, '.kit-sentence')).toContain(`Chosen by a majority: ${letter} in slot`);
    }
    const newest = (await page.locator('.multi-slots .chosen', { hasText: 'G 3.n1' }).boundingBox())!;
    expect(newest.x + newest.width).toBeLessThanOrEqual(360);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });
});
