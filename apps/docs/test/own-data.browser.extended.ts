/** The sketch demos judge all of the reader's data, or say that they do not. */
import { CountMinSketch } from '@dsys/cms';
import { HyperLogLog } from '@dsys/hll';
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, type Site, textOf, visit } from './browser.ts';

const listOf = (count: number): string => Array.from({ length: count }, (_, i) => `key-${i}`).join('\n');

describeWith([CHROMIUM], 'the reader’s own data in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  async function open(path: string) {
    const watched = await openPage(site, {
      viewport: { width: 360, height: 760 },
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    const { page } = watched;
    await visit(page, site.url + path);
    async function paste(label: string, text: string): Promise<void> {
      await page.evaluate((copied) => navigator.clipboard.writeText(copied), text);
      await page.getByLabel(label).first().press('ControlOrMeta+v');
    }
    return { ...watched, paste };
  }

  test.each([
    ['bloom', 'A word', /Your keys found\s+100,000\s+100,000.*other keys\s+[\d,]+\s+0\s+[\d,]+ to [\d,]+/s],
    ['hll', 'Add a visitor', /Distinct keys\s+[\d,]+\s+100,000\s+[\d,]+ to [\d,]+/],
    ['cms', 'Estimate the count', /key-0\s+[\d,]+\s+1\s+up to [\d,]+ too high/],
  ])('%s compares its answers for a pasted list with the exact ones', async (name, keyField, row) => {
    const { page, paste, close } = await open(`demos/${name}/`);
    await paste(keyField, listOf(3_000));
    await page.getByText('3,000 distinct keys').waitFor();
    expect(await textOf(page, '.kit-list-pointer')).toContain('Your list is not in this');
    await page.getByRole('button', { name: 'Go to your own keys' }).press('Enter');
    expect(await textOf(page, ':focus')).toBe('Your own keys');

    await paste('Paste a list', listOf(100_001));
    await page.getByText('Only the first 100,000 lines are used.').waitFor();
    expect(await textOf(page, '.kit-comparison')).toMatch(row);
    expect(await axe(page, '.kit-key-list')).toEqual([]);
    expect(await overflow(page)).toBeLessThanOrEqual(0);

    await page.setInputFiles('input[type=file]', {
      name: 'empty.txt',
      mimeType: 'text/plain',
      buffer: Buffer.from('\n'),
    });
    await page.getByText('There is no line').waitFor();
    expect(await textOf(page, '.kit-comparison')).toMatch(row);
    await close();
  });

  test.each(['hashring', 'bloom', 'hll', 'cms'])(
    '%s reads UTF-16, and refuses Windows-1252 without losing its list',
    async (name) => {
      const { page, close } = await open(`demos/${name}/`);
      const choose = (buffer: Buffer) =>
        page.setInputFiles('input[type=file]', { name: 'names.txt', mimeType: 'text/plain', buffer });
      const names = 'José\nJosè\nZoë\nZoé\ncafé';

      await choose(Buffer.from(`\uFEFF${names}`, 'utf16le'));
      await page.getByText('names.txt: 5 lines, 5 distinct keys').waitFor();
      await choose(Buffer.from(names, 'latin1'));
      await page.getByRole('alert').getByText('names.txt is not UTF-8 text').waitFor();
      expect(await textOf(page, '.kit-key-list [role=alert]')).toContain('The list above stays in use.');
      expect(await textOf(page, '[data-keys]')).toContain('names.txt: 5 lines, 5 distinct keys');
      await close();
    },
  );

  test('the lab refuses a file in Windows-1252, and keeps its code', async () => {
    const { page, close } = await open('course/lab/election.html');
    const buffer = Buffer.from('// café', 'latin1');
    await page.setInputFiles('.lab input[type=file]', { name: 'node.js', mimeType: 'text/javascript', buffer });
    await page.getByText('node.js is not UTF-8 text').waitFor();
    expect(await textOf(page, '.lab')).not.toContain('// caf');
    await close();
  });

  test('“Which one do I need?” links each package and the example', async () => {
    const { page, close } = await open('guide/which-one.html');
    await page.getByLabel('Counts of a stream').press('Space');
    const links = await page
      .locator('.which-answer a')
      .evaluateAll((all) => all.map((a) => (a as HTMLAnchorElement).href));
    expect(links.map((href) => href.slice(site.url.length))).toEqual([
      'reference/hll/',
      'reference/cms/',
      'reference/bloom/',
      'demos/hll/',
      'examples/unique-visitors.html',
    ]);
    await close();
  });

  test('Bloom uses all characters of a key, and gives a reason for a key or a size that it refuses', async () => {
    const { page, close } = await open('demos/bloom/');
    async function submit(button: string, key: string): Promise<void> {
      await page.getByLabel('A word').first().fill(key);
      await page.getByRole('button', { name: button }).press('Enter');
    }

    for (const prefix of [`https://example.com/${'a'.repeat(170)}`, 'a\tb 👩‍👩‍👧']) {
      await submit('Add it', `${prefix}1`);
      await submit('Look it up', `${prefix}2`);
      expect(await textOf(page, '.bloom-verdict')).toContain('absent');
      expect(await overflow(page)).toBeLessThanOrEqual(0);
    }
    await submit('Look it up', 'a'.repeat(201));
    expect(await textOf(page, '.kit-error')).toContain('200 characters at most');
    expect(await page.locator('.bloom-verdict').count()).toBe(0);

    for (const size of ['0', '2000000000']) {
      await page.locator('.bloom-items input').fill(size);
      await page.keyboard.press('Enter');
      expect(await textOf(page, '.kit-error')).toContain('from 1 to');
    }
    const maximum = /from 1 to ([\d,]+)/.exec(await textOf(page, '.kit-error'))![1]!;
    await page.locator('.bloom-items input').fill(maximum.replaceAll(',', ''));
    await page.keyboard.press('Enter');
    expect(await textOf(page, '.kit-sentence')).toContain(`${maximum} items`);
    await close();
  });

  test('Explain describes our own sketches, and hides the earlier blob if it refuses one', async () => {
    const { page, close } = await open('demos/explain/');
    async function read(bytes: Uint8Array): Promise<string> {
      await page.getByLabel('Or hexadecimal').fill(bytes.toHex());
      await page.keyboard.press('Enter');
      return textOf(page, '.kit-sentence');
    }

    expect(await read(HyperLogLog.create().toBytes())).toContain('A HyperLogLog of @dsys/hll');
    expect(await read(CountMinSketch.create({ width: 16, depth: 2 }).toBytes())).toContain('2 rows of 16 counters');
    expect(await read(Uint8Array.of(0xff))).toContain('could not be read');
    expect(await page.locator('.explain-count').count()).toBe(0);
    await close();
  });

  test('a widget says that it has cut a text', async () => {
    const { page, close } = await open('guide/bloom-filter.html');
    await page.locator('.widget').first().scrollIntoViewIfNeeded();
    await page.locator('.widget input[type=text]').first().fill('1'.repeat(50));
    expect(await textOf(page, '.widget [role=alert]')).toMatch(/Only the first \d+ characters/);
    await close();
  });
});
