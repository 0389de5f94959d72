/**
 * Runs the documented install command in empty projects and workspaces, with each package manager. The clone's build
 * tools are already installed here. `.ci/newcomer` runs the command in a clone without them.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { HERE } from '@dsys/machine-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import { extract, outputMismatches } from '../../../scripts/check/snippets/extract.ts';
import { miniatureClone } from './miniature-clone.ts';
import { installTool, RUNTIMES, succeed } from './tools.ts';

const ADD = join(ROOT, 'scripts/add.mjs');
const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-add-test-'));
afterAll(remove);

const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');

/** A manager without a `tool` is the one that runs these tests. `frozen` installs exactly what the lockfile lists. */
const MANAGERS = [
  { title: 'npm', command: 'npm', frozen: ['ci'] },
  { title: 'pnpm', command: 'pnpm', frozen: ['install', '--frozen-lockfile'] },
  { title: 'Yarn 1', command: 'yarn', tool: 'yarn@1.22.22', frozen: ['install', '--frozen-lockfile'] },
  { title: 'Yarn 4', command: 'yarn', tool: '@yarnpkg/cli-dist@4.19.0', frozen: ['install', '--immutable'] },
  { title: 'Bun', command: 'bun', tool: RUNTIMES.bun, frozen: ['install', '--frozen-lockfile'] },
  { title: 'npm 12', command: 'npm', tool: 'npm@12.2.3', frozen: ['ci'] },
];

/** Installs a package manager once, and returns functions that run programs with it. */
function useManager({ title, tool }: (typeof MANAGERS)[number]) {
  const home = join(folder, title.replace(' ', '-'));
  const env: Record<string, string> = { CI: '1', NODE_OPTIONS: '', YARN_CACHE_FOLDER: join(home, 'cache') };
  const runIn = (cwd: string, name: string, ...args: string[]) => succeed(name, args, { cwd, env });
  // Yarn 4 has no `node_modules` by default, so programs run through it.
  const runNodeIn = (cwd: string, ...args: string[]) =>
    title === 'Yarn 4' ? runIn(cwd, 'yarn', 'node', ...args) : runIn(cwd, HERE.path, ...args);

  beforeAll(async () => {
    if (tool === undefined) return;
    if (!existsSync(join(home, 'tool'))) await installTool(join(home, 'tool'), tool);
    env['PATH'] = [join(home, 'tool/node_modules/.bin'), dirname(HERE.path), process.env['PATH']].join(delimiter);
    const registry = (await runIn(home, 'npm', 'config', 'get', 'registry')).trim();
    if (title === 'Yarn 4')
      Object.assign(env, { YARN_NPM_REGISTRY_SERVER: registry, YARN_ENABLE_GLOBAL_CACHE: 'false' });
    if (title === 'Bun')
      Object.assign(env, {
        BUN_CONFIG_REGISTRY: registry,
        BUN_INSTALL_CACHE_DIR: join(home, 'cache'),
        DO_NOT_TRACK: '1',
      });
    if (title === 'Yarn 1') env['YARN_REGISTRY'] = registry;
  });
  return { home, env, runIn, runNodeIn };
}

describe.each(MANAGERS)('$title in a workspace', (manager) => {
  const { home, runIn, runNodeIn } = useManager(manager);

  test('two projects add packages, and an update in one of them moves both to the next release', async () => {
    const clone = miniatureClone(join(home, 'the clone'));
    const root = join(home, 'my monorepo');
    const [a, b] = [join(root, 'apps/a'), join(root, 'services/eu/b')];
    for (const [name, path] of Object.entries({ a, b })) {
      mkdirSync(path, { recursive: true });
      writeFileSync(join(path, 'package.json'), JSON.stringify({ name, version: '1.0.0' }));
    }
    const workspaces = ['apps/*', 'services/**'];
    const isPnpm = manager.command === 'pnpm';
    writeFileSync(join(root, 'package.json'), JSON.stringify({ private: true, ...(isPnpm ? {} : { workspaces }) }));
    if (isPnpm) writeFileSync(join(root, 'pnpm-workspace.yaml'), `packages: ${JSON.stringify(workspaces)}\n`);
    async function expectVersion(version: string): Promise<void> {
      expect(await runNodeIn(a, '-p', "require('@dsys/hashring')")).toBe(`${version} ${version}\n`);
      expect(await runNodeIn(b, '-p', "require('@dsys/bloom')")).toBe(`${version} ${version}\n`);
      if (manager.command === 'npm') await runIn(root, 'npm', 'ls', '--all');
    }

    clone.release('0.1.0');
    await runIn(a, HERE.path, clone.add, '--use', manager.command, 'hashring');
    await runIn(b, HERE.path, clone.add, 'bloom');
    await expectVersion('0.1.0');

    clone.release('0.2.0');
    await runIn(a, HERE.path, clone.add);
    expect(readdirSync(join(root, 'vendor/dsys')).filter((file) => file.endsWith('.tgz'))).toHaveLength(3);
    for (const path of [root, a, b]) rmSync(join(path, 'node_modules'), { recursive: true, force: true });
    await runIn(root, manager.command, ...manager.frozen);
    await expectVersion('0.2.0');
  });
});

