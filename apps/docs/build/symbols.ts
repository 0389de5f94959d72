/** Questions about TypeDoc's model that the router, the outline and the theme share. */
import {
  Comment,
  DeclarationReflection,
  makeRecursiveVisitor,
  type Reflection,
  ReflectionKind,
  type SomeType,
  TypeParameterReflection,
} from 'typedoc';

/** Returns the declaration behind a re-export, or the export itself. */
export function declarationOf(symbol: DeclarationReflection): DeclarationReflection {
  return symbol.isReference() ? (symbol.getTargetReflectionDeep() as DeclarationReflection) : symbol;
}

/** Returns the exported declaration that a type names, if there is one. */
export function targetOf(type: SomeType | undefined): DeclarationReflection | undefined {
  const target = type?.type === 'reference' && !type.refersToTypeParameter ? type.reflection : undefined;
  return target instanceof DeclarationReflection ? declarationOf(target) : undefined;
}

/** Returns the name that other pages use for a symbol. A lean class is `lean.Ring`, because the full one is `Ring` too. */
export function distinctNameOf(symbol: Reflection): string {
  const isLeanClass = symbol.kindOf(ReflectionKind.Class) && symbol.parent!.name === 'lean';
  return isLeanClass ? `lean.${symbol.name}` : symbol.name;
}

/** Returns the direct subtypes of a class or interface, and the subclasses of the classes that implement it. */
export function subtypesOf({ extendedBy = [], implementedBy = [] }: DeclarationReflection): DeclarationReflection[] {
  const targetsOf = (types: readonly SomeType[] = []): DeclarationReflection[] =>
    types.flatMap((type) => targetOf(type) ?? []);
  const implementations = targetsOf(implementedBy).flatMap((type) => [type, ...targetsOf(type.extendedBy)]);
  return [...new Set([...targetsOf(extendedBy), ...implementations])];
}

/** Returns the declarations that a symbol names in its types, including those of its members and parameters. */
export function typesUsedBy(symbol: Reflection, typeArguments: readonly SomeType[] = []): Set<DeclarationReflection> {
  const used = new Set<DeclarationReflection>();
  const visitor = makeRecursiveVisitor({
    reflection: ({ declaration }) => visit(declaration),
    reference(type) {
      const target = targetOf(type);
      if (target) used.add(target);
    },
  });
  function visit(reflection: Reflection): void {
    const { type, extendedTypes = [], implementedTypes = [] } = reflection as Partial<DeclarationReflection>;
    reflection.traverse((child) => {
      if (!child.kindOf(ReflectionKind.TypeLiteral)) visit(child);
    });
    const fallback = reflection instanceof TypeParameterReflection ? reflection.default : undefined;
    for (const each of [type, fallback, ...extendedTypes, ...implementedTypes]) each?.visit(visitor);
  }
  visit(symbol);
  for (const type of typeArguments) type.visit(visitor);
  return used;
}

/** Returns a symbol's comment. TypeDoc attaches that of a function or accessor to its signature. */
export function commentOf({ comment, signatures, getSignature, type }: DeclarationReflection): Comment {
  const callback = type?.type === 'reflection' ? type.declaration.signatures : undefined;
  return getSignature?.comment ?? comment ?? (signatures ?? callback)?.[0]?.comment ?? new Comment();
}

/** Returns the members of a class, of an interface, or of a constant that is a collection of functions. */
export function membersOf(symbol: DeclarationReflection): DeclarationReflection[] | undefined {
  if (symbol.kindOf(ReflectionKind.ClassOrInterface)) return symbol.children ?? [];
  const fields = symbol.type?.type === 'reflection' ? symbol.type.declaration.children : undefined;
  return symbol.kindOf(ReflectionKind.Variable) && fields?.every((field) => field.signatures) ? fields : undefined;
}

/** Returns whether a class or interface extends `Error`, or describes the `code` that a built-in error is given. */
export function isError({ extendedTypes = [], children = [] }: DeclarationReflection): boolean {
  if (children.some(({ name, type }) => name === 'code' && type?.type === 'literal')) return true;
  return extendedTypes.some((base) => {
    const target = targetOf(base);
    return (base.type === 'reference' && base.name.endsWith('Error')) || (target !== undefined && isError(target));
  });
}

/** Returns whether a symbol is a type that only describes data, such as options, a result or a message. */
export function isDataType(symbol: DeclarationReflection): boolean {
  if (!symbol.kindOf(ReflectionKind.Interface)) return symbol.kindOf(ReflectionKind.TypeAlias);
  const hasMethods = symbol.getChildrenByKind(ReflectionKind.Method).length > 0;
  return holdsOptions(symbol.name) || !(hasMethods || isError(symbol));
}

/** Returns whether a parameter or type with this name holds options, as opposed to data. */
export function holdsOptions(name: string): boolean {
  return /(options|config|settings|definition)$/i.test(name);
}

/** Returns the type that `await` gives. */
export function awaited(type: SomeType): SomeType {
  return type.type === 'reference' && type.name === 'Promise' ? (type.typeArguments?.[0] ?? type) : type;
}
