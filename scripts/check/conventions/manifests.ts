/**
 * Checks the `package.json` of each published package: dependencies, versions, exports and required files.
 * `docs/decisions/0002-runtime-dependencies.md` has the rule for third-party dependencies, and the reason for each.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finding } from '../check.ts';
import { ALLOWED_DEPENDENCIES, SCOPE } from '../dependencies.ts';
import { codeExports, type Member, published, type Repository, runtimeDependencies } from '../workspace.ts';

/** `@dsys/codec/testing` → `codec`. */
function libraryOf(specifier: string): string {
  return specifier.slice(SCOPE.length).split('/')[0]!;
}

/** Checks dependencies between our packages against the dependency table. */
export function dependenciesInManifests(repository: Repository): Finding[] {
  const findings: Finding[] = [];
  for (const { folder, kind, manifest } of repository.members) {
    const at = `${folder}/package.json`;
    if (kind === 'library') {
      const name = libraryOf(manifest.name);
      if (manifest.name !== `${SCOPE}${folder.slice('packages/'.length)}`) {
        findings.push({
          at,
          what: `is called ${manifest.name}`,
          todo: `call it ${SCOPE}${folder.slice(9)}, like its folder`,
        });
      }

      const allowed = ALLOWED_DEPENDENCIES[name];
      if (allowed === undefined) {
        const todo = `add a row "${name}" to scripts/check/dependencies.ts, with what it may import`;
        findings.push({ at, what: `${manifest.name} is not in the dependency table`, todo });
        continue;
      }

      for (const other of Object.keys(runtimeDependencies(manifest))) {
        if (!other.startsWith(SCOPE) || allowed.includes(libraryOf(other))) continue;
        const todo = `drop the dependency, move what both need to a package that ${name} may import (${allowed.join(', ') || 'none'}), or change scripts/check/dependencies.ts with a decision record`;
        findings.push({ at, what: `depends on ${other}, which the dependency table does not allow`, todo });
      }
    }

    for (const [other, range] of Object.entries({ ...runtimeDependencies(manifest), ...manifest.devDependencies })) {
      if (other.startsWith(SCOPE) && !/^workspace:/.test(range)) {
        findings.push({ at, what: `takes ${other} as "${range}"`, todo: 'write "workspace:^"' });
      }
    }
  }
  return [...findings, ...cycles(repository.members)];
}

/** Finds dependency cycles. Dev dependencies count, because turbo also rejects cycles through them. */
function cycles(members: readonly Member[]): Finding[] {
  const byName = new Map(members.map((m) => [m.manifest.name, m]));
  const done = new Set<string>();
  const findings: Finding[] = [];

  function visit(name: string, path: readonly string[]): void {
    if (path.includes(name)) {
      const loop = [...path.slice(path.indexOf(name)), name].join(' → ');
      const todo = 'move the tests that need both into a private workspace below tests/';
      findings.push({ at: `${byName.get(name)!.folder}/package.json`, what: `dependencies go round: ${loop}`, todo });
      return;
    }

    const member = byName.get(name);
    if (member === undefined || done.has(name)) return;

    const { manifest } = member;
    for (const other of Object.keys({ ...runtimeDependencies(manifest), ...manifest.devDependencies })) {
      if (byName.has(other)) visit(other, [...path, name]);
    }
    done.add(name);
  }

  for (const { manifest } of members) visit(manifest.name, []);
  return findings;
}

