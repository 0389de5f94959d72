import { command, describeWith } from '@dsys/machine-kit';
import { describe, expect, test } from 'vitest';
import { output, ROOT } from '../../../scripts/check/program.ts';
import { published, readMembers, runtimeDependencies, withDependencies } from '../../../scripts/check/workspace.ts';
import { requireReleaseCommit, requireRepository } from '../../../scripts/release/checkout.ts';
import { linkedToRepository } from '../../../scripts/release/repository-links.ts';
import { readSettings } from '../../../scripts/release/settings.ts';
import { folder } from './fixture.ts';

const hostedAt = (repository) => folder({ 'package.json': { repository } });

describe("the repository's address", () => {
  test.each([
    'github:example/my.repo',
    'example/my.repo',
    'https://github.com/example/my.repo/',
    'git@github.com:example/my.repo.git',
    { type: 'git', url: 'git+https://github.com/example/my.repo.git' },
  ])('is read from %j', (address) => {
    expect(requireRepository(hostedAt(address), 'example/my.repo')).toBe('example/my.repo');
  });

  test.each([undefined, '', 'github:OWNER/NAME', 'https://example.com/a/b', 'https://github.com/a/b/tree/main'])(
    '%j is refused with the remedy',
    (address) => {
      expect(() => requireRepository(hostedAt(address), undefined)).toThrow('npm pkg set repository=');
    },
  );

  test('must be the one in which the workflow runs', () => {
    expect(() => requireRepository(hostedAt('example/old'), 'example/new')).toThrow('runs in example/new');
  });
});

test('an unknown installFrom is refused', () => {
  expect(() => readSettings(folder({ 'package.json': { config: { installFrom: 'yes' } } }))).toThrow('got "yes"');
});

describeWith([command('git', 'git')], 'the release commit', () => {
  test.each([
    ['.changeset/fix.md', 'changeset version'],
    ['.changeset/README.md', 'Commit or remove'],
  ])('a checkout with an uncommitted %s is not published', async (file, remedy) => {
    const root = folder({ [file]: 'text' });
    await output(root, 'git', 'init');
    await expect(requireReleaseCommit(root)).rejects.toThrow(remedy);
  });
});

test('each package is ordered after its dependencies', () => {
  const all = published(readMembers(ROOT));
  const order = withDependencies(all, all).map(({ manifest }) => manifest.name);
  expect(order).toHaveLength(all.length);
  for (const { manifest } of all)
    for (const name of Object.keys(runtimeDependencies(manifest)))
      expect(order.indexOf(name)).toBeLessThan(order.indexOf(manifest.name));
});

describe('a packed README', () => {
  const unchanged = '[b](#api) [c](https://example.com/c) `list[0](x)`\n```js\nlist[0](x)\n```\n';
  const files = { manifest: { name: '@dsys/hash' }, readme: `[\`a[]\`](../wal/api.md#api) ${unchanged}` };

  test('links to the repository, and keeps its code and other links', () => {
    const { manifest, readme } = linkedToRepository(files, 'packages/hash', 'example/x');
    expect(readme).toBe(`[\`a[]\`](https://github.com/example/x/blob/main/packages/wal/api.md#api) ${unchanged}`);
    expect(manifest.repository).toMatchObject({
      url: 'git+https://github.com/example/x.git',
      directory: 'packages/hash',
    });
  });

  test.each([
    ['../../apps/docs/guide/raft.md#reads', 'guide/raft.html#reads'],
    ['../../docs/benchmarks.md', 'guide/benchmarks.html'],
    ['../wal/README.md#limits', 'reference/wal/#limits'],
  ])('links to the site for %s', (link, page) => {
    const { readme } = linkedToRepository({ ...files, readme: `[a](${link})` }, 'packages/hash', 'example/x');
    expect(readme).toBe(`[a](https://example.github.io/x/${page})`);
  });

  test.each([
    ['Example/My.Repo', 'https://example.github.io/My.Repo'],
    ['Example/example.github.io', 'https://example.github.io'],
  ])('of %s starts with links to the reference, the demo and the changelog on %s', (repository, site) => {
    const kv = { manifest: { name: '@dsys/kv' }, readme: '# kv\n\nText.' };
    const { manifest, readme } = linkedToRepository(kv, 'packages/kv', repository);
    expect(manifest.homepage).toBe(`${site}/reference/kv/`);
    expect(readme).toBe(
      `# kv\n\n[API reference](${site}/reference/kv/) · [Demo](${site}/demos/lock/) · ` +
        `[Changelog](${site}/reference/changelog.html)\n\nText.`,
    );
  });

  test('gives paths while the repository has no address', () => {
    const readme = `\`a[]\` (\`packages/wal/api.md#api\`) ${unchanged}`;
    expect(linkedToRepository(files, 'packages/hash', undefined)).toEqual({ ...files, readme });
  });
});
