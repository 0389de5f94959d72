/** What the reader has done stays: goals, runs, answers and solved exercises. */
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openParts, openSite, type Site, textOf, visit } from './browser.ts';
import { edit } from './code-blocks.ts';
import { blocksOf } from './course-answers.ts';

describeWith([CHROMIUM], 'the reader’s progress in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  async function open(path: string) {
    const watched = await openPage(site);
    await visit(watched.page, site.url + path);
    return watched;
  }

  test('a goal survives another variant, and a run survives a heading’s anchor and a reload', async () => {
    const { page, close } = await open('demos/paxos/#goal-duel');
    await openParts(page);
    await page.locator('.kit-history .kit-step').last().press('Enter');
    await page.locator('[name=variant][value=grid]').press('Space');
    await page.getByRole('button', { name: 'Forward' }).press('Enter');
    await page.locator('h2 .header-anchor').first().press('Enter');
    await page.waitForURL(/#run=/);
    await page.reload();
    await page.locator('[data-goal=duel].reached').waitFor({ state: 'attached' });
    expect(await textOf(page, '.kit-event')).toBe('Event 1 of 1');
    await close();
  });

  test.each([
    ['raft', 'figure-8'],
    ['caspaxos', 'collide'],
  ])(
    'in %s, a solution that is shown but not played reaches no goal, also after a reload and Reset',
    async (demo, id) => {
      const { page, close } = await open(`demos/${demo}/`);
      await openParts(page);
      await page.locator(`[data-goal=${id}] summary`).press('Enter');
      await page.locator(`[data-goal=${id}] button`).press('Enter');
      expect(await textOf(page, `[data-goal=${id}]`)).toContain('The solution is loaded');
      expect(await page.locator(`[data-goal=${id}] button:focus`).count()).toBe(1);
      expect(await page.locator('.kit-goals .reached').count()).toBe(0);

      await page.waitForURL(/#run=/);
      await page.reload();
      await page.getByText(/events are loaded/).waitFor();
      await page.getByRole('button', { name: 'Reset' }).press('Enter');
      expect(await page.locator('.kit-goals .reached').count()).toBe(0);
      await close();
    },
  );

  test.each([
    ['an exercise', 'course/cap.html', '.exercise'],
    ['the playground', 'demos/playground/', '.code-panel'],
    ['a code block', 'guide/hash-ring.html', 'div:has(> .run-bar)'],
  ])('typing in a second tab does not erase the code of %s', async (_, path, selector) => {
    const { page, close } = await open(path);
    const other = await page.context().newPage();
    const [first, second] = [page, other].map((tab) => tab.locator(selector).first());
    await edit(first, '// Earlier');
    await visit(other, site.url + path);
    await second.getByRole('textbox').filter({ hasText: '// Earlier' }).waitFor();

    await edit(first, '// My work');
    await second.getByRole('textbox').filter({ hasText: '// My work' }).press('Control+End');
    await other.keyboard.type('!');

    await page.reload();
    await first.getByRole('textbox').filter({ hasText: '// My work!' }).waitFor();
    await close();
  });

  test('“Which one do I need?” keeps its answers after Back', async () => {
    const { page, close } = await open('guide/which-one.html');
    await page.locator('.which input').first().press('Space');
    await visit(page, `${site.url}course/`);
    await page.goBack();
    await page.locator('.which input:checked').waitFor();
    expect(await page.locator('.which input').first().isChecked()).toBe(true);
    await close();
  });

  test('a double click checks an exercise, which stays solved after a reload and an undone clearing', async () => {
    const { page, close } = await open('course/cap.html');
    await edit(page.locator('.exercise'), blocksOf('cap').solution);
    await page.getByRole('button', { name: 'Check', exact: true }).dblclick();
    await page.locator('[data-verdict=solved]').waitFor();
    await page.reload();
    await page.getByText('You have solved this exercise.').waitFor();

    await visit(page, `${site.url}course/`);
    await page.getByRole('button', { name: 'Clear progress' }).dblclick();
    expect(await textOf(page, '.course-progress')).toContain('solved 0 of 10');
    await page.getByRole('button', { name: 'Undo' }).press('Enter');
    await page.reload();
    await page.getByText('solved 1 of 10').waitFor();
    await close();
  });
});
