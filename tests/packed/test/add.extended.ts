/** `add.mjs` with npm, in projects that already have a history or unusual settings. */
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { expect, test } from 'vitest';
import { program } from '../../../scripts/check/program.ts';
import { miniatureClone } from './miniature-clone.ts';

/** Creates a clone, and a project with these manifests by folder. */
function setUp(manifests: Readonly<Record<string, object | string>>) {
  const home = newFolder('dsys-add-test-');
  const clone = miniatureClone(join(home, 'R & D'));
  clone.release('0.1.0');
  const at = (...path: string[]): string => join(home, 'my project', ...path);
  mkdirSync(at());
  for (const [folder, manifest] of Object.entries(manifests)) {
    mkdirSync(at(folder), { recursive: true });
    writeFileSync(at(folder, 'package.json'), typeof manifest === 'string' ? manifest : JSON.stringify(manifest));
  }
  const env = { npm_config_audit: 'false', npm_config_update_notifier: 'false' };
  return {
    clone,
    at,
    manifest: (folder: string) => readFileSync(at(folder, 'package.json'), 'utf8'),
    npm: (folder: string, ...args: string[]) => program('npm', args, { cwd: at(folder), env }),
    add: (folder: string, ...args: string[]) => program('node', [clone.add, ...args], { cwd: at(folder), env }),
  };
}

const SUCCESS = { status: 0, stderr: expect.not.stringContaining('npm error') };
const ranges = (prefix: string, digest: string, ...names: string[]) =>
  Object.fromEntries(names.map((name) => [`@dsys/${name}`, `file:${prefix}vendor/dsys/dsys-${name}-${digest}.tgz`]));

test('a build that succeeds without tarballs is a failure, and leaves the project empty', async () => {
  const { clone, at, add } = setUp({});
  rmSync(join(clone.packed, 'dsys-hash-010.tgz'));
  expect(await add('.', 'bloom')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('no tarball for @dsys/hash'),
  });
  expect(readdirSync(at())).toEqual([]);
});

test('the vendor folder is as readable as its parent, also after an update of a private one', async () => {
  const { at, add } = setUp({});
  for (const names of [['hash'], []]) {
    expect(await add('.', ...names)).toMatchObject(SUCCESS);
    expect(statSync(at('vendor/dsys')).mode).toBe(statSync(at('vendor')).mode);
    chmodSync(at('vendor/dsys'), 0o700);
  }
});

test('an update that npm does not install is a failure, and keeps the manifest and its tarballs', async () => {
  const { clone, at, add, manifest } = setUp({});
  expect(await add('.', 'hash')).toMatchObject(SUCCESS);
  const before = manifest('.');
  clone.release('0.2.0');
  writeFileSync(at('.npmrc'), 'dry-run=true\n');
  expect(await add('.')).toMatchObject({ status: 1, stderr: expect.stringContaining('did not install') });
  expect(manifest('.')).toBe(before);
  expect(existsSync(at('vendor/dsys/dsys-hash-010.tgz'))).toBe(true);
});

test('projects with their own vendor folders move to a shared one, and keep their kind of dependency', async () => {
  const { clone, at, add, npm, manifest } = setUp({
    '.': { workspaces: { packages: ['./apps/{a,b}/'] } },
    'apps/a': { name: 'a' },
    'apps/b': { name: 'b' },
  });
  for (const app of ['a', 'b']) cpSync(clone.packed, at('apps', app, 'vendor/dsys'), { recursive: true });
  // These are the commands of version 0.4, which leave an invalid tree.
  const specs = (name: string) => Object.entries(ranges('./', '010', 'hash', name)).map((pair) => pair.join('@'));
  expect(await npm('apps/a', 'add', ...specs('hashring'))).toMatchObject(SUCCESS);
  expect(await npm('apps/b', 'add', '--save-dev', ...specs('bloom'))).toMatchObject(SUCCESS);
  clone.release('0.2.0');
  expect(await add('.')).toMatchObject(SUCCESS);
  expect(await npm('.', 'ls', '--all')).toMatchObject(SUCCESS);
  expect(JSON.parse(manifest('apps/b'))).toEqual({
    name: 'b',
    devDependencies: ranges('../../', '020', 'bloom', 'hash'),
  });
  expect(existsSync(at('apps/a/vendor/dsys'))).toBe(false);
});

test('a project that its workspace excludes is updated alone, and keeps its tabs and CRLF', async () => {
  const { clone, at, add, manifest } = setUp({
    '.': { workspaces: ['apps/*', '!apps/old'] },
    'apps/a': { name: 'a' },
    'apps/old': '\uFEFF{\r\n\t"name": "old"\r\n}\r\n',
  });
  expect(await add('apps/old', 'bloom')).toMatchObject(SUCCESS);
  clone.release('0.2.0');
  expect(await add('apps/old')).toMatchObject(SUCCESS);
  expect(manifest('apps/old')).toContain('\r\n\t\t"@dsys/hash": "file:vendor/dsys/dsys-hash-020.tgz"\r\n');
  expect(readdirSync(at())).toEqual(['apps', 'package.json']);
});
