import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { checkStage } from '../course/lab/checker/check.ts';
import { STAGES } from '../course/lab/model.ts';
import { fragmentOf } from '../runner/link.ts';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, type Site, textOf, visit } from './browser.ts';
import { PROBED } from './lab/broken-rules.ts';
import { RELEASED_STORAGE, RELEASED_VERSIONS } from './lab/released-drafts.ts';
import { edited, mistake, reference, STARTER } from './lab/solutions.ts';

describeWith([CHROMIUM], 'the Raft lab in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  async function open(path: string) {
    const watched = await openPage(site, { viewport: { width: 360, height: 760 } });
    const { page } = watched;
    await visit(page, new URL(path, site.url).href);
    const lab = page.locator('.lab');
    const button = (name: string) => lab.getByRole('button', { name, exact: true });

    /** Replaces the code if any is given, and presses Check, all by keyboard. */
    async function start(code?: string): Promise<void> {
      await lab.getByRole('textbox').press('Control+a');
      if (code !== undefined) await page.keyboard.insertText(code);
      for (const key of ['Escape', 'Tab', 'Enter']) await page.keyboard.press(key);
    }

    async function check(code?: string): Promise<string> {
      await start(code);
      await page.locator('[data-verdict]').waitFor();
      return textOf(page, '.exercise-result');
    }

    const editorCode = async () => (await lab.locator('pre code').textContent()).trim();
    const expectCode = (code: string) => expect.poll(editorCode, { timeout: 60_000 }).toBe(code.trim());
    return { ...watched, button, start, check, editorCode, expectCode };
  }

  test('a reader carries one solution through all four stages, by keyboard on a phone', async () => {
    const { page, check, close } = await open('course/');
    await page.locator('main').getByRole('link', { name: 'Election', exact: true }).press('Enter');
    expect(await check()).toContain('Election Safety');

    for (const stage of STAGES) {
      await page.getByRole('heading', { name: `Raft lab ${stage}` }).waitFor();
      expect(await check(stage === 1 ? reference(4) : undefined)).toContain(`Stage ${stage} passed.`);
      expect(await overflow(page)).toBeLessThanOrEqual(0);
      await page.locator('.pager-link.next').press('Enter');
    }
    await page.getByRole('heading', { name: 'Raft lab: Interface' }).waitFor();
    await visit(page, `${site.url}course/`);
    await expect.poll(() => page.getByText('✓ Passed').count()).toBe(STAGES.length);
    await close();
  });

  test('a node that breaks a rule without violating a property gets advice that names the rule', async () => {
    const { page, check, close } = await open('course/lab/election.html');
    for (const title of [
      'Grants a vote for a lower term',
      'A heartbeat of a lower term resets the timer',
      'A candidate ignores the winner',
    ]) {
      const { code, rule } = PROBED.find((each) => each.title === title)!;
      expect(await check(code)).toContain(`Stage 1, rule ${rule}: `);
    }
    expect(await axe(page, 'main')).toEqual([]);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });

  test('a reader steps through Figure 8, which has the same events as under Node.js', async () => {
    const { page, button, check, close } = await open('course/lab/replication.html');
    const code = edited(mistake('Figure 8').code, ['lastApplied += 1;', "$& console.log('<b>applying', lastApplied);"]);
    const { steps, text } = checkStage({ code, stage: 2 });
    expect(await check(code)).toContain(text);

    await button('Next').focus();
    for (const step of steps.slice(1)) {
      await page.keyboard.press('Enter');
      const shown = await page.locator('.lab-player').textContent();
      for (const part of [step.text, step.received?.body ?? '', ...step.output]) expect(shown).toContain(part);
    }
    expect(await textOf(page, '.lab-sentence')).toContain('This violates State Machine Safety.');
    expect(await textOf(page, '.lab-messages')).toContain('<b>applying');
    expect(await textOf(page, '.lab-states')).toMatch(/leader\s+term \d.*✓/s);
    expect(await axe(page, 'main')).toEqual([]);
    expect(await overflow(page)).toBeLessThanOrEqual(0);

    await page.getByRole('group', { name: 'Space-time diagram' }).press('ArrowUp');
    expect(await textOf(page, '.lab-sentence')).toContain(`Event ${steps.length - 2} of`);
    await close();
  });

  test('broken code gets a verdict and stays in the editor, and a check can be stopped', async () => {
    const { page, button, start, check, editorCode, close } = await open('course/lab/election.html');
    expect(await check('// My node\nconst = 1;')).toMatch(/SyntaxError.*Line 2/s);
    expect(await check('// My node\nnull.x;')).toMatch(/No Exception.*TypeError.*Line 2/s);
    expect(await check('// My node\nfor (;;);')).toMatch(/Termination.*Line 2/s);
    expect(await check('// My node\nfor (;;) send(id, 1);')).toMatch(/Message Budget.*Line 2/s);
    expect(await check("// My node\nsend(id, 'x'.repeat(1e6));")).toMatch(/limit is 50,000.*Line 2/s);
    expect(await check(mistake('Fixed election timeout').code)).toMatch(/A Leader Emerges.*Hint:/s);

    const hanging = 'const split = (n) => n > 0 && split(n - 1) + split(n - 1); split(200);';
    await start(hanging);
    await page.getByRole('progressbar').waitFor();
    await button('Stop').press('Enter');
    expect(await page.locator('iframe').count()).toBe(0);
    expect(await check()).toContain('did not return');

    await page.reload();
    await expect.poll(editorCode, { timeout: 60_000 }).toBe(hanging);
    await close();
  });

  test('our solution or a file replaces the code, which can be restored, saved, and edited in two tabs', async () => {
    const { page, button, expectCode, close } = await open('course/lab/persistence.html');
    await expectCode(STARTER);

    const buffer = Buffer.from('\uFEFF// From a file\r\nlet é;', 'utf16le');
    await page.locator('.lab input[type=file]').setInputFiles({ name: 'node.js', mimeType: 'text/javascript', buffer });
    await expectCode('// From a file\nlet é;');
    await button('Start from our stage 2').press('Enter');
    await expectCode(reference(2));
    await visit(page, page.url());
    await button('Restore earlier code').press('Enter');
    await expectCode('// From a file\nlet é;');

    const [download] = await Promise.all([page.waitForEvent('download'), button('Save file').press('Enter')]);
    const chunks = await (await download.createReadStream()).toArray();
    expect(Buffer.concat(chunks).toString()).toBe('// From a file\nlet é;');

    const other = await page.context().newPage();
    await visit(other, new URL('course/lab/election.html', site.url).href);
    await other.locator('.lab').getByRole('textbox').fill('// From another tab');
    await expectCode('// From another tab');
    await close();
  });

  /** Opens a classmate's link in a browser that has the drafts of release 0.9.0. */
  async function openLink() {
    const opened = await open('course/lab/election.html');
    const { page, expectCode } = opened;
    await page.evaluate((items) => void Object.assign(localStorage, items), RELEASED_STORAGE);
    await page.reload();
    await expectCode(RELEASED_VERSIONS[0]);

    await page.goto(page.url() + fragmentOf({ blocks: ['// Theirs'], fields: { block: 'course/lab' } }));
    await expectCode('// Theirs');
    return { ...opened, editor: page.locator('.lab').getByRole('textbox') };
  }

  test('editing a link’s code, Reset and Undo reset keep every version, also those of release 0.9.0', async () => {
    const { page, editor, button, expectCode, close } = await openLink();
    await editor.fill('// Theirs, edited');
    await button('Reset').press('Enter');
    await editor.fill('// After the reset');
    await button('Undo reset').press('Enter');
    await page.reload();

    for (const code of ['// Theirs, edited', '// After the reset', ...RELEASED_VERSIONS]) {
      await expectCode(code);
      await button('Restore earlier code').press('Enter');
    }
    await close();
  });

  test('with full storage, the page says that the code is not saved, and the saved draft stays', async () => {
    const { page, editor, button, expectCode, close } = await openLink();
    await page.evaluate(() => {
      for (let size = 1 << 23; size > 0; size >>= 1) {
        try {
          localStorage.setItem('filler', (localStorage.getItem('filler') ?? '') + 'x'.repeat(size));
        } catch {
          // A smaller piece may still fit.
        }
      }
    });
    await editor.fill('// Short');
    expect(await textOf(page, '.lab-unsaved')).toContain('Your code is not saved');
    await button('Restore earlier code').press('Enter');
    await expectCode(RELEASED_VERSIONS[0]);
    await button('Restore earlier code').press('Enter');
    await expectCode(RELEASED_VERSIONS[1]);
    expect(await textOf(page, '.code-panel-bar')).toContain('cannot save your code');
    expect(await axe(page, 'main')).toEqual([]);

    await Promise.all([page.waitForEvent('dialog').then((dialog) => dialog.accept()), page.reload()]);
    await expectCode(RELEASED_VERSIONS[0]);
    await close();
  });

  test('a lack of progress shows the fields of status() as text, and ends with a folded event', async () => {
    const { page, button, check, close } = await open('course/lab/replication.html');
    await check(edited(mistake('Never backs up').code, ['nextIndex, matchIndex', "$&, '<i>': '<b>'.repeat(99)"]));
    await button('Last').press('Enter');
    expect(await textOf(page, '.lab-sentence')).toMatch(/repeat for \d+ events/);
    expect(await textOf(page, '.lab-fields')).toMatch(/commitIndex: \d.*nextIndex: \{ n\d: 2.*<i>: '<b><b>/s);
    expect(await axe(page, 'main')).toEqual([]);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });

  test('an exercise loads none of the lab’s code, and a stage loads the checker only for a check', async () => {
    const isLab = (path: string) => /lab|Counterexample/i.test(path.split('/').at(-1).split('.')[0]);
    const exercise = await open('course/raft.html');
    expect(exercise.requests.filter(isLab)).toEqual([]);
    await exercise.close();

    const stage = await open('course/lab/election.html');
    expect(stage.requests.filter((path) => /\/(lab|sim|CounterexamplePlayer)\./.test(path))).toEqual([]);
    await stage.close();
  });
});
