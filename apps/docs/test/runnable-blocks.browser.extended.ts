import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { transform } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { DOCS, ROOT } from '../build/paths.ts';
import { openPage, openSite, type Site, visit } from './browser.ts';

const SITE = join(DOCS, '.vitepress/dist');
const MAIN_PACKAGES = ['transport', 'raft', 'paxos', 'pbft', 'hashring', 'bloom', 'cms', 'hll'];
const SEPARATOR = '--- next block ---';

/** Moves another page's blocks into the open page, which is much faster than a visit, and presses each Run button. */
async function runBlocksOf(url: string) {
  const other = new DOMParser().parseFromString(await (await fetch(url)).text(), 'text/html');
  const bars = [...other.querySelectorAll<HTMLElement>('.run-bar')];
  document.body.style.display = 'none';
  document.querySelector('main')!.replaceChildren(...bars.map((bar) => bar.parentElement!));
  const results = [];
  for (const bar of bars) {
    const text = (selector: string): string => bar.parentElement!.querySelector(selector)?.textContent ?? '';
    const press = (): void => bar.querySelector('button')!.click();
    // A program that never ends is stopped, so that the failure names it.
    const timer = setTimeout(press, 120_000);
    await new Promise<void>((resolve) => {
      const observer = new MutationObserver(() => {
        if (text('[data-action=run]') === 'Run') resolve();
      });
      observer.observe(bar, { childList: true, subtree: true });
      press();
    });
    clearTimeout(timer);
    const { program } = bar.dataset;
    results.push({ program, code: text('pre code'), status: text('.run-status'), output: text('.run-output') });
  }
  return results;
}

describeWith([CHROMIUM], 'the runnable blocks of the site', () => {
  let site: Site;
  let project: string;
  beforeAll(async () => {
    site = await openSite();
    project = mkdtempSync(join(tmpdir(), 'dsys-blocks-'));
    mkdirSync(join(project, 'node_modules'));
    symlinkSync(join(ROOT, 'packages'), join(project, 'node_modules/@dsys'), 'junction');
  });
  afterAll(async () => {
    await site?.close();
    rmSync(project, { recursive: true });
  });

  /** Runs a program on the built packages, and returns the output of each of its blocks. */
  async function outputsInNode(blocks: readonly string[]): Promise<string[]> {
    const source = `console.warn = console.error = console.log;\n${blocks.join(`\n;console.log('${SEPARATOR}');\n`)}`;
    const { code } = await transform(source, { loader: 'ts', target: 'node26' });
    const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', code], {
      cwd: project,
      timeout: 120_000,
    });
    return stdout.split(`${SEPARATOR}\n`);
  }

  test('every block prints the same as under Node.js', { timeout: 1_200_000 }, async () => {
    const paths = readdirSync(SITE, { recursive: true, encoding: 'utf8' }).filter(
      (path) => path.endsWith('.html') && readFileSync(join(SITE, path), 'utf8').includes('<div class="run-bar"'),
    );
    const { page, close } = await openPage(site);
    await visit(page, `${site.url}guide/getting-started.html`);
    let count = 0;
    for (const path of paths) {
      const blocks = await page.evaluate(runBlocksOf, site.url + path);
      count += blocks.length;
      for (const id of new Set(blocks.map(({ program }) => program))) {
        const own = blocks.filter(({ program }) => program === id);
        const outputs = await outputsInNode(own.map(({ code }) => code));
        const expected = outputs.map((output) => ({ status: expect.stringMatching(/^Finished/), output }));
        expect.soft(own, `${path}, line ${id}`).toMatchObject(expected);
      }
    }
    await close();
    expect(count).toBeGreaterThanOrEqual(40);
    for (const name of MAIN_PACKAGES) expect(paths).toContain(join('reference', name, 'index.html'));
    for (const name of ['Ring', 'BloomFilter', 'CountMinSketch', 'HyperLogLog', 'RaftNode', 'MultiPaxosNode'])
      expect(paths).toContainEqual(expect.stringContaining(join('classes', `${name}.html`)));
  });
});
