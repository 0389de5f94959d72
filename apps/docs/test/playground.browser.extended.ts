import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PROTOCOLS } from '../demos/playground/model.ts';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, type Site, textOf, visit } from './browser.ts';
import { edit } from './code-blocks.ts';

const GUESTS = `import { defineService } from '@dsys/raft/service';
export default defineService({
  state: [] as unknown[],
  commands: {
    invite: (guests, name: string) => guests.push(name), // Try: invite('<i>Zoë</i>')
    draw: (guests) => guests.push(crypto.getRandomValues(new Uint32Array(1))[0]),
    hang() { for (;;); },
  },
});`;

describeWith([CHROMIUM], 'the playground in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  async function open(url = `${site.url}demos/playground/`) {
    const watched = await openPage(site, { viewport: { width: 360, height: 760 } });
    const { page } = watched;
    await visit(page, url);
    await page.getByLabel('Speed').selectOption('4');
    return {
      ...watched,
      write: (code: string) => edit(page.locator('.play-code'), code),
      press: (name: string) => page.getByRole('button', { name }).press('Enter'),
      see: (selector: string, hasText: string) => page.locator(selector, { hasText }).first().waitFor(),
    };
  }

  test('on each protocol, a new definition survives a crash, and a command that uses crypto is refused or diverges', async () => {
    const { page, write, press, see, close } = await open();
    await write(GUESTS);
    await press('Start cluster');
    for (const protocol of Object.keys(PROTOCOLS)) {
      await page.getByRole('radio', { name: protocol }).press('Space');
      await see('.kit-sentence', 'is ready');
      await press('Call invite');
      await see('.play-result', '→ 1');
      await page.locator('.play-member.leader button').first().press('Enter');
      await press('Call invite');
      await see('.play-result', '→ 2');
      await see('.play-state', '<i>Zoë</i>');
      await press('Call draw');
      if (protocol !== 'PBFT') await see('.play-result', 'is not deterministic');
    }
    await see('.kit-sentence', 'diverged');
    await see('.play-member', 'differs');
    await press('Make n2 lie');
    await press('Cut the link n3–n4');
    await see('.play-member', 'lying');
    await page.getByRole('button', { name: 'Restore the link n3–n4' }).waitFor();
    await press('Pause');
    expect(await textOf(page, '.play-costs')).toMatch(/Messages(\s+\d+){3}/);
    expect(await page.getByRole('group', { name: 'Messages' }).textContent()).toContain('PrePrepare');
    expect(await axe(page, 'main')).toEqual([]);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });

  test.each(Object.keys(PROTOCOLS))('on %s, a restarted member catches up, and the leader stays', async (protocol) => {
    const { page, press, see, close } = await open();
    await page.getByRole('radio', { name: protocol }).press('Space');
    await press('Start cluster');
    await see('.kit-sentence', 'is ready');
    const leader = /(n\d) is the/.exec(await textOf(page, '.kit-sentence'))![1]!;
    const { members } = PROTOCOLS[protocol];
    const [first, second] = members.filter((id) => id !== leader);
    const counts = (count: number) => page.locator('.play-state', { hasText: `count: ${count}` });

    await press(`Crash ${first}`);
    await press('Call add');
    await see('.play-result', '→ 1');
    await press(`Restart ${first}`);
    await counts(1)
      .nth(members.length - 1)
      .waitFor();
    await see('.kit-sentence', `, ${leader}, and call again`);

    for (const id of [first, second]) await press(`Crash ${id}`);
    await see('.kit-sentence', 'No quorum');
    await press('Call add');
    await press(`Restart ${second}`);
    await see('.play-result', '→ 2');
    await counts(2)
      .nth(members.length - 2)
      .waitFor();
    await close();
  });

  test('a link has the code and the protocol, and runs only after a click', async () => {
    const author = await open();
    await author.write(GUESTS);
    await author.page.getByRole('radio', { name: 'Multi-Paxos' }).press('Space');
    await author.press('Copy link');
    await author.page.waitForURL(/#code=/);
    const { page, press, see, requests, close } = await open(author.page.url());
    await author.close();
    await see('.cm-content', 'Zoë');
    expect(await page.getByRole('radio', { name: 'Multi-Paxos' }).isChecked()).toBe(true);
    const hasSandbox = () => requests.some((path) => path.includes('/worker.'));
    expect(hasSandbox()).toBe(false);
    await press('Start cluster');
    await see('.play-call', 'invite');
    expect(hasSandbox()).toBe(true);
    await close();
  });

  test('edits survive a visit to a guide, and a reload after an older link was copied', async () => {
    const { page, write, press, see, close } = await open();
    await write(GUESTS);
    await page.getByRole('link', { name: 'service definition' }).press('Enter');
    await see('h1', 'A replicated service');
    await page.goBack();
    await see('.cm-content', 'Zoë');
    await press('Copy link');
    await page.waitForURL(/#code=/);
    await write('// A later edit');
    await page.waitForURL(({ hash }) => hash === '');
    await page.reload();
    await see('.cm-content', 'A later edit');
    expect(await page.locator('iframe').count()).toBe(0);
    await close();
  });

  test('an endless command can be stopped, an error has its line, and a preset runs afterwards', async () => {
    const { page, write, press, see, close } = await open();
    await write(GUESTS);
    await press('Start cluster');
    await press('Call hang');
    await see('.kit-sentence', 'does not return');
    await press('Stop');
    expect(await page.locator('iframe').count()).toBe(0);
    await write('\nconst = 1;');
    await press('Start cluster');
    await see('.kit-sentence', 'Line 2: SyntaxError');
    await page.getByRole('radio', { name: 'Page views' }).press('Space');
    await press('Start cluster');
    await press('Call merge');
    await see('.play-result[data-outcome=returned]', 'merge');
    await close();
  });
});