/** Checks that each third-party dependency has a recorded reason and a range that allows fixes. */
export function dependenciesHaveReasons(repository: Repository): Finding[] {
  const decisions = repository.files
    .filter((file) => /^docs\/decisions\/.*\.md$/.test(file))
    .map((file) => repository.text(file))
    .join('\n');
  const catalog = readCatalog(repository.root);
  const findings: Finding[] = [];

  for (const { folder, manifest } of published(repository.members)) {
    const at = `${folder}/package.json`;
    for (const [name, range] of Object.entries(runtimeDependencies(manifest))) {
      if (name.startsWith(SCOPE)) continue;

      if (!decisions.includes(`\`${name}\``)) {
        const todo = `write one line of reason with \`${name}\` in docs/decisions/, or do without`;
        findings.push({ at, what: `depends on ${name}, for which no decision record gives a reason`, todo });
      }

      const wanted = range === 'catalog:' ? catalog.get(name) : range;
      if (wanted === undefined) {
        findings.push({ at, what: `${name} is not in the catalog`, todo: 'add it to pnpm-workspace.yaml' });
      } else if (/^\d/.test(wanted)) {
        const todo = 'put a caret before the version in the catalog, so that consumers get fixes and share one copy';
        findings.push({ at, what: `publishes exactly ${name}@${wanted}`, todo });
      }
    }
  }

  return findings;
}

/** Parses the pnpm catalog. Supports only `name: range` lines, which is the only form that the catalog uses. */
function readCatalog(root: string): Map<string, string> {
  const catalog = new Map<string, string>();
  const file = join(root, 'pnpm-workspace.yaml');
  if (!existsSync(file)) return catalog;
  const [, block = ''] = readFileSync(file, 'utf8').split(/^catalog:\s*$/m);
  for (const line of block.split('\n')) {
    if (/^\S/.test(line)) break;
    const match = /^\s+'?([^':]+)'?:\s*(\S+)/.exec(line);
    if (match) catalog.set(match[1]!, match[2]!);
  }
  return catalog;
}

/** Checks the metadata that npm displays and the exports that consumers resolve. */
export function manifestsAreComplete(repository: Repository): Finding[] {
  const findings: Finding[] = [];
  for (const member of repository.members) {
    const { folder, manifest, path } = member;
    if (member.kind === 'private' || (member.kind === 'app' && manifest.private === true)) continue;

    const at = `${folder}/package.json`;

    const want = (holds: boolean, what: string, todo: string): void => {
      if (!holds) findings.push({ at, what, todo });
    };

    for (const file of ['README.md', 'LICENSE']) {
      const todo = file === 'LICENSE' ? 'copy it from the root' : 'write it; `npm run new` shows the skeleton';
      want(existsSync(join(path, file)), `${folder} has no ${file}`, todo);
    }

    want((manifest.description ?? '').length > 20, 'has no description', 'describe the package in one sentence');
    want(manifest.license === 'MIT', 'does not say MIT', 'add "license": "MIT"');
    want(manifest.type === 'module', 'is not ESM', 'add "type": "module"');
    want(
      manifest.sideEffects === false,
      'may have side effects',
      'add "sideEffects": false, so that bundlers can drop what is not used',
    );
    want(
      manifest.engines?.['node'] === '>=26',
      'does not say which Node it needs',
      'set engines.node to ">=26", like the other packages',
    );
    want(
      /^0\.\d+\.\d+$/.test(manifest.version ?? ''),
      `has version ${manifest.version}`,
      'stay at 0.x until the formats and the API are declared stable',
    );
    if (manifest.private === true) continue;

    want(
      manifest.version === '0.0.0' || existsSync(join(path, 'CHANGELOG.md')),
      `has version ${manifest.version} before its first release`,
      'set version to "0.0.0"; the next release gives it the version that all packages share',
    );
    want((manifest.keywords ?? []).length > 0, 'has no keywords', 'list the terms that people search npm for');
    want(
      manifest.publishConfig?.access === 'public',
      'is not set up to be published',
      'set publishConfig.access to "public"',
    );
    want(
      same(manifest.files, ['dist', 'src']),
      `packs ${JSON.stringify(manifest.files)}`,
      'set files to ["dist", "src"]: the source is what declaration maps point to',
    );

    for (const script of ['build', 'typecheck', 'test']) {
      want(
        manifest.scripts?.[script] !== undefined,
        `has no script "${script}"`,
        'copy it from a neighbour, or turbo passes the package over',
      );
    }

    findings.push(...exportsAgree(member), ...typesAgree(member));
  }
  return findings;
}

