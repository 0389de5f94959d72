/**
 * Keeps the folders of a part from depending on each other, so that each can be read before those that use it. Only imports
 * of values count: a part may name the type of the context from which it picks.
 */
import { posix } from 'node:path';
import ts from 'typescript';
import type { Finding } from '../check.ts';
import { ACYCLIC_FOLDERS } from '../dependencies.ts';
import { placeOf, type Repository } from '../workspace.ts';

interface Dependency {
  readonly from: string;
  readonly to: string;
  readonly at: string;
}

export function foldersImportOneWay(repository: Repository): Finding[] {
  return ACYCLIC_FOLDERS.flatMap((root) => {
    const dependencies = dependenciesBelow(root, repository);
    return dependencies
      .filter(({ from, to }) => reachableFrom(to, dependencies).has(from))
      .map(({ from, to, at }) => ({
        at,
        what: `${from}/ imports a value from ${to}/, which depends on ${from}/`,
        todo: 'move the shared code into the folder that the other is built on, or use `import type`',
      }));
  });
}

/** The files directly in `root` are left out, because they include both the entry points and what all folders share. */
function dependenciesBelow(root: string, repository: Repository): Dependency[] {
  const dependencies: Dependency[] = [];
  for (const file of repository.files.filter((each) => each.startsWith(`${root}/`) && each.endsWith('.ts'))) {
    const source = repository.source(file);
    for (const specifier of valueImportsOf(source)) {
      const folder = posix.relative(root, posix.dirname(file));
      const target = posix.relative(root, posix.dirname(posix.join(posix.dirname(file), specifier.text)));
      if (folder === '' || target === '' || target === folder || target.startsWith('..')) continue;

      const at = placeOf(source, specifier.getStart(source));
      dependencies.push({ from: branchOf(folder, target), to: branchOf(target, folder), at });
    }
  }
  return dependencies;
}

function* valueImportsOf(source: ts.SourceFile): Generator<ts.StringLiteral> {
  for (const statement of source.statements) {
    if (!ts.isImportDeclaration(statement) && !ts.isExportDeclaration(statement)) continue;
    if (ts.isImportDeclaration(statement) ? statement.importClause?.isTypeOnly : statement.isTypeOnly) continue;

    const specifier = statement.moduleSpecifier;
    if (specifier !== undefined && ts.isStringLiteral(specifier) && specifier.text.startsWith('.')) yield specifier;
  }
}

/** Cuts a folder after its first name that differs from the other's: seen from `b/c`, `a/d` counts as `a`. */
function branchOf(folder: string, other: string): string {
  const [names, otherNames] = [folder.split('/'), other.split('/')];
  const index = names.findIndex((name, i) => name !== otherNames[i]);
  return index < 0 ? folder : names.slice(0, index + 1).join('/');
}

function reachableFrom(start: string, dependencies: readonly Dependency[]): Set<string> {
  const reached = new Set([start]);
  for (const folder of reached) {
    for (const { from, to } of dependencies) if (from === folder) reached.add(to);
  }
  return reached;
}
