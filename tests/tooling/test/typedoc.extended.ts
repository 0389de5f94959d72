import { cpSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { output, program, ROOT } from '../../../scripts/check/program.ts';
import { folder } from './fixture.ts';

const REFERENCE = join(ROOT, '.reference');
const TIMEOUT_MS = 600_000;

const changes = (): Promise<string> => output(ROOT, 'git', 'status', '--porcelain');
const page = (path: string): string => readFileSync(join(REFERENCE, path), 'utf8');

test('`npx typedoc` documents the packages without a warning, in an ignored folder', {
  timeout: TIMEOUT_MS,
}, async () => {
  // TypeDoc empties its output folder, which is the tracked `docs/` by default.
  expect(JSON.parse(readFileSync(join(ROOT, 'typedoc.json'), 'utf8')).out).toBe('.reference');
  rmSync(REFERENCE, { recursive: true, force: true });
  const before = await changes();

  const ended = await program('npx', ['--no', 'typedoc'], { cwd: ROOT, timeoutMs: TIMEOUT_MS });

  expect(ended.status, ended.output).toBe(0);
  expect(page('classes/_dsys_hashring.Ring.html')).toContain('owners');
  expect(page('functions/_dsys_raft.service.replicate.html')).toContain('Example');
  expect(await changes()).toBe(before);
});

/** Returns a checkout in a folder with parentheses. It has the real TypeDoc plugins, and one tiny package. */
function secondDownload(): string {
  const files = {
    'package.json': '{ "name": "dsys", "type": "module" }',
    'packages/tiny/package.json': '{ "name": "@dsys/tiny", "exports": { ".": { "@dsys/source": "./src/index.ts" } } }',
    'packages/tiny/tsconfig.json': '{ "include": ["src"] }',
    'packages/tiny/src/index.ts': '/** The introduction. */\nexport const answer = 42;',
    'main.ts': `
      import { Application, normalizePath } from 'typedoc';
      import { adaptModel } from './apps/docs/build/typedoc-model.ts';
      const entryPoints = [normalizePath(process.cwd()) + '/packages/*'];
      const app = await Application.bootstrap({ entryPointStrategy: 'packages', entryPoints });
      adaptModel(app);
      const { comment, children } = await app.convert();
      console.log(comment.summary[0].text, children[0].name);`,
  };
  const root = join(folder({}), 'dsys-main (1)');
  renameSync(folder(files), root);
  for (const path of ['apps/docs/build', 'typedoc.json'])
    cpSync(join(ROOT, path), join(root, path), { recursive: true });
  return root;
}

test("in a folder with parentheses, the site's TypeDoc reads a package and its introduction", async () => {
  const root = secondDownload();
  rmSync(join(root, 'typedoc.json'));
  expect(await output(root, 'node', 'main.ts')).toContain('The introduction. answer');
});

test('in a folder with parentheses, `npx typedoc` names the character and the remedy', async () => {
  const ended = await program('typedoc', [], { cwd: secondDownload() });
  expect(ended).toMatchObject({ status: 1, stderr: expect.stringContaining('contains "(". Move the folder') });
});
