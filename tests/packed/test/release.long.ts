/**
 * Follows `docs/releasing.md` in a built copy of the repository, against a registry on loopback. The tests run in order.
 *
 * Nothing can be published elsewhere. The commands get an empty environment and home folder, so they have no real
 * credentials. They know only that registry, and their proxy rejects every other request.
 */
import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { delimiter, dirname, join } from 'node:path';
import { HERE, newFolder } from '@dsys/machine-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.ts';
import { codeExports, listFiles, published, readMembers } from '../../../scripts/check/workspace.ts';
import { toolEnvironment } from '../../../scripts/spawn.mjs';
import { importAll } from './programs.ts';
import { listen, startRegistry } from './registry.ts';
import { succeed } from './tools.ts';

const REPOSITORY = 'example/packages';
const members = published(readMembers(ROOT));
const names = members.map(({ manifest }) => manifest.name);
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');

describe('a release', () => {
  const folder = newFolder('dsys-release-');
  const [copy, home, project] = [join(folder, 'copy'), join(folder, 'home'), join(folder, 'project')];
  const tagsFile = join(folder, 'tags.ndjson');
  const blocked: string[] = [];
  const proxy = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', (request) => {
      blocked.push(`${request}`.split('\r\n')[0]!);
      socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    });
  });
  let registry: Awaited<ReturnType<typeof startRegistry>>;
  let environment: string[];

  const shell = (line: string) => succeed('env', [...environment, 'sh', '-ec', line], { cwd: copy });
  const commit = () => shell('git add --all && git commit --quiet --message release');
  const publish = (variables: string[], flags: string[]) =>
    program('env', [...environment, ...variables, process.execPath, 'scripts/publish.ts', ...flags], { cwd: copy });
  const release = (...flags: string[]) => publish([], flags);
  const refusal = (text: string) => ({ status: 1, stderr: expect.stringContaining(text) });

  function releaseInWorkflow() {
    logIn(undefined);
    const oidc = [`ACTIONS_ID_TOKEN_REQUEST_URL=${registry.url}id-token`, 'ACTIONS_ID_TOKEN_REQUEST_TOKEN=job'];
    return publish(
      ['CI=true', 'GITHUB_ACTIONS=true', `GITHUB_REPOSITORY=${REPOSITORY}`, `CHANGESETS_OUTPUT=${tagsFile}`, ...oidc],
      ['--yes'],
    );
  }

  function logIn(user: string | undefined): void {
    const token = user === undefined ? '' : `//${registry.address}/:_authToken=${user}\n`;
    writeFileSync(join(home, '.npmrc'), `registry=${registry.url}\n${token}`);
  }

  /** Third-party dependencies come from the usual registry. This command only installs. */
  const install = (...wanted: string[]) =>
    succeed('npm', ['install', '--ignore-scripts', `--@dsys:registry=${registry.url}`, ...wanted], { cwd: project });

  beforeAll(async () => {
    registry = await startRegistry(join(folder, 'verdaccio'));
    copyRepository(copy);
    environment = isolatedEnvironment(home, await listen(proxy));
    logIn(undefined);
    expect(await shell('npm config get registry; npm config get @dsys:registry')).toBe(`${registry.url}\nundefined\n`);
    for (const { manifest } of members) expect(JSON.stringify(manifest.publishConfig)).not.toMatch(/registry/i);
    await shell('git init --quiet --initial-branch=main && npm pkg delete repository');
    writeFileSync(join(copy, '.changeset/rehearsal.md'), "---\n'@dsys/hash': patch\n---\n\nA rehearsal.\n");
    await commit();
    mkdirSync(project);
    writeFileSync(join(project, 'package.json'), '{ "private": true }');
  });

  afterAll(async () => {
    proxy.close();
    await registry?.close();
  });

  test('publishes nothing until each missing step is done, and names that step', async () => {
    expect(await release('--yes')).toMatchObject(refusal('npm pkg set repository=github:OWNER/NAME'));
    await shell(`npm pkg set repository=github:${REPOSITORY}`);
    expect(await release('--yes')).toMatchObject(refusal('npx --no changeset version'));
    await shell('npx --no changeset version');
    expect(await release('--yes')).toMatchObject(refusal('Commit or remove'));
    await commit();
    expect(await releaseInWorkflow()).toMatchObject(refusal('on a workstation'));
    expect(await release('--yes')).toMatchObject(refusal('npm login'));
    logIn('outsider');
    expect(await release('--yes')).toMatchObject(refusal('outsider cannot publish under @dsys'));
    logIn('owner');
    expect(await release()).toMatchObject(refusal('--yes'));
    const plan = { status: 0, stdout: expect.stringMatching(/@dsys\/hash@.*@dsys\/cli@.*dry run/s) };
    expect(await publish(['npm_config_dry_run=true'], ['--yes'])).toMatchObject(plan);
    expect(registry.uploads).toEqual([]);
  });

  test('accepts a registry that has no organizations', async () => {
    registry.organizations.clear();
    const plan = { status: 0, stdout: expect.stringMatching(/has no organization.*dry run/s) };
    expect(await release('--dry-run')).toMatchObject(plan);
  });

  test('stops at a refused package, and the next run publishes the rest while npm scans the first', async () => {
    registry.refused.add('@dsys/codec');
    expect(await release('--yes')).toMatchObject(refusal('Stopped at @dsys/codec'));
    expect(registry.uploads).toEqual(['@dsys/hash']);
    expect(await shell('git tag')).toBe('');

    registry.refused.clear();
    registry.scanning.add('@dsys/hash');
    const resumed = {
      status: 0,
      stdout: expect.stringMatching(
        /@dsys\/hash@\S+ was uploaded earlier.*malware scan.*48 hours.*just before.*--trust$/ms,
      ),
    };
    expect(await release('--yes')).toMatchObject(resumed);
    registry.scanning.clear();
    expect(registry.uploads.toSorted()).toEqual(names.toSorted());
    expect((await shell('git tag')).trim().split('\n')).toHaveLength(names.length);
    expect(await shell('git status --porcelain')).toBe('');
  });

  test('lets a new project install the ring alone', async () => {
    await install('@dsys/hashring');
    const args = ['-p', "require('@dsys/hashring').Ring.of(['a']).owner('key')"];
    expect(await succeed(HERE.path, args, { cwd: project })).toBe('a\n');
  });

  test('installs packages whose entry points can all be imported, and whose command runs', async () => {
    await install(...names);
    const specifiers = members.flatMap(({ manifest }) =>
      codeExports(manifest).map(([subpath]) => manifest.name + subpath.slice(1)),
    );
    writeFileSync(join(project, 'import.mjs'), importAll(specifiers));
    const found = JSON.parse(await succeed(HERE.path, ['import.mjs'], { cwd: project })) as object;
    expect(Object.keys(found)).toEqual(specifiers);
    expect(await succeed('npx', ['--no', '--', 'dsys', 'ring', '--help'], { cwd: project })).toContain('dsys ring');
  });

  test.each(members)('publishes $manifest.name with its install command and working links', (member) => {
    const installed = join(project, 'node_modules', member.manifest.name);
    const { version, repository, homepage } = JSON.parse(read(installed, 'package.json'));
    expect(repository.url).toBe(`git+https://github.com/${REPOSITORY}.git`);
    expect(read(copy, member.folder, 'CHANGELOG.md')).toContain(`\n## ${version}\n`);
    expect(version).toBe(JSON.parse(read(copy, 'packages/core/package.json')).version);

    const readme = read(installed, 'README.md');
    expect(readme).toContain(`npm install ${member.manifest.name}`);
    expect(homepage).toContain('https://example.github.io/packages/');
    expect(readme).toContain(`](${homepage})`);
    expect(readme).not.toMatch(/not on npm|add\.mjs/);
    for (const [, link = ''] of readme.replace(/^```[\s\S]*?^```|`[^`\n]*`/gm, '').matchAll(/\]\(([^)\s]+)\)/g)) {
      expect(link).toMatch(/^(?:https?:|#)/);
      const file = link.split(`/${REPOSITORY}/blob/main/`)[1]?.split('#')[0];
      if (file !== undefined) expect(existsSync(join(ROOT, file)), link).toBe(true);
    }
  });

  test('tells an untrusted workflow the remedy, and then lets it publish without a stored token', async () => {
    await shell('cd apps/cli && npm pkg set version=0.99.0');
    await commit();
    const advice = /code ENEEDAUTH.*48 hours.*npm trust revoke.*--trust @dsys\/cli$/ms;
    expect(await releaseInWorkflow()).toMatchObject({ status: 1, stderr: expect.stringMatching(advice) });

    logIn('owner');
    expect(await release('--yes', '--trust', 'cli')).toMatchObject({ status: 0 });
    const claims = { repository: REPOSITORY, workflow_ref: { file: 'ci.yml' }, environment: 'npm' };
    expect([...registry.trusted]).toMatchObject([['@dsys/cli', [{ type: 'github', claims }]]]);

    expect(await releaseInWorkflow()).toMatchObject({ status: 0 });
    expect(read(tagsFile)).toContain('"tag":"@dsys/cli@0.99.0"');
    expect(registry.uploads.slice(names.length)).toEqual(['@dsys/cli']);
  });

  test('sends no request to another host', () => {
    expect(blocked).toEqual([]);
  });
});

/** Copies the sources and builds. Each package's `node_modules` has relative links, which then point into the copy. */
function copyRepository(copy: string): void {
  for (const file of listFiles(ROOT)) cpSync(join(ROOT, file), join(copy, file));
  symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'), 'junction');
  appendFileSync(join(copy, '.gitignore'), '/node_modules\n');
  for (const { folder, path } of members)
    for (const name of ['dist', 'node_modules'].filter((each) => existsSync(join(path, each))))
      cpSync(join(path, name), join(copy, folder, name), { recursive: true, verbatimSymlinks: true });
}

/** Creates the home folder, and returns the complete environment as arguments of `env`. */
function isolatedEnvironment(home: string, proxy: string): string[] {
  mkdirSync(home);
  writeFileSync(join(home, '.gitconfig'), '[user]\nname = test\nemail = test\n');
  const variables = {
    PATH: [toolEnvironment(ROOT)['PATH'], dirname(HERE.path)].join(delimiter),
    HOME: home,
    npm_config_globalconfig: join(home, 'no-global-config'),
    HTTP_PROXY: `http://${proxy}`,
    HTTPS_PROXY: `http://${proxy}`,
    NO_PROXY: '127.0.0.1',
  };
  return ['-i', ...Object.entries(variables).map(([name, value]) => `${name}=${value}`)];
}
