import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, openSite, overflow, type Site, textOf, visitWithoutTime } from './browser.ts';

const PATH = 'demos/lock/index.html';
const KV = join(import.meta.dirname, '../../../packages/kv');

describeWith([CHROMIUM], 'the lock in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('on a phone, one key press pauses the holder and shows its stale token rejected', async () => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 760 } });
    await visitWithoutTime(page, site.url + PATH);
    await page.getByRole('combobox', { name: 'Speed' }).selectOption('4');
    await page.getByRole('button', { name: 'Play' }).press('Enter');
    await page.clock.runFor(6_000);
    expect(await textOf(page, '.kit-sentence')).toContain('stale token 2. The resource rejects it.');
    expect(await page.locator('.lock-write.rejected').count()).toBe(1);
    expect(await textOf(page, '.kit-play')).toContain('Play');
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    await close();
  });

  test('by keyboard, a paused holder overwrites newer data when tokens are not checked', async () => {
    const { page, close } = await openPage(site);
    await visitWithoutTime(page, site.url + PATH);
    const press = (name: string) => page.getByRole('button', { name, exact: true }).press('Enter');
    await page.getByLabel('Check tokens').press('Space');
    await press('+1 s');
    await press('Pause n2');
    for (let i = 0; i < 9; i++) await press('+1 s');
    expect(await textOf(page, '.lock-parties')).toContain('Holder: n3');
    await press('Resume n2');
    expect(await textOf(page, '.lock-verdict')).toContain('The lock alone was not enough.');
    await press('Reset');
    expect(await textOf(page, '.kit-event')).toBe('0.0 s');
    await close();
  });

  test('openKv() from the browser entry point of @dsys/kv stores a key and takes a lock on the real clock', async () => {
    // The source condition would select the Node.js entry point, so resolve the `browser` condition to its source here.
    const { browser } = JSON.parse(readFileSync(join(KV, 'package.json'), 'utf8')).exports['.'];
    const { outputFiles } = await build({
      entryPoints: [join(KV, browser.replace('dist', 'src').replace(/\.js$/, '.ts'))],
      bundle: true,
      write: false,
      platform: 'browser',
      conditions: ['@dsys/source'],
      globalName: 'dsysKv',
    });
    const { page, close } = await openPage(site);
    await page.goto(`${site.url}demos/index.html`);
    await page.addScriptTag({ content: outputFiles[0]!.text });
    const result = await page.evaluate(async () => {
      // On a busy machine, the default logger would report the slow start.
      const kv = await globalThis.dsysKv.openKv({ log() {} });
      await kv.put('colour', 'red');
      const second = await kv.withLock('job', () => kv.tryLock('job'));
      const colour = await kv.getText('colour');
      await kv.close();
      return { colour, second };
    });
    expect(result).toEqual({ colour: 'red', second: null });
    await close();
  });
});