describe.each(MANAGERS)('$title', (manager) => {
  const { title, command, frozen } = manager;
  const { home, env, runIn, runNodeIn } = useManager(manager);
  const cwd = join(home, 'my project');
  const run = (name: string, ...args: string[]) => runIn(cwd, name, ...args);
  const runNode = (...args: string[]) => runNodeIn(cwd, ...args);

  beforeAll(async () => {
    mkdirSync(cwd, { recursive: true });
    // The second call must keep the first one's packages, and detect the package manager.
    await run(HERE.path, ADD, '--use', command, '@dsys/hashring', '@dsys/bloom');
    await run(HERE.path, ADD, 'kv');
  });

  test('writes one lockfile, and one tarball per dependency', () => {
    expect(readdirSync(cwd).filter((file) => /lock/.test(file))).toHaveLength(1);
    const { dependencies } = JSON.parse(read(cwd, 'package.json')) as { dependencies: Record<string, string> };
    expect(Object.keys(dependencies)).toEqual(expect.arrayContaining(['@dsys/hashring', '@dsys/raft', '@dsys/core']));
    expect(Object.keys(dependencies)).not.toContain('@dsys/paxos');
    const tarballs = readdirSync(join(cwd, 'vendor/dsys')).filter((file) => file.endsWith('.tgz'));
    expect(Object.values(dependencies).map((range) => range.split('/').at(-1))).toEqual(tarballs);
  });

  test('installs again from the lockfile', async () => {
    rmSync(join(cwd, 'node_modules'), { recursive: true, force: true });
    await run(command, ...frozen);
    expect(await runNode('-p', "require('@dsys/raft/package.json').name")).toBe('@dsys/raft\n');
  });

  test.each(['hash-ring', 'bloom-filter', 'replicated-service', 'distributed-lock'])(
    'runs the first JavaScript program of %s.md without edits',
    async (guide) => {
      const { snippets } = extract(guide, read(ROOT, 'apps/docs/guide', `${guide}.md`));
      const snippet = snippets.find((each) => each.run && each.language === 'mjs')!;
      writeFileSync(join(cwd, `${guide}.mjs`), snippet.lines.map(({ text }) => text).join('\n'));
      expect(outputMismatches(snippet, await runNode(`${guide}.mjs`))).toEqual([]);
    },
  );

  if (title !== 'npm') return;

  test.each(['nodenext', 'node20'])('a CommonJS project compiles and runs with "module": "%s"', async (module) => {
    const text = "import { Ring } from '@dsys/hashring';\nconst owner: string = Ring.of(['a']).owner('key');\n";
    writeFileSync(join(cwd, 'main.cts'), `${text}console.log(owner);\n`);
    await run('tsc', '--strict', '--module', module, '--types', '', 'main.cts');
    expect(await runNode('main.cjs')).toBe('a\n');
  });

  test("the deployment guide's setup commands install the library and the command", async () => {
    const [, lines = ''] = /^```sh\n([\s\S]*?)^```/m.exec(read(ROOT, 'apps/docs/guide/deploying.md')) ?? [];
    const empty = join(home, 'deploying');
    mkdirSync(empty);
    const script = `${lines.replace(/^.*?(?= @dsys\/)/, `node "${ADD}"`)}dsys --help\nnode -p "'replicate is a ' + typeof require('@dsys/raft/service').replicate"`;
    expect(await succeed('bash', ['-ec', script], { cwd: empty, env })).toContain('replicate is a function');
    expect(existsSync(join(empty, 'node_modules/.bin/dsys'))).toBe(true);
  });
});
