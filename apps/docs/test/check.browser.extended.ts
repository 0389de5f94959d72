/** *Check a history*, by mouse and by keyboard, in the built site. */
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, type Site, textOf, visit } from './browser.ts';

const PATH = 'demos/check/index.html';

type Call = readonly [process: unknown, f: string, value: unknown];

/** A history in which each call ends before the next begins. */
const ndjsonOf = (...calls: Call[]): string =>
  calls
    .flatMap(([process, f, value]) =>
      ['invoke', 'ok'].map((type) =>
        JSON.stringify({ process, type, f, value: type === 'invoke' && /read|get/.test(f) ? null : value }),
      ),
    )
    .join('\n');

async function reload(page: Page): Promise<void> {
  await page.reload();
  await page.locator('.check-verdict').waitFor();
}

describeWith([CHROMIUM], 'check a history, in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('an edge is dragged until the history is legal, judged as it moves; the link has it', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    await page.getByRole('button', { name: 'sequentially consistent only', exact: true }).click();
    expect(await textOf(page, '.check-verdict')).toContain('Not linearizable');
    const edge = (await page.locator('[data-bar="1"] [data-edge=start]').boundingBox())!;
    const unit = (await page.locator('[data-bar="1"] .hit').boundingBox())!.width / 5;
    const [x, y] = [edge.x + edge.width / 2, edge.y + edge.height / 2];
    await page.mouse.move(x, y);
    await page.mouse.down();
    for (let i = 1; i <= 5; i++) await page.mouse.move(x - i * unit, y);
    expect(await textOf(page, '.check-verdict')).toContain('Linearizable.');
    expect(await textOf(page, '.kit-event')).toBe('Event 1 of 1');
    await page.mouse.up();
    expect(await textOf(page, '[data-goal=edge]')).toContain('Reached by event 2');
    const link = page.url();
    await page.goto('about:blank');
    await visit(page, link);
    expect(await textOf(page, '.check-verdict')).toContain('Linearizable.');
    await close();
  });

  test('the keyboard alone moves, stretches, edits and deletes', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 800 } });
    await visit(page, site.url + PATH);
    await page.getByRole('button', { name: 'Add an operation' }).focus();
    await page.keyboard.press('Enter');
    for (const key of ['ArrowRight', 'Shift+ArrowRight', 'ArrowDown']) await page.keyboard.press(key);
    await page.keyboard.press('Enter');
    expect(await textOf(page, '.kit-event')).toBe('Event 2 of 2');
    expect(await textOf(page, '.kit-sentence')).toContain('now belongs to client 2');
    await page.keyboard.press('ArrowDown');
    expect(await page.locator('.check-editor select').first().inputValue()).toBe('read');
    await page.locator('.line-bar.selected').focus();
    await page.keyboard.press('Delete');
    expect(await textOf(page, '.kit-sentence')).toMatch(/^Without “read → 3” of client 2/);
    await close();
  });

  test('only the verdict on the pasted history is shown, or none if it is refused', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 760 } });
    await visit(page, site.url + PATH);
    const load = (name: string) => page.getByRole('button', { name, exact: true }).press('Enter');
    async function check(...calls: Call[]): Promise<string> {
      await page.fill('textarea', ndjsonOf(...calls));
      await load('Check it');
      await page.locator('.check-verdict').waitFor();
      expect(await page.locator('.check-verdict').count()).toBe(1);
      expect(await overflow(page)).toBeLessThanOrEqual(0);
      return textOf(page, '.check-verdict');
    }

    expect(await check([2, 'write', 1], [2, 'write', 2], [1, 'read', 1])).toContain('“read → 1” of process 1 (line 6)');
    const writes = Array.from({ length: 80 }, (_, i) => [0, 'write', i + 1] as const);
    expect(await check(...writes)).toContain('Linearizable.');
    expect(await textOf(page, '.kit')).not.toMatch(/not linearizable/i);
    expect(await check(...writes, ['p', 'read', 80], ['p', 'read', 5])).toContain('“read → 5” of process p');
    expect(await textOf(page, '[data-verdict=monotonic-reads]')).toContain('broken');
    expect(await axe(page, 'main')).toEqual([]);

    expect(await check([1, 'write', 1], [null, 'read', 1])).toMatch(/Not checked.\s+line 3/);
    expect(await page.locator('[data-verdict]').count()).toBe(0);
    await load('stale read');
    expect(await textOf(page, '.check-verdict')).toContain('Not linearizable');
    expect(await textOf(page, '.kit-now')).not.toContain('Your history');
    expect(await textOf(page, '.check-unchecked')).toContain('not about this text');
    await close();
  });

  test.each([
    ['cannot', 0],
    ['can', 2],
  ])('a history that the board %s hold keeps its verdict with another model and after a reload', async (_, writer) => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    const text = ndjsonOf([writer, 'write', 1], [writer, 'write', 2], [1, 'read', 1]);
    await page.fill('textarea', text);
    await page.getByRole('button', { name: 'Check it' }).press('Enter');
    await page.getByRole('radio', { name: 'register', exact: true }).focus();

    for (const [model, verdict] of [
      ['CAS register', /Not linearizable.*“read → 1”/s],
      ['key-value', /Not linearizable.*“read → 1”/s],
      ['queue', /Not checked.*line 1: the model “queue” has no operation “write”/s],
    ] as const) {
      const radio = page.getByRole('radio', { name: model });
      await page.keyboard.press('ArrowRight');
      expect(await textOf(page, '.check-verdict')).toMatch(verdict);

      await reload(page);
      expect(await textOf(page, '.check-verdict')).toMatch(verdict);
      expect(await radio.isChecked()).toBe(true);
      expect(await page.inputValue('textarea')).toBe(text);
      expect(await textOf(page, '.check-unchecked')).toBe('');
      await radio.focus();
    }

    await page.getByRole('button', { name: 'Back to the board' }).press('Enter');
    expect(await textOf(page, '.check-unchecked')).toContain('not about this text');
    await reload(page);
    expect(await page.inputValue('textarea')).toBe('');
    await close();
  });

  async function openOnPhone() {
    const watched = await openPage(site, { viewport: { width: 360, height: 760 } });
    const { page } = watched;
    await visit(page, site.url + PATH);
    async function check(text: string): Promise<void> {
      await page.fill('textarea', text);
      await page.getByRole('button', { name: 'Check it' }).press('Enter');
    }
    return { ...watched, check, states: () => page.locator('.line-copy .state').allTextContents() };
  }

  test('an explanation has the states of the whole history, also on the board and after a byte order mark', async () => {
    const { page, check, states, close } = await openOnPhone();
    await check(`\uFEFF${ndjsonOf([1, 'append', 'a'], [1, 'append', 'b'], [1, 'append', 'c'], [1, 'get', 'ab'])}`);
    expect(await textOf(page, '.check-verdict')).toMatch(/the state is abc\..*of process 1 \(line 8\)/s);
    expect(await states()).toEqual(['null', 'a', 'ab', 'abc']);

    await check(ndjsonOf(...[1, 2, 3, 4].map((value): Call => [1, 'write', value]), [1, 'read', 3]));
    await page.getByRole('button', { name: 'Edit it on the board' }).press('Enter');
    expect(await textOf(page, '.check-verdict')).toMatch(/the state is 4\..*of client 1/s);
    expect(await states()).toEqual(['null', '1', '2', '3', '4']);
    expect(await textOf(page, '.check-how')).toContain('grey operations');
    expect(await textOf(page, '.check-unchecked')).toBe('');
    await close();
  });

  test('on a phone, the wrong operation is in view, in the result and on the board', async () => {
    const { page, check, close } = await openOnPhone();
    async function expectInView(): Promise<void> {
      const { x, width } = (await page.locator('.line-bar.refused .body').boundingBox())!;
      expect(x).toBeGreaterThan(0);
      expect(x + width).toBeLessThan(360);
    }

    await check(ndjsonOf([1, 'write', 1], [1, 'write', 2], [1, 'write', 3], [2, 'read', 1]));
    await expectInView();
    await page.getByRole('button', { name: 'Edit it on the board' }).press('Enter');
    await expectInView();
    await page.getByRole('button', { name: 'stale read', exact: true }).press('Enter');
    await expectInView();
    await close();
  });

  test('a hard history shows progress, can be stopped by keyboard, and ends with a next step', async () => {
    const { page, check, close } = await openOnPhone();
    const writes = ndjsonOf(...Array.from({ length: 28 }, (_, i): Call => [i, 'write', i % 9])).split('\n');
    const overlapping = [0, 1].flatMap((parity) => writes.filter((_, i) => i % 2 === parity));
    const text = [...overlapping, ndjsonOf([0, 'read', 1], [0, 'read', 2])].join('\n');

    // The search continues only while the test lets time pass.
    await page.clock.install();
    await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 60_000);
    await check(text);
    expect(await textOf(page, '.check-running')).toContain('of at most 3,000,000 steps');
    await page.keyboard.press('Tab');
    expect(await textOf(page, ':focus')).toBe('Stop');
    await page.keyboard.press('Enter');
    await page.clock.resume();
    expect(await textOf(page, '.check-verdict')).toContain('You stopped the search.');
    await reload(page);
    expect(await textOf(page, '.check-verdict')).toContain('You stopped the search.');

    await check(text);
    await page.locator('progress:not([value="0"])').waitFor();
    expect(await textOf(page, '.check-verdict')).toMatch(/Undecided.*write each value only once.*dsys check/s);
    expect(await axe(page, 'main')).toEqual([]);
    await close();
  });

  test('a file gets a verdict with lines, or a refusal, and no example replaces either after a reload', async () => {
    const { page, close } = await openPage(site);
    await visit(page, site.url + PATH);
    async function expectVerdict(buffer: Buffer, verdict: string, afterReload = verdict): Promise<void> {
      await page.setInputFiles('input[type=file]', { name: 'run.ndjson', mimeType: 'text/plain', buffer });
      await page.locator('.check-verdict', { hasText: verdict }).waitFor();
      await reload(page);
      expect(await textOf(page, '.check-verdict')).toContain(afterReload);
    }

    const correct = Array.from({ length: 10_000 }, (_, i): Call => [i % 5, i % 2 ? 'read' : 'write', (i >> 1) % 5]);
    const long = ndjsonOf(...correct, [4, 'read', 0]);
    await expectVerdict(Buffer.from(`\uFEFF${long}`, 'utf16le'), '“read → 0” of process 4 (line 20002)');

    const accents = ndjsonOf([0, 'write', 'José'], [0, 'read', 'Josè']);
    await expectVerdict(Buffer.from(accents, 'latin1'), 'run.ndjson is not UTF-8 text');
    await expectVerdict(
      Buffer.from(accents + ' '.repeat(12e6)),
      'No operation wrote Josè',
      'too large for the browser',
    );
    await close();
  });
});
