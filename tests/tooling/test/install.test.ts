import { cpSync, existsSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { oneInstallCommand } from '../../../scripts/check/conventions/install-instructions.ts';
import { program, ROOT } from '../../../scripts/check/program.ts';
import { INSTALL_COMMANDS, withNpmInstall } from '../../../scripts/release/install-text.ts';
import { folder, library, repository, said } from './fixture.ts';

describe('install instructions', () => {
  const findings = (file: string, text: string) => said(oneInstallCommand(repository({ [file]: text })));

  test.each([
    'npm install @dsys/raft',
    'Run `pnpm add -D @dsys/sim`.',
    'yarn add fastify @dsys/raft',
    'npm install git+file:///clone',
    'node ../dsys/scripts/add.mjs @dsys/raft',
  ])('"%s" is reported', (line) => {
    expect(findings('docs/a.md', `# A\n${line}\n`)).toEqual(['docs/a.md:2: gives a different install command']);
  });

  test('the documented command, other packages, and the Git URL in the install guide pass', () => {
    expect(findings('docs/a.md', `${INSTALL_COMMANDS.clone} @dsys/raft\nnpm install fastify\n`)).toEqual([]);
    expect(findings('apps/docs/guide/installing.md', '## From a clone\nnpm install git+file:///clone\n')).toEqual([]);
  });

  test.each([
    ['Run `npx dsys ring`.', 'docs/a.md:1: would download an unrelated package named dsys'],
    ['Run `npx --no dsys --help`.', 'docs/a.md:1: would pass the flags of dsys to npm'],
    ['It is not on\nnpm yet.', 'docs/a.md: would say that published packages are not on npm'],
  ])('%j is reported', (text, finding) => {
    expect(findings('docs/a.md', text)).toEqual([finding]);
  });

  test('with installFrom "npm", a page is reported until it is rewritten, and the alternatives stay', () => {
    const alternatives = `## From a clone\n\n${INSTALL_COMMANDS.clone} @dsys/raft\n`;
    const page = `${INSTALL_COMMANDS.clone} @dsys/raft\n\nThe packages are not on npm yet,\nso clone.\n\n${alternatives}`;
    const check = (text) =>
      oneInstallCommand(repository({ 'package.json': { config: { installFrom: 'npm' } }, 'a.md': text }));
    expect(check(page)).toHaveLength(2);
    expect(withNpmInstall(page)).toBe(`npm install @dsys/raft\n\n${alternatives}`);
    expect(check(withNpmInstall(page))).toEqual([]);
  });

  test("a package's README without the command is reported", () => {
    const files = library('hash', { 'README.md': '# @dsys/hash\n' });
    expect(said(oneInstallCommand(repository(files)))).toEqual(['packages/hash/README.md: has no install command']);
  });
});

describe('add.mjs', () => {
  const add = (cwd: string, ...args: string[]) => program('node', [join(ROOT, 'scripts/add.mjs'), ...args], { cwd });

  test.each([
    [[], 'Name at least one package'],
    [['@dsys/rat'], 'There is no package "@dsys/rat". Choose from @dsys/bloom'],
    [['docs'], 'There is no package "docs"'],
    [['--use', 'deno', 'raft'], '"deno" is not supported'],
    [['--global', 'cli'], "Unknown option '--global'"],
  ])('rejects %j before it writes anything', async (args, message) => {
    const cwd = folder({});
    expect(await add(cwd, ...args)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) });
    expect(readdirSync(cwd)).toEqual(['node_modules']);
  });

  test.each([
    ['is vendor/dsys', 'vendor/dsys'],
    ['is vendor', 'vendor'],
    ['is linked as vendor/dsys', 'elsewhere'],
  ])('refuses if the clone %s, and leaves no file behind', async (_, clone) => {
    const cwd = folder({
      [`${clone}/packages/hash/package.json`]: { name: '@dsys/hash' },
      [`${clone}/apps/cli/package.json`]: { name: '@dsys/cli' },
    });
    cpSync(join(ROOT, 'scripts'), join(cwd, clone, 'scripts'), { recursive: true });
    if (clone === 'elsewhere') {
      mkdirSync(join(cwd, 'vendor'));
      symlinkSync(join(cwd, clone), join(cwd, 'vendor/dsys'), 'junction');
    }
    const files = () => [readdirSync(cwd), readdirSync(join(cwd, clone))];
    const before = files();

    const ended = await program('node', [join(clone, 'scripts/add.mjs'), 'hash'], { cwd });

    expect(ended).toMatchObject({ status: 2, stderr: expect.stringContaining('Move the clone') });
    expect(files()).toEqual(before);
  });

  test('refuses to install into the clone', async () => {
    expect((await add(ROOT, 'raft')).stderr).toContain('is inside the clone');
    expect(existsSync(join(ROOT, 'vendor'))).toBe(false);
  });
});
