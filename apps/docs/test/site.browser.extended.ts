import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { demos, guides } from '../.vitepress/pages.ts';
import { DOCS } from '../build/paths.ts';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, type Site, textOf, visit } from './browser.ts';

/** One guide per group, and those with figures. The other guides have the same kinds of content. */
const GUIDES = guides().filter(
  ({ url, group }, i, all) =>
    all.findIndex((other) => other.group === group) === i ||
    /<svg|<script|class="term"/.test(readFileSync(join(DOCS, url.replace(/html$/, 'md')), 'utf8')),
);
const PAGES = [
  'index.html',
  'demos/index.html',
  'course/index.html',
  'course/raft.html',
  ...[...GUIDES, ...demos()].map(({ url }) => url.slice(1).replace(/\/$/, '/index.html')),
  'reference/index.html',
  'reference/hashring/index.html',
  'reference/hashring/classes/Ring.html',
  'reference/hashring/functions/diff.html',
  'reference/raft/service/functions/replicate.html',
  'examples/index.html',
  'examples/cron-job.html',
  'source/docs/decisions/0008-wal-format.html',
  'source/packages/wal/test/mutants-ts.html',
];

describeWith([CHROMIUM], 'the site in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  /** One page of each kind. */
  const KINDS = ['index.html', 'guide/hash-ring.html', 'demos/raft/index.html', 'reference/hashring/classes/Ring.html'];
  const RICH = ['index.html', 'demos/hashring/index.html', 'reference/hashring/classes/Ring.html'];

  /** Loads a page in each colour scheme, and looks at it narrow and wide. Returns what is wrong. */
  async function look(path: string, isRich: boolean): Promise<string[]> {
    const found: string[] = [];
    for (const colorScheme of ['light', 'dark'] as const) {
      let where = `${path}, ${colorScheme}`;
      try {
        const { page, close } = await openPage(site, { colorScheme, viewport: { width: 360, height: 800 } });
        await visit(page, site.url + path);
        if (!(await page.locator('h1').first().isVisible())) found.push(`${where}: no heading`);
        const isDark = (await page.locator('html.dark').count()) > 0;
        if (isDark !== (colorScheme === 'dark')) found.push(`${where}: wrong colour scheme`);

        for (const width of [360, 1400]) {
          where = `${path}, ${colorScheme}, ${width} px`;
          await page.setViewportSize({ width, height: 800 });
          if ((await overflow(page)) > 0) found.push(`${where}: wider than the window`);
          // The findings of axe depend on the colours and on the width, so two of the four appearances cover both.
          if (isRich || (width === 360) === (colorScheme === 'light'))
            for (const violation of await axe(page)) found.push(`${where}: ${violation}`);
        }
        await close();
      } catch (cause) {
        throw new Error(`${where}: ${cause}`, { cause });
      }
    }
    return found;
  }

  const TITLE = 'fit 360 and 1,400 px in light and dark mode, with no console output or axe violations';

  test(`pages of each kind ${TITLE}`, async () => {
    expect((await Promise.all(KINDS.map((path) => look(path, false)))).flat()).toEqual([]);
  });

  test(`all pages ${TITLE}`, { timeout: 1_200_000 }, async () => {
    const found: string[] = [];
    const left = [...PAGES];
    const worker = async (): Promise<void> => {
      for (let path = left.shift(); path !== undefined; path = left.shift())
        found.push(...(await look(path, RICH.includes(path))));
    };
    // Three at a time: a page spends half of its time waiting for itself.
    await Promise.all([worker(), worker(), worker()]);
    expect(found).toEqual([]);
  });

  test("the landing page follows a change of the system's colour scheme", async () => {
    const { page, close } = await openPage(site, { colorScheme: 'light' });
    await visit(page, site.url);
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      // A page learns of the change only when it renders, and a screenshot makes it render.
      await page.screenshot();
      await page.waitForSelector(colorScheme === 'dark' ? 'html.dark' : 'html:not(.dark)');
    }
    await close();
  });

  test('links lead from page to page under any path, and a page can be opened right at its address', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url);
    await page.click('.landing .packages a[href*="reference/hashring/"]');
    await page.waitForURL(`${site.url}reference/hashring/`);
    await page.click('.main-api a:has(:text-is("Ring"))');
    await page.waitForURL(`${site.url}reference/hashring/classes/Ring.html`);
    await page.waitForSelector('.VPSidebar >> text=All packages');
    await page.reload({ waitUntil: 'networkidle' });
    expect(await textOf(page, 'h1')).toContain('Ring');
    await page.click('.VPNavBar >> text=Demos');
    await page.waitForURL(`${site.url}demos/`);
    await page.click('.gallery a[href$="/hashring/"]');
    await page.waitForURL(`${site.url}demos/hashring/`);
    await page.waitForSelector('.kit');
    await close();
  });

  test('the groups of the sidebar open by keyboard, and every demo has a thumbnail on the landing page', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url);
    expect(await page.locator('.gallery a:has(svg > *)').count()).toBe(demos().length);
    expect(await page.locator('.gallery a').first().getAttribute('href')).toContain('/demos/hashring/');
    await visit(page, `${site.url}guide/getting-started.html`);
    const groups = page.locator('.VPSidebarItem.level-0');
    expect(await groups.locator('> .item .text').allTextContents()).toEqual([
      'Start',
      'Hash ring',
      'Sketches',
      'Replicated services',
      'Key-value store and locks',
      'Operations',
      'Quorum store and PBFT',
      'Testing',
      'See also',
    ]);

    await visit(page, `${site.url}guide/cap.html`);
    expect(await textOf(page, '.VPNavBar a.active')).toBe('Course');
    const consensus = groups.filter({ hasText: /^Consensus/ });
    await consensus.getByRole('button').first().press('Enter');
    await consensus.locator('.level-1').getByRole('button').first().press('Enter');
    await consensus.locator('a[href*="/demos/paxos/"]').press('Enter');
    await page.waitForSelector('#related-pages');
    expect(await textOf(page, '#related-pages')).toBe('More in Consensus');
    expect(await textOf(page, '#related-pages + ul')).toContain('Demo: Raft');
    await close();
  });

  test('the first thing a keyboard reaches is the way past the navigation', async () => {
    const { page, close } = await openPage(site);
    await visit(page, `${site.url}guide/hash-ring.html`);
    await page.keyboard.press('Tab');
    expect(await page.evaluate(() => document.activeElement?.textContent?.trim())).toBe('Skip to content');
    await page.keyboard.press('Enter');
    expect(new URL(page.url()).hash).toBe('#VPContent');
    await close();
  });

  test('focus can be seen on everything that takes it', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url);
    const unseen: string[] = [];
    for (let i = 0; i < 25; i++) {
      await page.keyboard.press('Tab');
      const found = await page.evaluate(() => {
        const element = document.activeElement!;
        const { outlineStyle, outlineWidth } = getComputedStyle(element);
        return element === document.body || (outlineStyle !== 'none' && parseFloat(outlineWidth) >= 2)
          ? ''
          : element.outerHTML.slice(0, 120);
      });
      if (found) unseen.push(found);
    }
    expect(unseen).toEqual([]);
    await close();
  });

  test('the text is readable without JavaScript', async () => {
    const { page, close } = await openPage(site, { javaScriptEnabled: false });
    for (const path of PAGES) {
      await page.goto(site.url + path);
      expect(await page.locator('h1').first().isVisible(), path).toBe(true);
    }
    await close();
  });

  test('nothing moves for a reader who asked for that', async () => {
    const { page, close } = await openPage(site, { reducedMotion: 'reduce' });
    await visit(page, site.url);
    const moving = await page.evaluate(
      () =>
        [...document.querySelectorAll('*')].filter((element) => {
          const { transitionDuration, animationDuration } = getComputedStyle(element);
          return [transitionDuration, animationDuration].some((list) =>
            list.split(',').some((one) => parseFloat(one) > 0.001),
          );
        }).length,
    );
    expect(moving).toBe(0);
    await close();
  });

  test('the landing page removes a node from its ring and adds it again', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url);
    await page.click('text=Remove node 3');
    expect(await textOf(page, '.landing figcaption')).toMatch(
      /Only its keys move\. With “hash mod n”, (79|80)\.\d % would move/,
    );
    await page.click('text=Add node 3 again');
    expect(await page.locator('.landing svg .big').textContent()).toBe('5 nodes');
    await close();
  });

  test.each(['nowhere.html', 'guide/no/where'])('%s shows a styled not-found page that links home', async (path) => {
    const { page, requests } = await openPage(site);
    await visit(page, site.url + path);
    expect(await textOf(page, 'body')).toContain('404');
    expect(requests.filter((each) => each.includes('/assets/'))).toEqual([]);
    expect(await page.locator('.NotFound').evaluate((box) => getComputedStyle(box).textAlign)).toBe('center');
    await page.click('.NotFound a');
    await page.waitForSelector('.landing');
    await page.context().close();
  });
});
