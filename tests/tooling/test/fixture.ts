/** Small repositories below the system's temporary folder, for checks to be tried on. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Finding } from '../../../scripts/check/check.ts';
import { ROOT } from '../../../scripts/check/program.ts';
import { type Repository, readRepository } from '../../../scripts/check/workspace.ts';
import { INSTALL_COMMANDS } from '../../../scripts/release/install-text.ts';

/** Path → content; an object is written as JSON. */
export type Files = Readonly<Record<string, string | object>>;

/** Creates a folder that contains only the real `node_modules`. The caller must delete it. */
export function emptyFolder(): { root: string; discard: () => void } {
  // On macOS the temporary folder is behind a symbolic link, and programs report the real path.
  const root = realpathSync.native(mkdtempSync(join(tmpdir(), 'dsys-tooling-')));
  // On Windows, a junction needs no administrator rights. Other systems ignore the type.
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'), 'junction');
  return { root, discard: () => rmSync(root, { recursive: true, force: true }) };
}

/** A folder with these files besides, gone after the test. */
export function folder(files: Files): string {
  const { root, discard } = emptyFolder();
  onTestFinished(discard);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), typeof content === 'string' ? content : `${JSON.stringify(content, null, 2)}\n`);
  }
  return root;
}

export function repository(files: Files): Repository {
  return readRepository(folder(files));
}

/** The entry of `exports` that every package has. */
export const OWN_MANIFEST = { './package.json': './package.json' };

/** Everything that a library of this name must have; `more` replaces files, `manifest` adds to package.json. */
export function library(name: string, more: Files = {}, manifest: object = {}): Files {
  const here = `packages/${name}`;
  const built = { types: './dist/index.d.ts', default: './dist/index.js' };
  const files: Files = {
    'package.json': {
      name: `@dsys/${name}`,
      version: '0.0.0',
      keywords: ['test'],
      description: 'A package that exists for the sake of a test.',
      license: 'MIT',
      type: 'module',
      sideEffects: false,
      engines: { node: '>=26' },
      files: ['dist', 'src'],
      exports: { '.': { '@dsys/source': './src/index.ts', ...built }, ...OWN_MANIFEST },
      types: built.types,
      publishConfig: { access: 'public' },
      scripts: { build: 'tsup', typecheck: 'tsc', test: 'vitest run' },
      ...manifest,
    },
    'README.md': `# @dsys/${name}\n\n    ${INSTALL_COMMANDS.clone} @dsys/${name}\n`,
    LICENSE: 'MIT\n',
    'src/index.ts': "export { one } from './one.ts';\n",
    'src/one.ts': 'export const one: number = 1;\n',
    ...more,
  };
  return Object.fromEntries(Object.entries(files).map(([file, content]) => [`${here}/${file}`, content]));
}

/** Findings as `place: what`, which is what tests compare. */
export function said(findings: readonly Finding[]): string[] {
  return findings.map(({ at, what }) => `${at}: ${what}`);
}
