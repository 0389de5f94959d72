import { readdirSync, readFileSync } from 'node:fs';
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { digestOf } from '../demos/kit/replay.ts';
import { decodeRun } from '../demos/kit/run.ts';
import { demoOf } from '../demos/player/scene.ts';
import { raftScene } from '../demos/raft/scene.ts';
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

const demo = demoOf(raftScene);
const PATH = 'demos/raft/index.html';

describeWith([CHROMIUM], 'Raft in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  const press = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

  test('the tour says what the client of the deposed leader is told', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await page.getByRole('button', { name: 'Heal' }).first().press('Enter');
    const captions: string[] = [];
    for (let move = 0; move < 8; move++) {
      await page.keyboard.press('f');
      captions.push(await textOf(page, '.kit-sentence'));
    }
    expect(captions.join()).toContain('Its client is told that the write failed.');
    await close();
  });

  test('on a phone, one key press shows an election, a commit and a failover within a minute', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 760 } });
    await visitWithoutTime(page, site.url + PATH);
    const picture = (await page.locator('.player-picture svg').boundingBox())!;
    expect(picture.y, 'the picture begins on the first screen').toBeLessThan(500);
    expect(
      await page.locator('.kit-more[open], .player-card button:visible').count(),
      'open parts and node buttons',
    ).toBe(0);
    await page.getByRole('button', { name: 'Play' }).press('Enter');
    expect(await page.locator('.timer.running').count()).toBe(3);
    const roles = () => page.locator('.player-node .role').allTextContents();
    await page.clock.runFor(2_000);
    expect(await page.locator('.player-frame.travels').count(), 'a broadcast travels together').toBe(2);
    await page.clock.runFor(6_000);
    expect(await roles()).toEqual(['leader', 'follower', 'follower']);
    await page.clock.runFor(18_000);
    expect(await roles()).toEqual(['down', 'follower', 'leader']);
    expect(await page.locator('.raft-logs [data-node=n3] .committed b').allTextContents()).toContain('a');
    await page.clock.runFor(34_000);
    expect(await textOf(page, '.kit-sentence')).toContain('All logs match');
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });

  test('Play continues a run that was begun by hand, and runs until the election after a partition', async () => {
    const { page, close } = await openPage(site);
    await visitWithoutTime(page, site.url + PATH);
    await openParts(page);
    await press(page, 'Time out n1');
    await pressPlay(page);
    const roles = () => page.locator('.player-node .role').allTextContents();
    expect(await roles()).toEqual(['leader', 'follower', 'follower']);
    expect(await textOf(page, '.kit-event')).toMatch(/^Event/);

    await press(page, 'Run until idle');
    await page.getByRole('group', { name: 'Cut between' }).getByLabel('n1').press('Space');
    await press(page, 'Both ways');
    await pressPlay(page);
    expect(await textOf(page, '.kit-sentence')).toContain('becomes leader of term 3');
    await close();
  });

  test.each([
    [360, 760],
    [1280, 720],
  ])('at %i px, the logs stay in sight, and no bar covers the focused button of a node', async (width, height) => {
    const { page, close } = await openPage(site, { viewport: { width, height }, reducedMotion: 'reduce' });
    await visit(page, site.url + PATH);
    await openParts(page);
    await page.locator('.player-pinned').waitFor();
    const buttons = page.locator('.player-card button:enabled');
    await buttons.last().focus();
    for (let left = await buttons.count(); left > 0; left--) {
      const [bar, logs, focused] = await Promise.all(
        ['.kit-now', '.raft-logs', ':focus'].map(async (selector) => (await page.locator(selector).boundingBox())!),
      );
      expect(logs!.y).toBeGreaterThanOrEqual(bar!.y + bar!.height - 1);
      expect(focused!.y).toBeGreaterThanOrEqual(logs!.y + logs!.height);
      expect(focused!.y).toBeLessThan(height);
      await page.keyboard.press('Shift+Tab');
    }
    await close();
  });

  test('the keyboard jumps to a chapter and doubles the speed; a click on a node opens its controls', async () => {
    const { page, close } = await openPage(site);
    await visitWithoutTime(page, site.url + PATH);
    await page.getByRole('list', { name: 'Guided tour' }).getByRole('button', { name: 'Crash' }).press('Enter');
    expect(await textOf(page, '.kit-sentence')).toContain('The leader crashes');
    await page.getByRole('combobox', { name: 'Speed' }).press('ArrowDown');
    await page.getByRole('button', { name: 'Play' }).press('Enter');
    await page.clock.runFor(1_300);
    expect(await textOf(page, '.kit-sentence')).toContain('n3 times out');
    await page.locator('.player-node').first().click();
    await page.keyboard.press('Enter');
    expect(await textOf(page, '.kit-sentence')).toContain('n1 restarts');
    await close();
  });

  test('a link to a broken variant shows a banner, and a conclusion at its end', async () => {
    const { page, close } = await openPage(site);
    await visit(page, `${site.url}${PATH}#goal-lose`);
    expect(await textOf(page, '.player-banner')).toContain('This protocol is deliberately broken');
    expect(await textOf(page, '.player-banner')).not.toContain('Conclusion');
    await page.getByRole('button', { name: 'Play' }).focus();
    for (let i = 0; i < 39; i++) await page.keyboard.press('f');
    expect(await textOf(page, '.player-banner')).toContain('Conclusion: a later leader can overwrite');
    expect(await page.locator('.raft-logs [data-node=n1] .stored').count(), 'entries on the disk of n1').toBe(3);
    await press(page, 'Use the correct protocol');
    expect(await page.locator('.player-banner').count()).toBe(0);
    await close();
  });

  test('with reduced motion, Play shows the events without animation', async () => {
    const { page, close } = await openPage(site, { reducedMotion: 'reduce' });
    await visitWithoutTime(page, site.url + PATH);
    await page.getByRole('button', { name: 'Play' }).click();
    for (let i = 0; i < 10 && (await page.locator('.player-frame.travels').count()) === 0; i++)
      await page.clock.runFor(1_000);
    const name = await page
      .locator('.player-frame.travels')
      .first()
      .evaluate((dot) => getComputedStyle(dot).animationName);
    expect(name).toBe('none');
    await close();
  });

  test('five clicks elect a leader, and switching variants restarts the run', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await openParts(page);
    await press(page, 'Time out n1');
    await press(page, 'Disk flushes n1');
    await press(page, 'Deliver RequestVote, term 2 from n1 to n2');
    await press(page, 'Disk flushes n2');
    await press(page, 'Deliver vote, term 2 from n2 to n1');
    expect(await textOf(page, '[aria-label="Node n1"] h2')).toContain('leader');
    expect(await textOf(page, '[data-goal=elect]')).toContain('Reached by event 5');
    expect(await page.locator('.raft-logs [data-node=n1] td b').count()).toBe(2);
    await page.getByLabel('five nodes').check();
    expect(await page.locator('.player-card').count()).toBe(5);
    expect(await textOf(page, '.kit-event')).toBe('The start');
    await close();
  });

  test('the variant that forgets its vote breaks Election Safety, which is shown where it is stated', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 800 } });
    await visit(page, site.url + PATH);
    await openParts(page);
    await page.getByLabel('it forgets its vote').check();
    for (const name of [
      'Time out n1',
      'Disk flushes n1',
      'Deliver RequestVote, term 2 from n1 to n2',
      'Disk flushes n2',
      'Crash n2',
      'Restart n2',
      'Time out n3',
      'Disk flushes n3',
      'Deliver RequestVote, term 2 from n3 to n2',
      'Disk flushes n2',
      'Deliver vote, term 2 from n2 to n1',
      'Deliver vote, term 2 from n2 to n3',
    ])
      await press(page, name);
    expect(await textOf(page, '.player-verdict')).toContain('In term 2 both n1 and n3 lead.');
    expect(await textOf(page, '.raft-properties .broken')).toContain('Election Safety (broken)');
    await close();
  });

  test('a stroke across the picture is a partition; the menu does the same by keyboard, and one way', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await openParts(page);
    const svg = page.locator('.player-picture svg');
    await svg.scrollIntoViewIfNeeded();
    const { x, y, width, height } = (await svg.boundingBox())!;
    await page.mouse.move(x + 20, y + height * 0.42);
    await page.mouse.down();
    await page.mouse.move(x + width - 20, y + height * 0.42, { steps: 4 });
    await page.mouse.up();
    expect(await textOf(page, '.kit-sentence')).toBe('A partition: n1 on one side, n2 and n3 on the other.');
    expect(await page.locator('.player-link.cut').count()).toBe(4);
    await press(page, 'Heal all');
    expect(await page.locator('.player-link.cut').count()).toBe(0);
    await page.getByRole('group', { name: 'Cut between' }).getByLabel('n2').focus();
    await page.keyboard.press('Space');
    await page.getByRole('button', { name: 'Only from n2' }).focus();
    await page.keyboard.press('Enter');
    expect(await textOf(page, '.kit-sentence')).toBe('Nothing gets from n2 to n1 and n3 any more.');
    await close();
  });

  test('touch input draws a cut once drawing mode is on', async () => {
    const { page, close } = await openPage(site, {
      viewport: { width: 360, height: 800 },
      hasTouch: true,
      isMobile: true,
    });
    await visit(page, site.url + PATH);
    await openParts(page);
    await page.getByLabel('Draw by touch').tap();
    const svg = page.locator('.player-picture svg');
    await svg.scrollIntoViewIfNeeded();
    const { x, y, width, height } = (await svg.boundingBox())!;
    const client = await page.context().newCDPSession(page);
    const touch = (type: string, points: readonly { x: number; y: number }[]) =>
      client.send('Input.dispatchTouchEvent', { type, touchPoints: points } as never);
    // Draw from above, between n1 and n2, down to the left of n2. This cuts the links to n2.
    const [top, bottom] = [
      { x: x + width * 0.5, y: y + height * 0.98 },
      { x: x + width * 0.97, y: y + height * 0.3 },
    ];
    await touch('touchStart', [top]);
    for (const share of [0.25, 0.5, 0.75, 1])
      await touch('touchMove', [{ x: top.x + (bottom.x - top.x) * share, y: top.y + (bottom.y - top.y) * share }]);
    await touch('touchEnd', []);
    expect(await textOf(page, '.kit-sentence')).toContain('A partition');
    await close();
  });

  test('a message that is clicked can be delivered, copied, lost and delayed', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await openParts(page);
    await press(page, 'Time out n1');
    await press(page, 'Disk flushes n1');
    const pick = (name: string) => page.locator('.player-picked').getByRole('button', { name });
    await page.locator('.player-frame circle').first().click();
    await pick('Delay').click();
    expect(await textOf(page, '.kit-sentence')).toContain('is delayed');
    await pick('Release').click();
    await pick('Deliver a copy').click();
    expect(await textOf(page, '.kit-sentence')).toContain('votes for n1');
    expect(await textOf(page, '.player-narration')).toContain('a duplicate is still in flight');
    await pick('Lose').click();
    expect(await textOf(page, '.kit-sentence')).toContain('is lost');
    await close();
  });

  test('an unreadable link shows an error, and the run continues', async () => {
    const { page, close } = await openPage(site);
    await visit(page, `${site.url}${PATH}#run=%`);
    expect(await textOf(page, '.kit-error')).toContain('This link is damaged');
    await openParts(page);
    await press(page, 'Time out n1');
    await page.evaluate(() => {
      location.hash = '#run=broken';
    });
    await page.waitForSelector('.kit-error');
    await press(page, 'Run until idle');
    expect(await textOf(page, '.player-on span')).toContain('n1 is now leader');
    await page.click('.VPNavBar >> text=Guide');
    await page.waitForURL(/guide/);
    await close();
  });

  test('a way to each goal is laid out, and stepped through', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await openParts(page);
    await page.locator('[data-goal=figure-8] summary').click();
    await page.locator('[data-goal=figure-8] button').click();
    expect(await textOf(page, '.kit-event')).toMatch(/^The start of \d+$/);
    expect(await textOf(page, '[data-goal=figure-8]')).toContain('The solution is loaded');
    expect(await textOf(page, '.kit-sentence')).toMatch(/^\d+ events are loaded\. Press Play\.$/);
    await press(page, 'Forward');
    expect(await textOf(page, '.kit-sentence')).toContain('n1 becomes a candidate');
    await close();
  });

  test('members change by keyboard alone, and the joint configuration is drawn with both its majorities', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 390, height: 844 } });
    await visit(page, site.url + PATH);
    await openParts(page);
    const key = async (name: string): Promise<void> => {
      await page.getByRole('button', { name, exact: true }).focus();
      await page.keyboard.press('Enter');
    };
    expect(await page.locator('.player-card').count()).toBe(3);
    await key('Time out n1');
    await key('Run until idle');
    expect(await textOf(page, '.raft-decisions')).toContain('3 of 3: a majority');
    await key('Replace n3 by n4');
    expect(await page.locator('.player-card').count()).toBe(4);
    await key('Run until idle');
    expect(await textOf(page, '[aria-label="Node n3"] h2')).toContain('not a member');
    // Back from the end, to where both halves decide.
    const halves = page.locator('.raft-half');
    for (let i = 0; i < 100 && (await halves.count()) < 2; i++) await page.keyboard.press('b');
    expect(await halves.allInnerTexts()).toEqual([
      expect.stringMatching(/^new.*n4/s),
      expect.stringMatching(/^old.*n3/s),
    ]);
    await close();
  });

  test('disk corruption puts a node in recovery, and a leader repairs it', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await openParts(page);
    const quiet = 'Run until idle';
    for (const name of ['Time out n1', quiet, 'Propose a n1', quiet, 'Crash n2', 'Corrupt a record n2', 'Restart n2'])
      await press(page, name);
    expect(await textOf(page, '[aria-label="Node n2"] h2')).toContain('recovering');
    expect(await textOf(page, '.raft-decisions')).toContain('n2 is recovering');
    for (const name of [quiet, 'Heartbeat n1', quiet, 'Heartbeat n1', quiet]) await press(page, name);
    expect(await textOf(page, '[aria-label="Node n2"] h2')).toContain('follower');
    expect(await textOf(page, '[data-goal=repair]')).toContain('Reached');
    await close();
  });

  test('after Crash or Restart by keyboard, the focus stays on that node', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await openParts(page);
    for (const name of ['Crash n2', 'Restart n2']) {
      await page.getByRole('button', { name, exact: true }).press('Enter');
      expect(await page.locator(':focus').getAttribute('aria-label')).toBe('Node n2');
      await page.keyboard.press('Tab');
      expect(await page.locator('[aria-label="Node n2"] button:focus').count()).toBe(1);
    }
    await close();
  });

  test('after the tour’s Heal chapter, one solution after the other loads', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await press(page, 'Heal');
    await openParts(page);
    for (const id of ['move', 'repair', 'figure-8', 'move', 'repair']) {
      const goal = page.locator(`[data-goal=${id}]`);
      if (!(await goal.getByRole('button').isVisible())) await goal.locator('summary').click();
      await goal.getByRole('button').click();
      expect(await goal.innerText()).toContain('The solution is loaded');
      expect(await page.locator('.kit-error').count()).toBe(0);
    }
    await close();
  });

  test('a guide links to a loaded solution, and a plausible failed attempt is explained', async () => {
    const { page, close } = await openPage(site);
    await visit(page, `${site.url}guide/raft.html`);
    await page.getByRole('link', { name: 'Step through it' }).click();
    await page.waitForSelector('.kit-event');
    await openParts(page);
    expect(await textOf(page, '.kit-event')).toMatch(/^The start of \d+$/);
    expect(await textOf(page, '[data-goal=move]')).toContain('The solution is loaded');
    await visit(page, `${site.url}${PATH}?try`);
    await openParts(page);
    const quiet = 'Run until idle';
    for (const name of ['Time out n1', quiet, 'Propose a n1', quiet, 'Crash n1', 'Time out n2', quiet])
      await press(page, name);
    expect(await textOf(page, '[data-goal=lose]')).toContain('A good try: n2 was elected');
    await close();
  });

  test('each link that was sent once shows what it showed when it was made', async () => {
    const folder = new URL('raft-runs/', import.meta.url);
    const { page, close } = await openPage(site);
    for (const name of readdirSync(folder)) {
      const { link, sentence } = JSON.parse(readFileSync(new URL(name, folder), 'utf8')) as Record<string, string>;
      await visit(page, `${site.url}${PATH}#run=${link}`);
      await openParts(page);
      // The page, built and in a browser, is where the sources are, in Node.
      const digest = digestOf(demo, decodeRun(link!, demo));
      await expect.poll(() => textOf(page, '.kit-share code'), { message: name, timeout: 60_000 }).toBe(digest);
      expect(await textOf(page, '.player-narration span')).toBe(sentence);
    }
    await close();
  });

  test('after a crash, Reset leaves nothing loaded, and the tour starts', async () => {
    const { page, close } = await openPage(site);
    await visitWithoutTime(page, site.url + PATH);
    const intro = await textOf(page, '.kit-sentence');
    await page.locator('.player-controls summary').press('Enter');
    await page.getByRole('button', { name: 'Crash n1' }).press('Enter');
    await page.getByRole('button', { name: 'Reset' }).press('Enter');
    expect(await textOf(page, '.kit-sentence')).toBe(intro);
    expect(new URL(page.url()).hash).toBe('');

    await page.getByRole('button', { name: 'Forward' }).press('Enter');
    expect(await textOf(page, '.kit-event')).toMatch(/^Step 1 of/);
    await close();
  });
});
