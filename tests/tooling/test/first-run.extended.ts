/** Builds a workspace of one tiny package with the real npm, pnpm and turbo. It starts without pnpm, and needs the registry. */
import { cpSync, readFileSync, unlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { output, program, ROOT } from '../../../scripts/check/program.ts';
import { pnpmHome, toolEnvironment } from '../../../scripts/spawn.mjs';
import { folder } from './fixture.ts';

/** The search path without the pnpm of this checkout. */
const PATH = toolEnvironment(ROOT)
  ['PATH']!.split(delimiter)
  .filter((path) => !path.startsWith(pnpmHome(ROOT).folder))
  .join(delimiter);

function freshClone(packageManager = pnpmHome(ROOT).spec) {
  const root = folder({
    'package.json': { name: 'dsys', private: true, packageManager },
    'pnpm-workspace.yaml': 'packages: [packages/*]\npmOnFail: ignore\nverifyDepsBeforeRun: false\n',
    'turbo.json': { tasks: { build: { cache: false } } },
    'packages/tiny/package.json': { name: '@dsys/tiny', scripts: { build: 'echo built > result' } },
  });
  // The fixture links to the real `node_modules`, which must not be written to.
  unlinkSync(join(root, 'node_modules'));
  cpSync(join(ROOT, 'scripts'), join(root, 'scripts'), { recursive: true });

  const run = (command: string, settings = {}) =>
    program('node', ['scripts/run.mjs', command], {
      cwd: root,
      env: { PATH, npm_config_prefer_offline: 'true', ...settings },
    });

  async function expectBuild(settings = {}): Promise<void> {
    for (const command of ['lock', 'build']) {
      const ended = await run(command, settings);
      expect(ended.status, ended.output).toBe(0);
      expect(ended.stdout.includes('Installing pnpm')).toBe(command === 'lock');
    }
    expect(readFileSync(join(root, 'packages/tiny/result'), 'utf8')).toContain('built');
  }
  return { root, run, expectBuild };
}

test.each([
  { npm_config_ignore_scripts: 'true' },
  { npm_config_omit: 'optional' },
  { npm_config_install_strategy: 'linked' },
  { npm_config_strict_allow_scripts: 'true' },
  { npm_config_bin_links: 'false' },
])('with %j, pnpm is installed once, and the build succeeds', async (settings) => {
  await freshClone().expectBuild(settings);
});

test.each(['--omit=optional', '--install-strategy=linked'])(
  'a pnpm that was installed with %s is replaced',
  async (flag) => {
    const { root, expectBuild } = freshClone();
    const { spec, folder: home } = pnpmHome(root);
    await output(
      root,
      'npm',
      'install',
      flag,
      '--ignore-scripts',
      '--no-save',
      '--prefer-offline',
      '--prefix',
      home,
      spec,
    );
    await expectBuild();
  },
);

test('if npm fails, its reason is shown even with loglevel=silent', async () => {
  const ended = await freshClone('pnpm@0.0.999').run('build', { npm_config_loglevel: 'silent' });
  expect(ended).toMatchObject({ status: 1, stderr: expect.stringContaining('pnpm@0.0.999') });
});

test('if npm installs no binary, the command says so, and works once the setting is gone', async () => {
  const { run, expectBuild } = freshClone();
  const ended = await run('build', { npm_config_os: 'aix' });
  expect(ended).toMatchObject({ status: 1, stdout: expect.stringContaining("did not install pnpm's binary") });
  await expectBuild();
});
