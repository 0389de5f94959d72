/**
 * Decides what comes first in the API reference. TypeDoc groups by kind, in source order. Readers look for the main
 * classes and functions of a package, and for the everyday methods of a class.
 */
import { Comment, type DeclarationReflection, ReflectionGroup, ReflectionKind } from 'typedoc';
import { gatherFamilies } from './method-families.ts';
import { awaited, commentOf, declarationOf, isDataType, isError, targetOf } from './symbols.ts';

/** The heading of a package's subpaths. */
export const ENTRY_POINTS = 'Entry points';
/** The heading of a module's data types. */
export const TYPES = 'Types';

/** The heading of a module's most important exports. */
export const MAIN_API = 'Main API';

type Section = readonly [title: string, contains: (child: DeclarationReflection) => boolean];

/** Sections of a module that follow its main API. An export goes to the first section that contains it. */
const EXPORT_SECTIONS: readonly Section[] = [
  [ENTRY_POINTS, (child) => child.kindOf(ReflectionKind.Module)],
  ['Classes', (child) => isListed(child, ReflectionKind.Class)],
  ['Functions', (child) => isListed(child, ReflectionKind.Function)],
  ['Interfaces', (child) => isListed(child, ReflectionKind.Interface)],
  ['Constants', (child) => isListed(child, ReflectionKind.Variable)],
  ['Errors', (child) => isError(declarationOf(child))],
  [TYPES, () => true],
];

/** Returns the anchor of a list of exports. A README on the same page may have a heading such as "Errors" too. */
export function anchorOfGroup(title: string): string {
  return `all-${title.toLowerCase().replace(' ', '-')}`;
}

/** Regroups a package, its entry points and their exports. */
export function arrange(
  module: DeclarationReflection,
  readme: string,
  mainOfPackage: readonly DeclarationReflection[],
): void {
  const children = module.children ?? [];
  const main = mainOfPackage.filter(({ parent }) => parent === module);
  const others = children.filter((child) => !main.includes(child)).sort((a, b) => a.name.localeCompare(b.name, 'en'));
  regroup(module, [...main, ...others], [[MAIN_API, (child) => main.includes(child)], ...EXPORT_SECTIONS]);
  for (const child of children) {
    if (child.kindOf(ReflectionKind.SomeModule)) arrange(child, readme, mainOfPackage);
    else if (!isDataType(child)) sortMethods(child, readme);
  }
}

function regroup(
  owner: DeclarationReflection,
  children: readonly DeclarationReflection[],
  sections: readonly Section[],
): void {
  const groups = sections.map(([title]) => new ReflectionGroup(title, owner));
  for (const child of children) groups[sections.findIndex(([, contains]) => contains(child))]!.children.push(child);
  owner.groups = groups.filter((group) => group.children.length > 0);
  delete owner.categories;
}

/** Returns the Markdown of a symbol's first example. */
function exampleOf(symbol: DeclarationReflection): string {
  return Comment.combineDisplayParts(commentOf(symbol).getTag('@example')?.content);
}

/** Gives the class or interface that a factory returns the factory's example, unless it has its own. */
export function shareExample(factory: DeclarationReflection): void {
  const [signature] = factory.signatures ?? [];
  const example = commentOf(factory).getTag('@example');
  const result = targetOf(signature?.type && awaited(signature.type));
  if (example && result && !isDataType(result) && !exampleOf(result)) result.comment?.blockTags.push(example.clone());
}

/** Base classes such as `CoreBloomFilter` are exported only because others extend them, so they count as types. */
function isListed(child: DeclarationReflection, kind: ReflectionKind): boolean {
  const symbol = declarationOf(child);
  const isBase = /^(Base|Core|Plain)[A-Z]/.test(child.name) && symbol.extendedBy !== undefined;
  return symbol.kindOf(kind) && !isBase && !isError(symbol) && !isDataType(symbol);
}

/**
 * Puts the everyday methods first, whether inherited or not: those in the class's example, and then those in the API
 * section of the README, each in order of appearance. A constructor comes first if the class has no static method.
 * Each method brings its related methods with it.
 */
function sortMethods(owner: DeclarationReflection, readme: string): void {
  const { children = [], name } = owner;
  const api = /^## API.*?(?=^## )/ms.exec(readme)?.[0] ?? '';
  const example = exampleOf(owner).replaceAll(`new ${name}`, '.constructor');
  const hasFactory = children.some(({ flags, signatures }) => flags.isStatic && signatures);
  const calls = `${hasFactory ? '' : 'constructor()'} ${example} ${api}`.match(/(\w*\.)?\w+(?=[(<])/g) ?? [];
  const rank = (member: DeclarationReflection): number => {
    const isCall = (call: string): boolean =>
      call === member.name || call.endsWith(`${member.flags.isStatic ? name : ''}.${member.name}`);
    const position = calls.findIndex(isCall);
    // The language calls methods such as `[Symbol.iterator]`, so they come last.
    return position >= 0 ? position : calls.length + Number(member.name.startsWith('['));
  };
  const methods = children.filter((member) => member.signatures).sort((a, b) => rank(a) - rank(b));
  const properties = children.filter((member) => !member.signatures);
  if (owner.children) owner.children = [...gatherFamilies(methods), ...properties];
}
