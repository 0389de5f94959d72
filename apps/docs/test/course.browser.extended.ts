import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, type Site, textOf, visit } from './browser.ts';
import { ANSWERS, blocksOf } from './course-answers.ts';

describeWith([CHROMIUM], 'the course in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  async function open(path: string) {
    const watched = await openPage(site, { viewport: { width: 360, height: 760 } });
    const { page } = watched;
    await visit(page, new URL(path, site.url).href);

    /** Replaces the code if any is given, and presses Check, all by keyboard. */
    async function check(code?: string): Promise<string> {
      await page.locator('.exercise').getByRole('textbox').press('Control+a');
      if (code !== undefined) await page.keyboard.insertText(code);
      for (const key of ['Escape', 'Tab', 'Enter']) await page.keyboard.press(key);
      await page.locator('[data-verdict]').waitFor();
      return textOf(page, '.exercise-result');
    }
    const follow = (name: string) => page.locator('main').getByRole('link', { name, exact: true }).press('Enter');
    return { ...watched, check, follow };
  }

  test('a reader solves every exercise by keyboard on a phone, and keeps their code and progress', async () => {
    const { page, check, follow, close } = await open('');
    await follow('Take the course');
    await page.getByText('solved 0 of 10').waitFor();
    for (const [name, { starter }] of Object.entries(ANSWERS)) {
      await page.locator(`.pager-link.next[href$="${name}.html"]`).press('Enter');
      await page.locator(`.vp-doc[class*="_course_${name}"]`).waitFor();
      expect(await check()).toMatch(starter);
      for (const summary of await page.locator('main summary').all()) await summary.press('Enter');
      expect(await axe(page, 'main'), name).toEqual([]);
      expect(await overflow(page), name).toBeLessThanOrEqual(0);
      expect(await check(blocksOf(name).solution)).toContain('Solved.');
    }

    await page.reload();
    expect(await check()).toContain('Solved.');
    await follow('your progress');
    await page.getByText('solved 10 of 10').waitFor();
    await close();
  });

  test('an endless loop is stopped with its output, errors have their line, and a solution passes afterwards', async () => {
    const { page, check, close } = await open('course/cap.html');
    expect(await check("export function accounts(n) { for (;;) console.log('<b>', n); }")).toMatch(
      /Accounts.*endless loop.*<b> 5.*Later output/s,
    );
    expect(await check('for (;;);')).toContain('endless loop');
    expect(await page.locator('iframe').count()).toBe(0);
    expect(await check('// My answer\nconst = 1;')).toMatch(/SyntaxError.*Line 2/s);
    expect(await check('// My answer\nexport const accounts = (n) => accounts(n);')).toMatch(/RangeError.*Line 2/s);
    expect(await check(blocksOf('cap').solution)).toContain('Solved.');
    await close();
  });

  test('one function’s output does not hide the next one’s', async () => {
    const { check, close } = await open('course/consistent-hashing.html');
    const code = blocksOf('consistent-hashing').solution.replace(/function (\w+).*/g, "$& console.log('in $1');");
    expect(await check(code)).toMatch(/Later output of owner is not shown.*in pointsOf/s);
    await close();
  });

  test('Tab indents while editing and otherwise moves on, and a reset can be undone after more typing', async () => {
    const { page, close } = await open('course/cap.html');
    const exercise = page.locator('.exercise');
    const editor = exercise.getByRole('textbox');
    const button = (name: string) => exercise.getByRole('button', { name, exact: true });
    const code = () => exercise.locator('pre code').textContent();

    await editor.press('Control+a');
    for (const key of ['Delete', 'Tab', 'Tab']) await page.keyboard.press(key);
    await page.keyboard.type('// my work');
    expect(await code()).toBe('    // my work');

    for (const key of ['Escape', 'Tab', 'Shift+Tab', 'Shift+Tab', 'Tab', 'Tab']) await page.keyboard.press(key);
    expect(await page.evaluate(() => document.activeElement.textContent)).toBe('Check');
    expect(await code()).toBe('    // my work');

    await button('Reset').press('Enter');
    await editor.press('x');
    await button('Undo reset').press('Enter');
    expect(await code()).toBe('    // my work');
    await close();
  });

  test('an exception names the hash function as the exercise does', async () => {
    const { check, close } = await open('course/consistent-hashing.html');
    const code = blocksOf('consistent-hashing').solution.replace('return Array', "throw new Error('no'); $&");
    expect(await check(code)).toContain("pointsOf('cache-1', hash) threw");
    await close();
  });

  test('a shared solution runs only after a click, and is not saved as the recipient’s work', async () => {
    const author = await open('course/cap.html');
    await author.check(blocksOf('cap').solution);
    await author.page.getByRole('button', { name: 'Copy link' }).press('Enter');
    await author.page.waitForURL(/#code=/);
    const { page, check, requests, close } = await open(author.page.url());
    await author.close();

    await page.locator('.exercise').getByRole('textbox').getByText('majority').first().waitFor();
    expect(requests.filter((path) => path.includes('/worker.'))).toEqual([]);
    expect(await check()).toContain('Solved.');
    expect(await page.evaluate(() => Object.keys(localStorage).join())).not.toContain('dsys');
    await close();
  });

  test('a link to a rule opens the line that declares it', async () => {
    const { page, follow, close } = await open('course/paxos.html');
    await follow('onPrepare');
    expect(await textOf(page, '.source-listing :target')).toContain('function onPrepare(');
    await close();
  });
});
