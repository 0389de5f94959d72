/** Reads the repository's workspaces, manifests, files and syntax trees. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { spawnSync } from '../spawn.mjs';
import { SCOPE } from './dependencies.ts';

/** The `package.json` fields that the scripts read. */
export interface Manifest {
  readonly name: string;
  readonly version?: string;
  readonly private?: boolean;
  readonly description?: string;
  readonly keywords?: readonly string[];
  readonly license?: string;
  readonly type?: string;
  readonly sideEffects?: boolean;
  readonly bin?: string | Record<string, string>;
  readonly files?: readonly string[];
  readonly engines?: Readonly<Record<string, string>>;
  readonly exports?: Exports;
  readonly types?: string;
  readonly typesVersions?: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;
  readonly publishConfig?: { readonly access?: string };
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

/** The file for each export condition. */
type Conditions = Readonly<Record<string, string>>;

/** `exports` of a manifest, by subpath. Only `./package.json` maps directly to a file. */
export type Exports = Readonly<Record<string, Conditions | string>>;

/** Returns the subpaths that export code, with their conditions. */
export function codeExports(manifest: Manifest): [subpath: string, conditions: Conditions][] {
  return Object.entries(manifest.exports ?? {}).filter(
    (entry): entry is [string, Conditions] => typeof entry[1] !== 'string',
  );
}

/** One workspace. */
export interface Member {
  /** The path relative to the repository root, with forward slashes: `packages/hash`. */
  readonly folder: string;
  readonly path: string;
  /** `library` for workspaces in `packages/`, `app` for those in `apps/`, and `private` for all others. */
  readonly kind: 'library' | 'app' | 'private';
  readonly manifest: Manifest;
}

export interface Repository {
  readonly root: string;
  readonly members: readonly Member[];
  /** All tracked and untracked files that git does not ignore, as sorted relative paths with forward slashes. */
  readonly files: readonly string[];
  text(file: string): string;
  /** Returns the file's cached syntax tree, without type information. */
  source(file: string): ts.SourceFile;
}

export function readRepository(root: string): Repository {
  const texts = new Map<string, string>();
  const sources = new Map<string, ts.SourceFile>();

  function text(file: string): string {
    return texts.getOrInsertComputed(file, () => readFileSync(join(root, file), 'utf8'));
  }

  function source(file: string): ts.SourceFile {
    return sources.getOrInsertComputed(file, () => ts.createSourceFile(file, text(file), ts.ScriptTarget.Latest, true));
  }

  return { root, members: readMembers(root), files: listFiles(root), text, source };
}

/** Returns all workspaces. The folders searched here must match those in `pnpm-workspace.yaml`. */
export function readMembers(root: string): Member[] {
  const folders = ['examples'];
  for (const parent of ['packages', 'apps', 'tests', 'tests/kits']) {
    if (existsSync(join(root, parent))) {
      for (const name of readdirSync(join(root, parent)).sort()) folders.push(`${parent}/${name}`);
    }
  }

  const members: Member[] = [];
  for (const folder of folders) {
    const path = join(root, folder);
    if (!existsSync(join(path, 'package.json'))) continue;
    const manifest = JSON.parse(readFileSync(join(path, 'package.json'), 'utf8')) as Manifest;
    const kind = folder.startsWith('packages/') ? 'library' : folder.startsWith('apps/') ? 'app' : 'private';
    members.push({ folder, path, kind, manifest });
  }

  return members;
}

/** Returns the libraries and apps that are not private. */
export function published(members: readonly Member[]): Member[] {
  return members.filter((m) => m.kind !== 'private' && m.manifest.private !== true);
}

/** Returns all kinds of runtime dependencies with their ranges. */
export function runtimeDependencies(manifest: Manifest): Record<string, string> {
  return { ...manifest.peerDependencies, ...manifest.optionalDependencies, ...manifest.dependencies };
}

/** Finds a workspace by a name such as `raft` or `@dsys/raft`. */
export function memberNamed(name: string, members: readonly Member[]): Member {
  const member = members.find(({ manifest }) => manifest.name === name || manifest.name === SCOPE + name);
  if (member === undefined) throw new Error(`There is no package "${name}". See the folders in packages/.`);
  return member;
}

/** Returns the wanted packages and their `@dsys` dependencies, each after the packages that it depends on. */
export function withDependencies(wanted: readonly Member[], all: readonly Member[]): Member[] {
  const ordered = new Set<Member>();
  function visit(member: Member): void {
    if (ordered.has(member)) return;
    for (const name of Object.keys(runtimeDependencies(member.manifest))) {
      if (name.startsWith(SCOPE)) visit(memberNamed(name, all));
    }
    ordered.add(member);
  }
  for (const member of wanted) visit(member);
  return [...ordered];
}

const GENERATED = new Set([
  'node_modules',
  'dist',
  '.git',
  '.turbo',
  '.tools',
  '.results',
  '.reference',
  '.snippets',
  '.programs',
  'coverage',
]);

/**
 * Lists the repository's files, excluding deleted ones. Uses git if possible, so that `.gitignore` applies. Otherwise,
 * it walks the directory tree.
 */
export function listFiles(root: string): string[] {
  if (existsSync(join(root, '.git'))) {
    const git = spawnSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
      cwd: root,
      encoding: 'utf8',
      maxBuffer: 1 << 28,
    });
    if (git.status === 0) {
      const names = new Set(git.stdout.split('\0').filter((name) => name !== '' && existsSync(join(root, name))));
      return [...names].sort();
    }
  }
  return filesBelow(root, '').sort();
}

/** A recursive `readdirSync` would follow the links in `node_modules`, and these have cycles. */
function filesBelow(root: string, folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter((entry) => !GENERATED.has(entry.name) && (entry.isDirectory() || entry.isFile()))
    .flatMap((entry) => (entry.isDirectory() ? filesBelow(root, `${folder}${entry.name}/`) : [folder + entry.name]));
}

/** Formats a position in a parsed file as `path:line`. */
export function placeOf(source: ts.SourceFile, position: number): string {
  return `${source.fileName}:${source.getLineAndCharacterOfPosition(position).line + 1}`;
}
