import { cpSync, existsSync, mkdirSync, readFileSync, unlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { type Ended, program, ROOT } from '../../../scripts/check/program.ts';
import { published, readMembers } from '../../../scripts/check/workspace.ts';
import { pnpmBinaries, pnpmHome } from '../../../scripts/spawn.mjs';
import { type Files, folder } from './fixture.ts';

beforeEach(({ skip }) => skip(process.platform === 'win32', 'the fake pnpm and turbo are shell scripts'));

/** One file of vitest's JSON results. */
function results(root: string, file: string, ...statuses: string[]): string {
  const assertionResults = statuses.map((status, index) => ({ status, fullName: `${status} ${index + 1}` }));
  const status = statuses.includes('failed') || statuses.length === 0 ? 'failed' : 'passed';
  const times = { startTime: 1_000, endTime: 2_500 };
  return JSON.stringify({ testResults: [{ name: join(root, file), status, assertionResults, ...times }] });
}

/** The first folder on the search path of `run.mjs`. */
const fakeTools = (root: string): string => dirname(pnpmBinaries(root)[0]!);

/**
 * Runs `run.mjs` with a no-op pnpm and a fake turbo, which records its arguments in `asked` and writes result files.
 */
function checkout(
  turbo: (root: string) => string,
  more: Files = {},
): { root: string; run: (...args: string[]) => Promise<Ended> } {
  const root = folder({ 'package.json': { packageManager: 'pnpm@1.2.3' }, 'packages/a/package.json': {}, ...more });
  for (const file of ['run.mjs', 'spawn.mjs', 'test-report.mjs', 'turbo-progress.mjs'])
    cpSync(join(ROOT, 'scripts', file), join(root, 'scripts', file));
  const command = (name: string, text: string): void =>
    writeFileSync(join(fakeTools(root), name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  mkdirSync(fakeTools(root), { recursive: true });
  mkdirSync(join(pnpmHome(root).folder, 'node_modules/.bin'), { recursive: true });
  command('pnpm', 'echo "pnpm $*" >> asked');
  command(
    'turbo',
    `echo "turbo $*" >> asked\necho "$DSYS_RUNTIME|$DSYS_FOUND|$DSYS_SCALE" > environment\n${turbo(root)}`,
  );
  return {
    root,
    run: (...args) =>
      program('node', [join(root, 'scripts/run.mjs'), ...args], {
        cwd: root,
        env: { DSYS_DEMAND: '', DSYS_SCALE: '' },
      }),
  };
}

function leaving(file: string, ...statuses: string[]): (root: string) => string {
  return (root) =>
    `mkdir -p packages/a/.results\ncat > packages/a/.results/${file} <<'END'\n${results(root, 'packages/a/test/x.test.ts', ...statuses)}\nEND`;
}

const last = (ended: Ended): string => ended.stdout.trimEnd().split('\n').at(-1)!;

describe('npm test', () => {
  test('ends with the totals of every kind of test', { tags: 'extended' }, async () => {
    const { run } = checkout(
      (root) =>
        `${leaving('test.json', 'passed', 'passed')(root)}\n${leaving('test-built.json', 'passed', 'pending')(root)}`,
    );
    const ended = await run('test', '--verbose');
    expect(last(ended)).toBe('3 passed, 0 failed, 1 skipped');
    expect(ended.stdout).toContain('• skipped: packages/a/test/x.test.ts: pending 2');
    expect(ended.stdout).toMatch(/slowest files:\n +1\.5 s {2}packages\/a\/test\/x\.test\.ts\n/);
    expect(ended.status).toBe(0);
  });

  test('a passing run prints one line per workspace and per missing program', { tags: 'extended' }, async () => {
    const tests = leaving('test.json', 'passed', 'pending', 'pending');
    const { run } = checkout(
      (root) => `echo task output\n${tests(root).replace(/pending \d/g, '$& (no etcd here: apt install etcd-server)')}`,
    );
    expect((await run('test')).stdout.trimEnd().split('\n').slice(2)).toEqual([
      expect.stringMatching(/✓ packages\/a +1 passed \(2 skipped\)$/),
      '• 2 skipped: no etcd here: apt install etcd-server',
      expect.stringContaining('Took'),
      '1 passed, 0 failed, 2 skipped',
    ]);
  });

  test('a failing run prints the output of all tasks', { tags: 'extended' }, async () => {
    expect((await checkout(() => 'echo task output; exit 1').run('test')).stdout).toContain('task output');
  });

  test("fails and names the failed test, regardless of turbo's exit code", { tags: 'extended' }, async () => {
    const ended = await checkout(leaving('test.json', 'passed', 'failed')).run('test');
    expect(last(ended)).toBe('1 passed, 1 failed, 0 skipped');
    expect(ended.stdout).toContain('• failed: packages/a/test/x.test.ts: failed 2');
    expect(ended.status).toBe(1);
  });

  test('counts a file that could not be loaded as a failure', { tags: 'extended' }, async () => {
    const ended = await checkout(leaving('test.json')).run('test');
    expect(last(ended)).toBe('0 passed, 1 failed, 0 skipped');
    expect(ended.stdout).toContain('(could not be loaded)');
  });

  test('keeps the exit code when something else failed, and does not count what an earlier run left', async () => {
    const { root, run } = checkout(() => 'exit 7');
    mkdirSync(join(root, 'packages/a/.results'));
    writeFileSync(join(root, 'packages/a/.results/test.json'), results(root, 'x', 'passed'));
    writeFileSync(join(root, 'packages/a/.results/long.json'), results(root, 'x', 'passed'));
    const ended = await run('test');
    expect(last(ended)).toBe('0 passed, 0 failed, 0 skipped');
    expect(ended.stdout).toContain('Something other than a test failed');
    expect(ended.status).toBe(7);
    expect(existsSync(join(root, 'packages/a/.results/long.json'))).toBe(true);
  });

  test('skips nothing where everything is demanded', async () => {
    const { root } = checkout(leaving('test.json', 'passed', 'skipped'));
    const ended = await program('node', [join(root, 'scripts/run.mjs'), 'test'], {
      cwd: root,
      env: { DSYS_DEMAND: '1' },
    });
    expect(ended.status).toBe(1);
    expect(ended.stdout).toContain('DSYS_DEMAND=1');
    expect(last(ended)).toBe('1 passed, 0 failed, 1 skipped');
  });

  test('of some packages asks turbo for these', async () => {
    const { root, run } = checkout(leaving('test.json', 'passed'));
    await run('test', 'hashring', '@dsys/cli');
    const asked = (await program('cat', ['asked'], { cwd: root })).stdout;
    expect(asked).toContain('--filter=@dsys/hashring --filter=@dsys/cli');
  });

  test.each(['core', '@dsys/core'])('of %s includes tests/service', { tags: 'extended' }, async (name) => {
    const { root, run } = checkout(leaving('test.json', 'passed'));
    await run('test', name);
    expect(readFileSync(join(root, 'asked'), 'utf8')).toContain('--filter=@dsys/core --filter=@dsys/tests-service');
  });
});

describe('while turbo runs', () => {
  test('lists the running tasks', { tags: 'extended' }, async () => {
    const { root } = checkout(
      () => `mkdir -p packages/a/.turbo
echo begun > packages/a/.turbo/turbo-build.log
echo begun > 'packages/a/.turbo/turbo-test$colon$built.log'
echo 'a:build: done'
while [ ! -e told ]; do sleep 0.01; done
exit 5`,
      { 'packages/a/package.json': { name: 'a' } },
    );
    const { runTurbo } = (await import(
      join(root, 'scripts/turbo-progress.mjs')
    )) as typeof import('../../../scripts/turbo-progress.mjs');
    const printed: string[] = [];
    const status = await runTurbo(['run'], {
      root,
      env: { ...process.env, PATH: `${fakeTools(root)}:${process.env['PATH']}` },
      folders: [join(root, 'packages/a')],
      everyMs: 10,
      say(line: string) {
        if (printed.push(line) > 0 && line.includes('(1 done)')) writeFileSync(join(root, 'told'), '');
      },
    });
    expect(status).toBe(5);
    expect(printed.at(-1)).toMatch(/^\d+ s: packages\/a test:built \(1 done\)$/);
  });
});

describe('every command', () => {
  test('installs by the lockfile first, and lock updates it', { tags: 'extended' }, async () => {
    const { root, run } = checkout(leaving('test.json', 'passed'));
    await run('test');
    await run('lock');
    const asked = (await program('cat', ['asked'], { cwd: root })).stdout.split('\n');
    expect(asked[0]).toContain('pnpm install --frozen-lockfile');
    expect(asked.find((line) => line.includes('--no-frozen-lockfile'))).toBeDefined();
  });

  test('passes the runtime and installed programs to turbo as cache keys', { tags: 'extended' }, async () => {
    const versions = folder({ '16/bin/server': '' });
    const lines = ['# comment', 'shell sh', 'nonsense no-such-program-here'];
    lines.push(`server ${versions}/*/bin/server`, `other ${versions}/*/bin/other`, '');
    const files = { '.ci/programs': lines.join('\n'), '.tools/node99/x': '' };
    const { root, run } = checkout(leaving('test.json', 'passed'), files);
    await run('test');
    const [runtime, found] = (await program('cat', ['environment'], { cwd: root })).stdout.trim().split('|');
    expect(runtime).toMatch(new RegExp(`^${process.platform}-${process.arch}-node-v\\d+\\.\\d+\\.\\d+$`));
    expect(found).toBe(`sh ${versions}/*/bin/server node99`);
  });

  test('long runs have their scale and their own totals', async () => {
    const { root, run } = checkout(leaving('long.json', 'passed'));
    const ended = await run('soak');
    expect(last(ended)).toBe('1 passed, 0 failed, 0 skipped');
    expect((await program('cat', ['environment'], { cwd: root })).stdout.trim()).toMatch(/\|20$/);
  });

  test('prints help, and rejects an unknown command', { tags: 'extended' }, async () => {
    const { run } = checkout(() => '');
    const help = await run('help');
    expect(help.status).toBe(0);
    for (const name of ['npm start', 'npm test', 'npm run check', 'npm run new']) expect(help.stdout).toContain(name);
    expect((await run('test', '--help')).stdout).toContain('npm test');
    const unknown = await run('tset');
    expect(unknown.status).toBe(2);
    expect(unknown.stdout).toContain('There is no command "tset"');
  });

  test('leaves the output to the command where it is for a program', { tags: 'extended' }, async () => {
    const ended = await checkout(() => '').run('bench', '--json');
    expect(ended.stdout).not.toContain('•');
    expect(ended.stderr).toContain('• Installing the workspace …');
  });

  test('verifies the lockfile in a separate process before the first install only', { tags: 'extended' }, async () => {
    const { root, run } = checkout(() => '');
    const verifications = () =>
      readFileSync(join(root, 'asked'), 'utf8')
        .split('\n')
        .filter((line) => line.startsWith('pnpm install'))
        .map((line) => line.endsWith('--lockfile-only'));

    await run('build');
    expect(verifications()).toEqual([false]);
    unlinkSync(join(root, 'node_modules'));
    await run('build');
    expect(verifications()).toEqual([false, true, false]);
  });

  test('gives a remedy when the installation fails', async () => {
    const { root, run } = checkout(() => '');
    writeFileSync(join(fakeTools(root), 'pnpm'), '#!/bin/sh\nexit 3\n');
    const ended = await run('test');
    expect(ended.status).toBe(3);
    expect(ended.stdout).toContain('npm run lock');
  });
});

describe('a partial install', () => {
  /** Returns the first pnpm command in a checkout that has only these programs installed. */
  async function installOf(programs: readonly string[], ...args: string[]): Promise<string> {
    const { root, run } = checkout(() => '');
    // The fixture links to the real `node_modules`, which must not be written to.
    unlinkSync(join(root, 'node_modules'));
    mkdirSync(join(root, 'node_modules/.bin'), { recursive: true });
    for (const name of programs) writeFileSync(join(root, 'node_modules/.bin', name), '#!/bin/sh\n', { mode: 0o755 });
    if (programs.includes('vitepress')) mkdirSync(join(root, 'apps/docs/node_modules/vitepress'), { recursive: true });
    await run(...args);
    return readFileSync(join(root, 'asked'), 'utf8').split('\n')[0]!;
  }

  test('for tarballs has only the build tools and the named packages', async () => {
    expect(await installOf(['tsup'], 'tarballs', 'out', 'hashring', '@dsys/cli')).toContain(
      '--filter=dsys --filter=@dsys/build-tools --filter=@dsys/hashring... --filter=@dsys/cli... --filter=!./tests/** ',
    );
  });

  test('for npm start has the site, without the test kits and the CLI', async () => {
    expect(await installOf(['tsup'], 'start')).toContain(
      '--filter=@dsys/build-tools --filter=@dsys/docs... --filter=!./tests/** --filter=!@dsys/cli ',
    );
  });

  test("for tarballs keeps the site's dependencies, and adds the CLI if it is named", async () => {
    expect(await installOf(['tsup', 'vitepress'], 'tarballs', 'out', 'cli')).toContain(
      '--filter=@dsys/docs... --filter=@dsys/cli... --filter=!./tests/** --prefer-offline',
    );
  });

  test.each(['tarballs', 'start'])('for %s does not replace a full install', async (command) => {
    expect(await installOf(['tsup', 'biome'], command)).not.toContain('--filter');
  });

  test.each(['new', 'test'])('does not stop %s from installing the rest', async (command) => {
    expect(await installOf(['tsup', 'vitepress'], command)).toContain(
      'pnpm install --frozen-lockfile --prefer-offline',
    );
  });
});

describe('package.json', () => {
  test('has a script for every command, and no other', async () => {
    const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
      scripts: Record<string, string>;
    };
    // `prepare` is npm's own name for what it runs when it installs the repository from its URL.
    const scripts = Object.keys(manifest.scripts).filter((name) => name !== 'prepare');
    const help = (await program('node', [join(ROOT, 'scripts/run.mjs'), 'help'], { cwd: ROOT })).stdout;
    const commands = [...help.matchAll(/^ {2}npm (?:run )?(\S+)/gm)].map((match) => match[1]!);
    expect(scripts.sort()).toEqual(commands.sort());
  });

  test('makes a pnpm that is older than the pinned major version name the one that it needs', () => {
    const { packageManager, engines } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
    expect(engines.pnpm).toBe(`>=${/@(\d+)\./.exec(packageManager)![1]}`);
  });

  test('has what the packages need at run time, for npm makes one package of them, with the versions of the catalog', () => {
    const { dependencies, devDependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as Record<
      string,
      Record<string, string>
    >;
    const workspace = readFileSync(join(ROOT, 'pnpm-workspace.yaml'), 'utf8').replaceAll("'", '');
    const catalog = workspace.split('\ncatalog:\n')[1]!.split('\n');
    for (const [name, range] of Object.entries({ ...dependencies, ...devDependencies }))
      expect(catalog).toContain(`  ${name}: ${range}`);
    const needed = published(readMembers(ROOT)).flatMap(({ manifest }) => Object.keys(manifest.dependencies ?? {}));
    const others = new Set(needed.filter((name) => !name.startsWith('@dsys/')));
    expect(Object.keys(dependencies!).sort()).toEqual([...others].sort());
  });
});
