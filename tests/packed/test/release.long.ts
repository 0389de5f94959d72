/**
 * Rehearses the release workflow in a copy of the repository: `changeset version`, then `scripts/publish.ts`, against a
 * Verdaccio on loopback.
 *
 * Nothing can be published elsewhere. The commands get an empty environment and home folder, so they have no
 * credentials. Their only registry is Verdaccio, which has no uplinks, and their proxy rejects every other request.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { HERE } from '@dsys/machine-kit';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { ROOT } from '../../../scripts/check/program.js';
import { codeExports, listFiles, type Manifest, published, readMembers } from '../../../scripts/check/workspace.js';
import { importAll } from './programs.js';
import { hasRecentNode, installTool, NEWEST, succeed } from './tools.js';

const members = published(readMembers(ROOT));
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');

if (hasRecentNode())
  describe('a release', () => {
    const folder = mkdtempSync(join(tmpdir(), 'dsys-release-'));
    const [copy, home, project] = [join(folder, 'copy'), join(folder, 'home'), join(folder, 'project')];
    const blocked: string[] = [];
    const proxy = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', (request) => {
        blocked.push(`${request}`.split('\r\n')[0]!);
        socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
      });
    });
    let verdaccio: ChildProcess | undefined;
    let isolated: (...command: string[]) => Promise<string>;

    beforeAll(async () => {
      const spare = createServer();
      const address = await listen(spare);
      await once(spare.close(), 'close');
      const registry = `http://${address}/`;
      await installTool(join(folder, 'verdaccio'), 'verdaccio@6.10.4');
      verdaccio = startVerdaccio(join(folder, 'verdaccio'), address);
      await vi.waitFor(() => fetch(`${registry}-/ping`), { timeout: 120_000, interval: 200 });

      copyRepository(copy);
      const environment = isolatedEnvironment(home, address, await listen(proxy));
      isolated = (...command) => succeed('env', ['-i', ...environment, ...command], { cwd: copy });
      for (const manager of ['npm', 'pnpm'])
        for (const key of ['registry', '@dsys:registry'])
          expect((await isolated(manager, 'config', 'get', key)).trim(), `${manager} ${key}`).toBe(registry);
      for (const { manifest } of members) expect(JSON.stringify(manifest.publishConfig)).not.toMatch(/registry/i);

      await isolated('git', 'init', '--quiet', '--initial-branch=main');
      await isolated('git', 'add', '.changeset');
      await isolated('git', 'commit', '--quiet', '--message', 'changesets');
      await isolated('changeset', 'version');
      await isolated('tsx', 'scripts/publish.ts');

      // Third-party dependencies come from the usual registry. This command only installs.
      mkdirSync(project);
      writeFileSync(join(project, 'package.json'), '{ "private": true }');
      const names = members.map(({ manifest }) => manifest.name);
      await succeed('npm', ['install', '--ignore-scripts', `--@dsys:registry=${registry}`, ...names], { cwd: project });
    });

    afterAll(async () => {
      proxy.close();
      if (verdaccio?.kill()) await once(verdaccio, 'exit');
      rmSync(folder, { recursive: true, force: true });
    });

    test.each(members)('publishes $manifest.name with a changelog and working README links', (member) => {
      const installed = join(project, 'node_modules', member.manifest.name);
      const { version, keywords } = JSON.parse(read(installed, 'package.json')) as Manifest;
      expect(keywords).toEqual(member.manifest.keywords);
      expect(read(copy, member.folder, 'CHANGELOG.md')).toContain(`\n## ${version}\n`);
      expect(version).toBe((JSON.parse(read(copy, 'packages/core/package.json')) as Manifest).version);

      const prose = read(installed, 'README.md').replace(/^```[\s\S]*?^```|`[^`\n]*`/gm, '');
      for (const [, link = ''] of prose.matchAll(/\]\(([^)\s]+)\)/g)) {
        expect(link).toMatch(/^(?:https?:|#)/);
        const file = /\/dsys\/dsys\/blob\/main\/([^#]+)/.exec(link)?.[1];
        if (file !== undefined) expect(existsSync(join(ROOT, file)), link).toBe(true);
      }
      expect(read(copy, member.folder, 'README.md')).toBe(read(member.path, 'README.md'));
    });

    test('installs packages whose entry points can all be imported', async () => {
      const specifiers = members.flatMap(({ manifest }) =>
        codeExports(manifest).map(([subpath]) => manifest.name + subpath.slice(1)),
      );
      writeFileSync(join(project, 'import.mjs'), importAll(specifiers));
      const found = JSON.parse(await succeed(HERE.path, ['import.mjs'], { cwd: project })) as object;
      expect(Object.keys(found)).toEqual(specifiers);
    });

    test('sends no request to another host', () => {
      expect(blocked).toEqual([]);
    });
  });

/** Listens on a free loopback port, and returns `host:port`. */
async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function startVerdaccio(cwd: string, address: string): ChildProcess {
  const config = {
    storage: './storage',
    auth: { htpasswd: { file: './htpasswd' } },
    uplinks: {},
    packages: { '@dsys/*': { access: '$all', publish: '$all' } },
    web: { enable: false },
  };
  writeFileSync(join(cwd, 'config.yaml'), JSON.stringify(config));
  const args = ['node_modules/verdaccio/bin/verdaccio', '--config', 'config.yaml', '--listen', address];
  return spawn(NEWEST.path, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'] });
}

/** Copies the sources and builds. Each package's `node_modules` has relative links, which then point into the copy. */
function copyRepository(copy: string): void {
  for (const file of listFiles(ROOT)) cpSync(join(ROOT, file), join(copy, file));
  symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'));
  for (const { folder, path } of members)
    for (const name of ['dist', 'node_modules'].filter((each) => existsSync(join(path, each))))
      cpSync(join(path, name), join(copy, folder, name), { recursive: true, verbatimSymlinks: true });
  // Only a CI provider can attest provenance. `tests/tooling/test/release.test.ts` checks that it is required.
  const settings = read(copy, 'pnpm-workspace.yaml').replace('provenance: true', 'provenance: false');
  writeFileSync(join(copy, 'pnpm-workspace.yaml'), settings);
}

/** Writes the configuration to `home`, and returns the complete environment as arguments of `env`. */
function isolatedEnvironment(home: string, address: string, proxy: string): string[] {
  const registry = `http://${address}/`;
  mkdirSync(home);
  writeFileSync(
    join(home, '.npmrc'),
    `registry=${registry}\n@dsys:registry=${registry}\n//${address}/:_authToken=none\n`,
  );
  writeFileSync(join(home, '.gitconfig'), '[user]\nname = test\nemail = test\n');
  const { packageManager } = JSON.parse(read(ROOT, 'package.json')) as { packageManager: string };
  const pnpm = join(ROOT, '.tools', packageManager.replace('@', '-'), 'node_modules/.bin');
  const variables = {
    PATH: [pnpm, join(ROOT, 'node_modules/.bin'), dirname(HERE.path), process.env['PATH']].join(delimiter),
    HOME: home,
    CI: '1',
    npm_config_globalconfig: join(home, 'no-global-config'),
    // Changesets reads only the environment and the manifest, and defaults to the public registry.
    npm_config_registry: registry,
    'npm_config_@dsys:registry': registry,
    HTTP_PROXY: `http://${proxy}`,
    HTTPS_PROXY: `http://${proxy}`,
    NO_PROXY: '127.0.0.1',
  };
  return Object.entries(variables).map(([name, value]) => `${name}=${value}`);
}
