import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { MAX_OUTPUT } from '../runner/messages.ts';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, type Site, visit } from './browser.ts';
import { blocksOf, edit, resultOf } from './code-blocks.ts';

describeWith([CHROMIUM], 'running and editing a code block', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  async function open(path = 'guide/getting-started.html') {
    const watched = await openPage(site, { viewport: { width: 360, height: 760 } });
    await visit(watched.page, site.url + path);
    const block = blocksOf(watched.page).first();
    async function start(code: string, target = block): Promise<void> {
      await edit(target, code);
      await watched.page.keyboard.press('Control+Enter');
    }
    const run = (code: string, target = block) => start(code, target).then(() => resultOf(target));
    return { ...watched, block, start, run };
  }

  test('the editor loads on demand, works by keyboard, has no axe violations, and can be reset', async () => {
    const { page, block, run, requests, close } = await open();
    const original = await block.locator('code').innerHTML();
    const lazy = () => requests.filter((path) => /\/(?:codemirror|code-block|program)\./.test(path));
    expect(lazy()).toEqual([]);
    const result = await run('const n: number = 2;\nsetTimeout(() => console.log(new Map([[n, 1n]])), 50);');
    expect(result).toEqual({ status: 'Finished.', output: 'Map(1) { 2 => 1n }\n' });
    expect(lazy()).toHaveLength(3);
    expect(await axe(page, 'main')).toEqual([]);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    for (const key of ['Escape', 'Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
    await block.locator('code').waitFor();
    expect(await block.locator('code').innerHTML()).toBe(original);
    await close();
  });

  test('an edit survives a visit to another page and a reload, and a reset can be undone', async () => {
    const { page, block, close } = await open();
    const seeDraft = () => block.getByRole('textbox').getByText('my own work').waitFor();
    await edit(block, '// my own work');
    await page.locator('.pager-link.next').press('Enter');
    await page.locator('.cm-content').waitFor({ state: 'detached' });
    await page.goBack();
    await seeDraft();

    for (const name of ['Reset', 'Undo reset']) await block.getByRole('button', { name, exact: true }).press('Enter');
    await seeDraft();
    await page.reload();
    await seeDraft();

    await block.getByRole('button', { name: 'Reset' }).press('Enter');
    // The button's handler awaits an import, so the reset can happen after the key press has returned.
    await block.getByRole('button', { name: 'Edit', exact: true }).waitFor();
    expect(await page.evaluate(() => JSON.stringify(localStorage))).not.toContain('my own work');
    await close();
  });

  test('a link has the earlier blocks too, runs only after a click, and keeps the recipient’s draft', async () => {
    const { page, block, requests, close } = await open('guide/kv.html');
    const second = blocksOf(page).nth(1);
    await edit(block, 'const n = 7;');
    await edit(second, 'console.log(n);');
    await second.getByRole('button', { name: 'Copy link' }).press('Enter');
    await page.waitForURL(/#code=/);
    const link = page.url();
    await edit(block, '// my own work');

    await page.goto('about:blank');
    await visit(page, link);
    await block.getByText('comes from a link').waitFor();
    expect(requests.filter((path) => path.includes('/worker.'))).toEqual([]);
    await second.getByRole('button', { name: 'Run' }).press('Enter');
    expect((await resultOf(second)).output).toBe('7\n');
    await block.getByRole('button', { name: 'Reset' }).press('Enter');
    await block.getByRole('textbox').getByText('my own work').waitFor();

    await page.goto(link.slice(0, -3));
    await block.getByText('The link is incomplete').waitFor();
    await close();
  });

  test('the home page explains why a call waits while two members are down', async () => {
    const { block, start, close } = await open('');
    const code = await block.locator('code').textContent();
    await start(code!.replace(/await cluster.crash.*/, "await cluster.crash('n1'); await cluster.crash('n2');"));
    await block.getByText('there is no quorum').waitFor();
    await close();
  });

  test('an error names the line of the reader’s code', async () => {
    const { run, close } = await open();
    for (const [code, error] of [
      ['Ring.of(42);', 'TypeError'],
      ['const = 1;', 'SyntaxError'],
      ['const a = 2;', 'already been declared'],
      ['setTimeout(() => missing());', 'ReferenceError'],
      ["Promise.reject(new Error('late'));", 'Error: late'],
      ["import { testCluster } from '@dsys/raft'; testCluster();", "no export named 'testCluster'"],
      ["import '@dsys/raft/service';", "Use the in-memory cluster of '@dsys/raft/service-testing'"],
    ]) {
      const { status, output } = await run(
        `import { Ring } from '@dsys/hashring';\ntype T =\n 1;\nconst a = 1;\n${code}`,
      );
      expect(status).toBe('Failed.');
      expect(output).toContain(error);
      expect.soft(output).toContain(`at line 5: ${code}`);
    }
    await close();
  });

  test('a continued block sees the edits of earlier blocks, and has its own output and line numbers', async () => {
    const { page, block, run, close } = await open('guide/kv.html');
    await edit(block, "const shared = 7;\nconsole.log('first');");
    const { output } = await run('console.log(shared);\nmissing();', blocksOf(page).nth(1));
    expect(output).toBe('7\nReferenceError: missing is not defined\n    at line 2: missing();\n');
    await close();
  });

  test.each(['Stop', 'a link'])('an endless loop ends with %s', async (how) => {
    const { page, block, start, close } = await open();
    const [worker] = await Promise.all([page.waitForEvent('worker'), start("console.log('looping');\nfor (;;);")]);
    await block.getByRole('log').getByText('looping').waitFor();
    const control = how === 'Stop' ? block.getByRole('button', { name: 'Stop' }) : page.locator('main p a').first();
    await Promise.all([new Promise((resolve) => worker.once('close', resolve)), control.press('Enter')]);
    expect(await page.locator('iframe').count()).toBe(0);
    await close();
  });

  test('output stays text, and is bounded', async () => {
    const { block, run, close } = await open('reference/hashring/classes/Ring.html');
    const markup = '<img src=x onerror=alert(1)><b>{{ 1 }}</b>';
    const { output } = await run(`console.log('${markup}');\nthrow new Error('${markup}');`);
    expect(output).toContain(`${markup}\nError: ${markup}`);
    expect(await block.locator('img, b').count()).toBe(0);
    const status = 'Stopped, because the output is too long.';
    expect(await run('for (;;) console.log();')).toEqual({ status, output: '\n'.repeat(MAX_OUTPUT.lines) });
    expect(await run("console.log('x'.repeat(1e7));")).toEqual({
      status,
      output: `${'x'.repeat(MAX_OUTPUT.characters)}\n`,
    });
    await close();
  });

  test('the code has no access to the page, its storage or the network', async () => {
    let requests = 0;
    const server = createServer((_, response) => {
      requests++;
      response.writeHead(200, { 'access-control-allow-origin': '*', 'content-type': 'text/javascript' }).end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const { page, run } = await open();
    const attempts = [
      ...['document', 'parent', 'localStorage', 'sessionStorage', 'cookieStore'],
      ...["indexedDB.open('site')", 'caches.keys()', 'navigator.storage.getDirectory()'],
      ...[`fetch('${url}')`, `importScripts('${url}')`],
    ];
    const lines = attempts.map((code) => `try { await ${code}; console.log("${code}"); } catch {}`);
    expect(await run(`${lines.join('\n')}\nconsole.log(origin);`)).toEqual({ status: 'Finished.', output: 'null\n' });
    expect(requests).toBe(0);
    // The page itself can reach the server, so the sandbox is what has refused.
    await page.evaluate((to) => fetch(to).then(({ ok }) => ok), url);
    expect(requests).toBe(1);
    await page.context().close(); // The browser reports each refusal on the console.
  });
});
