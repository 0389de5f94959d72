/** *Check a history*, by mouse and by keyboard, in the built site. */
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, type Site, textOf, visit } from './browser.ts';

const PATH = 'demos/check/index.html';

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
    async function check(...operations: (readonly [process: unknown, f: string, value: unknown])[]): Promise<string> {
      const lines = operations.flatMap(([process, f, value]) =>
        ['invoke', 'ok'].map((type) =>
          JSON.stringify({ process, type, f, value: type === 'invoke' && f === 'read' ? null : value }),
        ),
      );
      await page.fill('textarea', lines.join('\n'));
      await load('Check it');
      expect(await page.locator('.check-verdict').count()).toBe(1);
      expect(await overflow(page)).toBeLessThanOrEqual(0);
      return textOf(page, '.check-verdict');
    }

    expect(await check([2, 'write', 1], [2, 'write', 2], [1, 'read', 1])).toContain('“read → 1” of client 1');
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
    await close();
  });
});
