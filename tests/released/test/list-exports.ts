/** Lists the public names of all packages in a checkout, using the TypeScript compiler. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

interface Manifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, { readonly '@dsys/source'?: string }>>;
}

/**
 * Returns one sorted line per public name:
 *
 *     @dsys/raft/driver value RaftNode              an exported value
 *     @dsys/raft/driver value RaftNode.bootstrap    a static member, or a property of a constant
 *     @dsys/raft/driver type RaftNode               an exported class, interface or type alias
 *     @dsys/raft/driver type RaftNode.propose       a public member, including inherited ones
 *     @dsys/quorum type RingStep="rest"             a string literal in a union
 *     @dsys/quorum/driver type PutResult.outcome="stored"
 *
 * The members of a union are those of all its variants. The checkout does not need to be installed or built.
 */
export function listExports(root: string): string[] {
  const entryPoints = entryPointsOf(root);
  const program = ts.createProgram([...entryPoints.values()], {
    target: ts.ScriptTarget.ES2022,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.es2023.d.ts', 'lib.esnext.disposable.d.ts'],
    types: [],
    strict: true,
    paths: Object.fromEntries([...entryPoints].map(([specifier, file]) => [specifier, [file]])),
  });
  const checker = program.getTypeChecker();
  const lines = new Set<string>();

  const isPublic = (member: ts.Symbol): boolean =>
    (member.declarations ?? []).some(
      (declaration) =>
        !program.isSourceFileDefaultLibrary(declaration.getSourceFile()) &&
        !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private) &&
        !member.name.startsWith('#'),
    );

  function addLiterals(name: string, type: ts.Type): void {
    for (const variant of variantsOf(type))
      if (variant.isStringLiteral()) lines.add(`${name}=${JSON.stringify(variant.value)}`);
  }

  function add(name: string, type: ts.Type): void {
    lines.add(name);
    addLiterals(name, type);
    for (const member of variantsOf(type).flatMap((variant) => checker.getPropertiesOfType(variant))) {
      if (!isPublic(member)) continue;
      // The compiler's name for a symbol key, such as `__@asyncDispose@17`, ends with an unstable number.
      const path = `${name}.${member.name.replace(/^__@(.+)@\d+$/, '[$1]')}`;
      lines.add(path);
      addLiterals(path, checker.getTypeOfSymbol(member));
    }
  }

  for (const [specifier, file] of entryPoints) {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`The entry point of ${specifier} is not a module: ${file}`);
    // The module's type omits classes that are exported with `export type`, which do not exist at run time.
    for (const value of checker.getPropertiesOfType(checker.getTypeOfSymbol(module)))
      add(`${specifier} value ${value.name}`, checker.getTypeOfSymbol(value));
    for (const exported of checker.getExportsOfModule(module)) {
      const target = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      if (target.flags & ts.SymbolFlags.Type)
        add(`${specifier} type ${exported.name}`, checker.getDeclaredTypeOfSymbol(target));
    }
  }
  return [...lines].sort();
}

const variantsOf = (type: ts.Type): readonly ts.Type[] => (type.isUnion() ? type.types : [type]);

/** Maps each import specifier, such as `@dsys/raft/driver`, to its source file. */
function entryPointsOf(root: string): Map<string, string> {
  const entryPoints = new Map<string, string>();
  for (const name of readdirSync(join(root, 'packages'))) {
    const folder = join(root, 'packages', name);
    if (!existsSync(join(folder, 'package.json'))) continue;
    const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
    for (const [subpath, { '@dsys/source': source }] of Object.entries(manifest.exports))
      if (source !== undefined) entryPoints.set(`${manifest.name}${subpath.slice(1)}`, join(folder, source));
  }
  return entryPoints;
}
