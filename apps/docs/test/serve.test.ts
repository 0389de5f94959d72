import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { placeholderPage } from '../build/placeholder.ts';
import { serve, serveNear } from '../build/serve.ts';

const folder = mkdtempSync(join(tmpdir(), 'dsys-serve-'));
writeFileSync(join(folder, 'index.html'), 'home');
writeFileSync(join(folder, '404.html'), 'nothing here');
// The server may still be closing a file, and until then Windows can refuse to delete its folder.
afterAll(() => rm(folder, { recursive: true, maxRetries: 10 }));

test('a folder is served under its path and nowhere else', async () => {
  const { url, close } = await serve({ folder, base: '/some/path/', port: 0 });
  expect(await (await fetch(url)).text()).toBe('home');
  for (const path of ['nowhere.html', '../', '..%2f..%2fetc/passwd']) {
    const response = await fetch(url + path);
    expect([path, response.status, await response.text()]).toEqual([path, 404, 'nothing here']);
  }
  await close();
  await expect(fetch(url)).rejects.toThrow();
});

test('a port in use is an error if it was requested, and is skipped otherwise', async () => {
  const first = await serve({ folder, port: 0 });
  const port = Number(new URL(first.url).port);
  await expect(serve({ folder, port })).rejects.toMatchObject({ code: 'EADDRINUSE' });
  const second = await serveNear({ folder, port });
  expect(Number(new URL(second.url).port)).not.toBe(port);
  await first.close();
  await second.close();
});

test('reference pages show a reloading placeholder until the reference is built', async () => {
  const [first, whole] = [mkdtempSync(join(folder, 'first-')), mkdtempSync(join(folder, 'whole-'))];
  writeFileSync(join(first, 'index.html'), 'first');
  writeFileSync(join(first, 'old.js'), 'a script of the first pages');
  const placeholder = (path: string): string | null => placeholderPage(path, 'reading <b>', false);
  const { url, change, close } = await serve({ folder: first, port: 0, placeholder });
  const textAt = async (path: string): Promise<string> => (await fetch(url + path)).text();
  const meanwhile = await textAt('reference/ring/classes/Ring.html');
  expect(meanwhile).toContain('This page is being built');
  expect(await textAt('examples/migrate.html')).toContain('This page is being built');
  expect(meanwhile).toContain('http-equiv="refresh"');
  expect(meanwhile).toContain('reading &lt;b&gt;');
  expect(meanwhile).toContain('href="../../../guide/');
  expect((await fetch(`${url}nowhere.html`)).status).toBe(404);

  mkdirSync(join(whole, 'reference/ring/classes'), { recursive: true });
  writeFileSync(join(whole, 'index.html'), 'whole');
  writeFileSync(join(whole, 'reference/ring/classes/Ring.html'), 'Ring');
  change(whole);
  expect(await textAt('')).toBe('whole');
  expect(await textAt('reference/ring/classes/Ring.html')).toBe('Ring');
  expect(await textAt('old.js'), 'for a page that is still open').toBe('a script of the first pages');
  await close();
});
