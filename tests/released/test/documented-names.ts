/**
 * Lists the names of a checkout, from its sources. The API reference shows a name unless it, or a declaration around it, is
 * private, protected, internal or deprecated. The commands and flags of `dsys` come from `apps/cli/help.txt`.
 *
 *     @dsys/raft/driver                                 an entry point
 *     @dsys/raft/driver RaftNode                        an exported type, or the instances of a class
 *     @dsys/raft/driver typeof RaftNode.bootstrap       an exported value, and its members
 *     @dsys/raft/driver RaftNode.propose(1).signal      a field of a parameter whose type has no name
 *     @dsys/raft RaftEvent.type="role"                  a string in a union
 *     dsys raft status --url                            a command or flag
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

interface Manifest {
  readonly name: string;
  readonly private?: boolean;
  readonly exports: Readonly<Record<string, { readonly '@dsys/source'?: string }>>;
}

/** A name, and whether the reference shows it. */
interface Path {
  readonly name: string;
  readonly isShown: boolean;
}

/** Number of levels of members that are listed below an export. */
const MEMBER_DEPTH = 2;
const HIDING_TAG = /(?:^|[\s*])@(?:deprecated|internal)\b/;
const MODULE_TAG = /@module|@packageDocumentation/;

/** Maps every name to whether the reference shows it. The checkout must be installed, and need not be built. */
export function listNames(root: string): ReadonlyMap<string, boolean> {
  const names = new ApiWalker(root).walk();
  for (const name of cliNames(readFileSync(join(root, 'apps/cli/help.txt'), 'utf8'))) names.set(name, true);
  return names;
}

function* cliNames(help: string): Generator<string> {
  for (const page of help.split(/^Usage: /m).slice(1)) {
    const command = /^dsys(?: [a-z][\w-]*)*/.exec(page)![0];
    yield command;
    for (const [, flags] of page.matchAll(/^ {2}(--?[a-zA-Z][\w-]*(?:, --?[\w-]+)*)/gm)) {
      for (const flag of flags!.split(', ')) yield `${command} ${flag}`;
    }
  }
}

class ApiWalker {
  private readonly names = new Map<string, boolean>();
  private readonly checker: ts.TypeChecker;
  private readonly entryPoints: ReadonlyMap<string, ts.SourceFile>;
  private readonly exported: ReadonlySet<ts.Symbol>;

  constructor(root: string) {
    const files = entryPointsOf(root);
    const program = ts.createProgram([...files.values()], {
      target: ts.ScriptTarget.ESNext,
      module: ts.ModuleKind.NodeNext,
      customConditions: ['@dsys/source'],
      strict: true,
      types: ['node'],
      typeRoots: [join(root, 'node_modules/@types')],
    });
    this.checker = program.getTypeChecker();
    this.entryPoints = new Map(Array.from(files, ([specifier, file]) => [specifier, program.getSourceFile(file)!]));

    const exports = [...this.entryPoints.values()].flatMap((file) =>
      this.checker.getExportsOfModule(this.moduleOf(file)),
    );
    this.exported = new Set(exports.map((symbol) => this.targetOf(symbol)));
  }

  walk(): Map<string, boolean> {
    for (const [specifier, file] of this.entryPoints) {
      const [comment = ''] = /^\s*\/\*\*[\s\S]*?\*\//.exec(file.text) ?? [];
      const { isShown } = this.add(specifier, !(MODULE_TAG.test(comment) && HIDING_TAG.test(comment)));
      this.walkModule(this.moduleOf(file), specifier, '', isShown);
    }
    return this.names;
  }

  private walkModule(module: ts.Symbol, specifier: string, prefix: string, isModuleShown: boolean): void {
    const { checker } = this;
    for (const exported of checker.getExportsOfModule(module)) {
      const symbol = this.targetOf(exported);
      const name = `${prefix}${exported.name}`;
      const isShown = isModuleShown && !isHidden(exported) && !isHidden(symbol);

      if (symbol.flags & ts.SymbolFlags.Type) {
        this.walkType(checker.getDeclaredTypeOfSymbol(symbol), this.add(`${specifier} ${name}`, isShown), MEMBER_DEPTH);
      }
      if (!(symbol.flags & ts.SymbolFlags.Value)) continue;

      const path = this.add(`${specifier} typeof ${name}`, isShown);
      if (symbol.declarations?.some(ts.isSourceFile)) this.walkModule(symbol, specifier, `${name}.`, isShown);
      else if (symbol.flags & ts.SymbolFlags.Variable) this.walkValue(symbol, path, MEMBER_DEPTH);
      else this.walkType(checker.getTypeOfSymbol(symbol), path, MEMBER_DEPTH);
    }
  }

  /** Lists a type's strings, and unless `depth` is 0, its members and the fields of its parameters. */
  private walkType(type: ts.Type, path: Path, depth: number): void {
    for (const variant of variantsOf(type)) {
      if (variant.isStringLiteral()) this.add(`${path.name}=${JSON.stringify(variant.value)}`, path.isShown);
      if (depth === 0 || !isObject(variant)) continue;

      for (const member of this.membersOf(variant)) this.walkValue(member, this.addMember(path, member), depth - 1);

      for (const { declaration, parameters } of [...variant.getCallSignatures(), ...variant.getConstructSignatures()]) {
        if (declaration === undefined || !isOurs(declaration) || isPrivate(declaration)) continue;
        const isShown = path.isShown && !hasHidingTag(declaration);
        for (const [i, parameter] of parameters.entries())
          this.walkParameter(parameter, { name: `${path.name}(${i})`, isShown });
      }
    }
  }