function exportsAgree({ folder, manifest, path }: Member): Finding[] {
  const at = `${folder}/package.json`;
  const findings: Finding[] = [];
  if (manifest.exports?.['./package.json'] !== './package.json') {
    const todo = 'add "./package.json": "./package.json" to exports; tools read it';
    findings.push({ at, what: 'does not export ./package.json', todo });
  }

  for (const [subpath, conditions] of codeExports(manifest)) {
    const names = Object.keys(conditions);
    const expected = ['@dsys/source', 'types', ...('browser' in conditions ? ['browser'] : []), 'default'];
    if (!same(names, expected)) {
      const todo = `write ${expected.join(', ')} in this order, because the first match wins`;
      findings.push({ at, what: `exports["${subpath}"] has the conditions ${names.join(', ')}`, todo });
    }

    const source = conditions['@dsys/source'];
    if (source !== undefined && !existsSync(join(path, source))) {
      findings.push({
        at,
        what: `exports["${subpath}"] names ${source}, which is not there`,
        todo: 'write the file or drop the entry',
      });
    }
  }
  return findings;
}

/**
 * In TypeScript 5, `"module": "commonjs"` implies the resolution mode `node10`, which ignores `exports`. It finds the
 * declarations of the main entry point through `types`, and the others through `typesVersions`.
 */
function typesAgree({ folder, manifest }: Member): Finding[] {
  return codeExports(manifest).flatMap(([subpath, { types }]) => {
    const name = subpath.slice('./'.length);
    const declared = subpath === '.' ? manifest.types : manifest.typesVersions?.['*']?.[name]?.[0];
    if (declared === types) return [];

    const todo = subpath === '.' ? `set "types" to "${types}"` : `add "${name}": ["${types}"] to typesVersions["*"]`;
    return { at: `${folder}/package.json`, what: `CommonJS projects cannot find the types of "${subpath}"`, todo };
  });
}

function same(a: readonly string[] | undefined, b: readonly string[]): boolean {
  return a !== undefined && a.length === b.length && a.every((value, index) => value === b[index]);
}

/**
 * Checks that `tests/packed` depends on every published package, so that turbo builds them first and invalidates its
 * cache when they change.
 */
export function packedTestsDependOnAll(repository: Repository): Finding[] {
  const findings: Finding[] = [];
  const packedTests = repository.members.find((m) => m.folder === 'tests/packed');
  if (packedTests === undefined) return [];
  for (const { manifest } of published(repository.members)) {
    if (packedTests.manifest.devDependencies?.[manifest.name] !== undefined) continue;
    const todo = `add "${manifest.name}": "workspace:^" to its devDependencies, then npm run lock`;
    findings.push({ at: 'tests/packed/package.json', what: `does not wait for ${manifest.name} to be built`, todo });
  }
  return findings;
}

/** Checks that each changeset names existing packages and has a description. */
export function changesetsAreValid(repository: Repository): Finding[] {
  const names = new Set(published(repository.members).map((m) => m.manifest.name));
  const folder = join(repository.root, '.changeset');
  if (!existsSync(folder)) return [];

  const findings: Finding[] = [];
  for (const file of readdirSync(folder).filter((f) => f.endsWith('.md') && f !== 'README.md')) {
    const at = `.changeset/${file}`;
    const match = /^---\n([\s\S]*?)\n---\n([\s\S]*)$/.exec(readFileSync(join(folder, file), 'utf8'));
    const named = [...(match?.[1] ?? '').matchAll(/^['"]?([^'":]+)['"]?:\s*(patch|minor|major)\s*$/gm)].map(
      (m) => m[1]!,
    );

    if (match === null || named.length === 0) {
      findings.push({ at, what: 'names no package', todo: 'write it with `npx changeset`' });
      continue;
    }

    for (const name of named.filter((n) => !names.has(n))) {
      findings.push({ at, what: `names ${name}, which is not published from here`, todo: 'correct the name' });
    }

    if (match[2]!.trim().length < 10) {
      findings.push({ at, what: 'says nothing', todo: 'describe the effect on users in one sentence' });
    }
  }

  return findings;
}
