import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { axe } from './axe.js';
import { openPage, openSite, overflow, type Site, textOf, visit } from './browser.js';

describeWith([CHROMIUM], 'the page-views demo in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  /** Operates the demo by keyboard on a phone, and returns its final report. */
  async function operate(protocol: string, packageName: string): Promise<string> {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 760 } });
    const send = () => page.getByRole('button', { name: 'Send 2,000 views' }).press('Enter');
    async function expectSentence(text: string): Promise<void> {
      await page.locator('.kit-sentence', { hasText: new RegExp(`${text}|has failed`) }).waitFor();
      expect(await textOf(page, '.kit-sentence')).toContain(text);
    }
    await visit(page, `${site.url}demos/page-views/index.html`);
    await page.getByRole('radio', { name: protocol }).press('Space');
    await expectSentence('is ready');
    expect(await textOf(page, '.kit-code')).toMatch(new RegExp(`@dsys/${packageName}/.*defineService`, 's'));

    await page.locator('.views .leader button').press('Enter');
    await send();
    await expectSentence('counted 2,000 of 2,000 views, and');

    await page.locator('.views .up:not(.leader) button').first().press('Enter');
    await send();
    await expectSentence('No quorum');
    expect(await axe(page, '.views')).toEqual([]);
    expect(await textOf(page, '.views tbody tr')).toMatch(/2,000\s+4,000/);

    await page.locator('.views .down button').first().press('Enter');
    await expectSentence('counted 4,000 of 4,000 views');
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    const report = await textOf(page, '.views tbody');
    await close();
    return report;
  }

  test('each protocol gives the same report after a failover and the loss of its quorum', async () => {
    const [raft, ...others] = await Promise.all([
      operate('Raft', 'raft'),
      operate('Multi-Paxos', 'paxos'),
      operate('PBFT', 'pbft'),
    ]);
    expect(raft).toMatch(/4,000\s+4,000\s+0/);
    expect(others).toEqual([raft, raft]);
  });
});