  private walkValue(value: ts.Symbol, path: Path, depth: number): void {
    for (const { type, isNamed } of this.variantsOfValue(value)) this.walkType(type, path, isNamed ? 0 : depth);
  }

  private walkParameter(parameter: ts.Symbol, path: Path): void {
    for (const { type, isNamed } of this.variantsOfValue(parameter)) {
      this.walkType(type, path, 0);
      if (!isObject(type) || type.getCallSignatures().length > 0) continue;

      // The reference shows the fields of a named type elsewhere, but they still exist once a type has been given a name.
      const owner = { name: path.name, isShown: path.isShown && !isNamed };
      for (const member of this.membersOf(type)) this.addMember(owner, member);
    }
  }

  /** The members of a named type are listed under its own name. */
  private variantsOfValue(value: ts.Symbol): { readonly type: ts.Type; readonly isNamed: boolean }[] {
    const declared = this.checker.getTypeOfSymbol(value);
    const defined = this.checker.getNonNullableType(declared);
    return variantsOf(defined).map((type) => ({
      type,
      isNamed: [declared, defined, type].some((each) => this.isNamed(each)),
    }));
  }

  private isNamed(type: ts.Type): boolean {
    const symbol: ts.Symbol | undefined = type.aliasSymbol ?? type.symbol;
    if (symbol === undefined || symbol.flags & ts.SymbolFlags.Function) return false;
    return this.exported.has(symbol) || (symbol.flags & ts.SymbolFlags.Class) !== 0;
  }

  private membersOf(type: ts.Type): ts.Symbol[] {
    return this.checker
      .getPropertiesOfType(type)
      .filter(
        ({ name, declarations = [] }) =>
          /^[a-zA-Z]/.test(name) && declarations.some(isOurs) && !declarations.some(isPrivate),
      );
  }

  private addMember(owner: Path, member: ts.Symbol): Path {
    return this.add(`${owner.name}.${member.name}`, owner.isShown && !isHidden(member));
  }

  /** A name that several variants of a union have is shown if one of them shows it. */
  private add(name: string, isShown: boolean): Path {
    this.names.set(name, isShown || this.names.get(name) === true);
    return { name, isShown };
  }

  private moduleOf(file: ts.SourceFile): ts.Symbol {
    return this.checker.getSymbolAtLocation(file)!;
  }

  private targetOf(symbol: ts.Symbol): ts.Symbol {
    return symbol.flags & ts.SymbolFlags.Alias ? this.checker.getAliasedSymbol(symbol) : symbol;
  }
}

const variantsOf = (type: ts.Type): readonly ts.Type[] => (type.isUnion() ? type.types : [type]);

const isObject = (type: ts.Type): boolean => (type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0;

const isOurs = (node: ts.Node): boolean => /\/packages\/[^/]+\/src\//.test(node.getSourceFile().fileName);

const isPrivate = (node: ts.Declaration): boolean =>
  (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0;

/** A name with several declarations is hidden only if all of them are. The implementation of overloads does not count. */
function isHidden({ declarations = [] }: ts.Symbol): boolean {
  const isOverloaded = declarations.filter(ts.isFunctionLike).length > 1;
  const visible = declarations.filter((node) => !(isOverloaded && isImplementation(node)));
  return visible.length > 0 && visible.every(hasHidingTag);
}

const isImplementation = (node: ts.Node): boolean =>
  (ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node)) && node.body !== undefined;

function hasHidingTag(node: ts.Node): boolean {
  if (ts.isSourceFile(node)) return false;

  // The comment of a variable or a re-export may be on its statement.
  const isInStatement = ts.isVariableDeclaration(node) || ts.isExportSpecifier(node) || ts.isNamespaceExport(node);
  const statement = isInStatement ? ts.findAncestor(node, ts.isStatement)! : node;
  const comment = commentOf(node) ?? commentOf(statement) ?? '';
  return HIDING_TAG.test(comment) && !MODULE_TAG.test(comment);
}

const commentOf = (node: ts.Node): string | undefined => (node as { jsDoc?: ts.JSDoc[] }).jsDoc?.at(-1)?.getText();

/** Maps each import specifier, such as `@dsys/raft/driver`, to its source file. */
function entryPointsOf(root: string): Map<string, string> {
  const entryPoints = new Map<string, string>();
  for (const name of readdirSync(join(root, 'packages'))) {
    const folder = join(root, 'packages', name);
    if (!existsSync(join(folder, 'package.json'))) continue;

    const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
    for (const [subpath, { '@dsys/source': source }] of Object.entries(manifest.private ? {} : manifest.exports)) {
      if (source !== undefined) entryPoints.set(`${manifest.name}${subpath.slice(1)}`, join(folder, source));
    }
  }
  return entryPoints;
}
