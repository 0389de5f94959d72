import { describe, expect, test } from 'vitest';
import { contents, packages, sourcesShipOnce, workspaceOnlyFields } from '../../../scripts/check/packages.ts';
import { folder, library, said } from './fixture.ts';

const GOOD = [
  'package.json',
  'README.md',
  'LICENSE',
  'src/index.ts',
  'dist/index.js',
  'dist/index.js.map',
  'dist/index.d.ts',
  'dist/index.d.ts.map',
];

describe('the files of a tarball', () => {
  test('are source, build, maps and what explains them', () => {
    expect(contents('p', [...GOOD, 'CHANGELOG.md'])).toEqual([]);
  });

  test.each([['README.md'], ['LICENSE'], ['dist/index.js.map'], ['dist/index.d.ts.map']])(
    'without %s they are incomplete',
    (file) => {
      expect(
        contents(
          'p',
          GOOD.filter((name) => name !== file),
        ),
      ).toHaveLength(1);
    },
  );

  test.each([
    ['test/ring.test.ts'],
    ['tsup.config.ts'],
    ['.turbo/build.log'],
    ['src/test/vectors.ts'],
    ['dist/ring.test.js'],
  ])('with %s they are too many', (file) => {
    expect(said(contents('p', [...GOOD, file, `${file}.map`]))).toContain(`p: the tarball holds ${file}`);
  });

  test('without source or build they are none', () => {
    expect(said(contents('p', ['package.json', 'README.md', 'LICENSE']))).toEqual([
      'p: the tarball has no dist',
      'p: the tarball has no src',
    ]);
  });
});

describe('source maps', () => {
  const findingsFor = (map: object): string[] =>
    said(sourcesShipOnce('p', ['src/index.ts', 'dist/index.js.map'], () => JSON.stringify(map)));

  test('pass if they point to packed sources, or to a bundled workspace', () => {
    expect(findingsFor({ sources: ['../src/index.ts', '../../drawing/src/index.ts'] })).toEqual([]);
  });

  test('are reported if they embed a source', () => {
    expect(findingsFor({ sources: ['../src/index.ts'], sourcesContent: ['export {};'] })).toEqual([
      'p: dist/index.js.map embeds its sources',
    ]);
  });

  test('are reported if a source is missing from the tarball', () => {
    expect(findingsFor({ sources: ['../src/gone.ts'] })).toEqual([
      'p: dist/index.js.map points to src/gone.ts, which is not in the tarball',
    ]);
  });
});

describe('the published manifest', () => {
  test('has no range that means something only here', () => {
    const manifest = {
      name: 'p',
      dependencies: { a: 'workspace:^', b: '^1.0.0' },
      peerDependencies: { c: 'catalog:' },
    };
    expect(said(workspaceOnlyFields('p', manifest))).toEqual([
      'p: the published dependencies say a: workspace:^',
      'p: the published peerDependencies say c: catalog:',
    ]);
  });
});

describe('the check', () => {
  const workspace = {
    'package.json': { name: 'root', private: true },
    'pnpm-workspace.yaml': 'packages:\n  - packages/*\npmOnFail: ignore\n',
  };
  const dist = {
    'dist/index.js': 'export const one = 1;\n',
    'dist/index.js.map': '{}',
    'dist/index.d.ts': 'export declare const one: 1;\n',
    'dist/index.d.ts.map': '{}',
  };

  test('passes a good package', async () => {
    expect(said(await packages.run(folder({ ...workspace, ...library('hash', dist) }), () => {}))).toEqual([]);
  });

  test('lets publint and attw speak', async () => {
    const exports = {
      '.': { default: './dist/index.js', types: './dist/index.d.ts' },
      './gone': { types: './dist/gone.d.ts', default: './dist/gone.js' },
    };
    const manifest = { exports };
    const findings = said(await packages.run(folder({ ...workspace, ...library('hash', dist, manifest) }), () => {}));
    expect(findings.join('\n')).toMatch(/gone\.js/);
    expect(findings.join('\n')).toMatch(/types.*first/i);
    expect(findings.some((finding) => finding.includes('attw:'))).toBe(true);
  });
});
