import { describe, expect, test } from 'vitest';
import {
  changesetsAreValid,
  dependenciesHaveReasons,
  manifestsAreComplete,
  packedTestsDependOnAll,
} from '../../../scripts/check/conventions/manifests.ts';
import { type Files, library, OWN_MANIFEST, repository, said } from './fixture.ts';

function complaints(files: Files): string[] {
  return said(manifestsAreComplete(repository(files)));
}

describe('a complete manifest', () => {
  test('passes', () => {
    expect(complaints(library('hash'))).toEqual([]);
  });

  test.each([
    ['no description', { description: '' }, 'has no description'],
    ['another licence', { license: 'ISC' }, 'does not say MIT'],
    ['CommonJS', { type: 'commonjs' }, 'is not ESM'],
    ['side effects', { sideEffects: true }, 'may have side effects'],
    ['an older Node', { engines: { node: '>=18' } }, 'does not say which Node it needs'],
    ['no keywords', { keywords: [] }, 'has no keywords'],
    ['a version without a release', { version: '0.1.0' }, 'has version 0.1.0 before its first release'],
    ['tests in the tarball', { files: ['dist', 'src', 'test'] }, 'packs ["dist","src","test"]'],
    ['no build', { scripts: { typecheck: 'tsc', test: 'vitest run' } }, 'has no script "build"'],
  ])('%s is found', (_, manifest, what) => {
    expect(complaints(library('hash', {}, manifest))).toEqual([`packages/hash/package.json: ${what}`]);
  });

  test('a released package may have any version below 1.0.0', () => {
    const released = (version: string) => complaints(library('hash', { 'CHANGELOG.md': '# Changes\n' }, { version }));
    expect(released('0.3.1')).toEqual([]);
    expect(released('1.0.0')).toEqual(['packages/hash/package.json: has version 1.0.0']);
  });

  test('a package without README or LICENSE is found', () => {
    const files = { ...library('hash') } as Record<string, string | object>;
    delete files['packages/hash/README.md'];
    delete files['packages/hash/LICENSE'];
    expect(complaints(files)).toEqual([
      'packages/hash/package.json: packages/hash has no README.md',
      'packages/hash/package.json: packages/hash has no LICENSE',
    ]);
  });
});

describe('exports', () => {
  const types = './dist/index.d.ts';
  const main = './dist/index.js';

  test('with misordered conditions are reported, because the first match wins', () => {
    const exports = { '.': { types, '@dsys/source': './src/index.ts', default: main }, ...OWN_MANIFEST };
    expect(complaints(library('hash', {}, { exports }))).toContain(
      'packages/hash/package.json: exports["."] has the conditions types, @dsys/source, default',
    );
  });

  test('may have a browser build', () => {
    const built = { types, browser: './dist/browser.js', default: main };
    const exports = { '.': { '@dsys/source': './src/index.ts', ...built }, ...OWN_MANIFEST };
    expect(complaints(library('hash', {}, { exports }))).toEqual([]);
  });

  test.each([
    ['.', { types }],
    ['./lean', { typesVersions: { '*': { lean: [types] } } }],
  ])('must repeat the types of "%s" for CommonJS projects', (subpath, fields) => {
    const manifest = { exports: { [subpath]: { types, default: main } }, types: undefined };
    const complaint = `packages/hash/package.json: CommonJS projects cannot find the types of "${subpath}"`;
    expect(complaints(library('hash', {}, manifest))).toContain(complaint);
    expect(complaints(library('hash', {}, { ...manifest, ...fields }))).not.toContain(complaint);
  });

  test('without ./package.json are reported', () => {
    const exports = { '.': { '@dsys/source': './src/index.ts', types, default: main } };
    expect(complaints(library('hash', {}, { exports }))).toContain(
      'packages/hash/package.json: does not export ./package.json',
    );
  });

  test('that name a missing source are found', () => {
    const manifest = {
      exports: { '.': { '@dsys/source': './src/gone.ts', types, default: main }, ...OWN_MANIFEST },
    };
    expect(complaints(library('hash', {}, manifest))).toEqual([
      'packages/hash/package.json: exports["."] names ./src/gone.ts, which is not there',
    ]);
  });
});

describe('third-party dependencies', () => {
  const workspace = "packages:\n  - packages/*\n\ncatalog:\n  '@noble/hashes': ^2.4.0\n  exact: 1.2.3\n\nother: 1\n";
  const reason = { 'docs/decisions/0002-dependencies.md': '- `@noble/hashes`: audited.\n- `exact`: because.\n' };

  test('with a line of reason and a caret pass', () => {
    const files = {
      ...library('hash', {}, { dependencies: { '@noble/hashes': 'catalog:' } }),
      ...reason,
      'pnpm-workspace.yaml': workspace,
    };
    expect(dependenciesHaveReasons(repository(files))).toEqual([]);
  });

  test('without a reason are found; dev dependencies need none', () => {
    const manifest = { dependencies: { '@noble/hashes': 'catalog:' }, devDependencies: { 'left-pad': '1.0.0' } };
    const [finding, ...rest] = dependenciesHaveReasons(
      repository({ ...library('hash', {}, manifest), 'pnpm-workspace.yaml': workspace }),
    );
    expect(finding!.what).toBe('depends on @noble/hashes, for which no decision record gives a reason');
    expect(rest).toEqual([]);
  });

  test('published at one exact version are found', () => {
    const files = {
      ...library('hash', {}, { dependencies: { exact: 'catalog:' } }),
      ...reason,
      'pnpm-workspace.yaml': workspace,
    };
    expect(said(dependenciesHaveReasons(repository(files)))).toEqual([
      'packages/hash/package.json: publishes exactly exact@1.2.3',
    ]);
  });

  test('that the catalog does not know are found', () => {
    const decision = { 'docs/decisions/1.md': '`novel`' };
    const files = {
      ...library('hash', {}, { dependencies: { novel: 'catalog:' } }),
      ...decision,
      'pnpm-workspace.yaml': workspace,
    };
    expect(said(dependenciesHaveReasons(repository(files)))).toEqual([
      'packages/hash/package.json: novel is not in the catalog',
    ]);
  });
});

describe('the workspace that tries every tarball', () => {
  test('has to wait for every package', () => {
    const packed = (devDependencies: object) => ({
      'tests/packed/package.json': { name: 'packed', private: true, devDependencies },
    });
    expect(
      packedTestsDependOnAll(repository({ ...library('hash'), ...packed({ '@dsys/hash': 'workspace:^' }) })),
    ).toEqual([]);
    expect(said(packedTestsDependOnAll(repository({ ...library('hash'), ...packed({}) })))).toEqual([
      'tests/packed/package.json: does not wait for @dsys/hash to be built',
    ]);
  });
});

describe('changesets', () => {
  const changeset = (text: string): Files => ({ ...library('hash'), '.changeset/brave-cats.md': text });

  test('with a valid package and a description pass', () => {
    const text = '---\n"@dsys/hash": minor\n---\n\n`xxh32` takes a seed.\n';
    expect(changesetsAreValid(repository(changeset(text)))).toEqual([]);
  });

  test.each([
    ['---\n"@dsys/hush": minor\n---\n\n`xxh32` takes a seed.\n', 'names @dsys/hush, which is not published from here'],
    ['---\n"@dsys/hash": minor\n---\n\n', 'says nothing'],
    ['---\n---\n\nSomething for someone.\n', 'names no package'],
    ['no front matter at all', 'names no package'],
  ])('%j is found', (text, what) => {
    expect(said(changesetsAreValid(repository(changeset(text))))).toEqual([`.changeset/brave-cats.md: ${what}`]);
  });
});
