/** The quorum store demo in the built site, by keyboard on a phone. */
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openSite, overflow, pressPlay, type Site, textOf, visitWithoutTime } from './browser.ts';

describeWith([CHROMIUM], 'the quorum store, in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('Play merges siblings, and a hint moves from the fallback node to a restarted replica', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 780 } });
    await visitWithoutTime(page, `${site.url}demos/quorum/index.html`);
    const cartsOf = async (id: string): Promise<string[]> => {
      await page.clock.runFor(4_000);
      return page
        .getByRole('group', { name: `Node ${id}` })
        .getByRole('listitem')
        .allInnerTexts();
    };
    await pressPlay(page);
    expect(await cartsOf('n3')).toEqual(['milk, tea, eggs']);

    await page.getByRole('radio', { name: 'Siblings' }).press('ArrowRight');
    await page.keyboard.press('ArrowRight');
    await page.getByRole('button', { name: 'Crash n3' }).press('Enter');
    await page.getByRole('button', { name: 'Add milk as Ada' }).press('Enter');
    expect([await cartsOf('n3'), await cartsOf('n4')]).toEqual([['empty'], ['milk']]);
    await page.getByRole('button', { name: 'Restart n3' }).press('Enter');
    expect(await textOf(page, '.replicas-message')).toBe('handoff');
    expect([await cartsOf('n3'), await cartsOf('n4')]).toEqual([['milk'], ['no hints']]);
    expect(await textOf(page, '.quorum-node button:focus')).toContain('Crash');
    for (const item of ['tea', 'eggs', 'jam', 'rice'])
      await page.getByRole('button', { name: `Add ${item}` }).press('Enter');
    expect(await page.getByRole('button', { name: 'No items left' }).isDisabled()).toBe(true);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });
});
