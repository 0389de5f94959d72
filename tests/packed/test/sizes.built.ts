/** Limits on the contents of a user's bundle and `node_modules`. Bundle budgets are in `.size-limit.js`. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { describe, expect, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import type { Manifest } from '../../../scripts/check/workspace.ts';

/** Classes that only a member needs. */
const MEMBER_CLASSES = ['Driver', 'Executor', 'Member', 'Port'];

const bundleOf = (name: string, specifier: string) =>
  build({
    stdin: { contents: `export { ${name} } from '${specifier}';`, resolveDir: import.meta.dirname },
    absWorkingDir: ROOT,
    bundle: true,
    format: 'esm',
    platform: 'node',
    write: false,
    metafile: true,
    logLevel: 'silent',
  });

/** Bundles one export, and returns the member's classes in the bundle and its bytes of `@dsys/wal`. */
async function bundle(name: string, specifier: string): Promise<{ classes: string[]; walBytes: number }> {
  const { outputFiles, metafile } = await bundleOf(name, specifier);
  const inputs = Object.entries(Object.values(metafile.outputs)[0]!.inputs);
  const wal = inputs.filter(([path]) => path.startsWith('packages/wal/'));
  return {
    classes: MEMBER_CLASSES.filter((each) => outputFiles[0]!.text.includes(`var ${each} = class`)),
    walBytes: wal.reduce((sum, [, { bytesInOutput }]) => sum + bytesInOutput, 0),
  };
}

describe('a bundle', () => {
  test.each([
    ['connect', '@dsys/raft/service'],
    ['connect', '@dsys/paxos/service'],
    ['connectSharded', '@dsys/raft/shards'],
    ['connectKv', '@dsys/kv/etcd-client'],
    ['distribute', '@dsys/kv/distribute'],
  ])('of %s from %s contains neither a member nor the write-ahead log', async (name, specifier) => {
    expect(await bundle(name, specifier)).toEqual({ classes: [], walBytes: 0 });
  });

  test.each([
    ['openKv', '@dsys/kv', false],
    ['distribute', '@dsys/kv/distribute', true],
  ])('of %s from %s imports @dsys/hashring: %s', async (name, specifier, isImported) => {
    const { inputs } = (await bundleOf(name, specifier)).metafile;
    expect(Object.keys(inputs).some((path) => path.startsWith('packages/hashring/'))).toBe(isImported);
  });

  test('of replicate contains both', async () => {
    const { classes, walBytes } = await bundle('replicate', '@dsys/raft/service');
    expect(classes).toEqual(MEMBER_CLASSES);
    expect(walBytes).toBeGreaterThan(0);
  });
});

test.each(['hashring', 'bloom', 'cms', 'hll'])('importing @dsys/%s loads at most eight files', async (folder) => {
  const { metafile } = await build({
    entryPoints: [join(ROOT, 'packages', folder, 'dist/index.js')],
    bundle: true,
    format: 'esm',
    write: false,
    metafile: true,
    logLevel: 'silent',
  });
  expect(Object.keys(metafile.inputs).length).toBeLessThanOrEqual(8);
});

/** Returns the folders of a package and of its direct and transitive dependencies. */
function withDependencies(folder: string): string[] {
  const { dependencies = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
  const resolve = (name: string, from: string): string => {
    const path = join(from, 'node_modules', name);
    return existsSync(path) ? realpathSync(path) : resolve(name, dirname(from));
  };
  return [
    ...new Set([folder, ...Object.keys(dependencies).flatMap((name) => withDependencies(resolve(name, folder)))]),
  ];
}

function bytesIn(path: string): number {
  const stats = statSync(path);
  return stats.isDirectory() ? readdirSync(path).reduce((sum, name) => sum + bytesIn(join(path, name)), 0) : stats.size;
}

test('@dsys/check installs in less than 2 MB, including its dependencies', () => {
  const published = ['dist', 'src', 'package.json', 'README.md', 'LICENSE'];
  const paths = withDependencies(realpathSync(join(ROOT, 'packages/check'))).flatMap((folder) =>
    folder.includes('node_modules') ? [folder] : published.map((name) => join(folder, name)),
  );
  expect(paths.reduce((sum, path) => sum + bytesIn(path), 0)).toBeLessThan(2_000_000);
});
