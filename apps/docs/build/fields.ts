/** Finds the fields of options and results, by following their types through aliases, intersections and unions. */
import { DeclarationReflection, type ParameterReflection, type ReferenceType, type SomeType } from 'typedoc';
import { commentOf, holdsOptions } from './symbols.ts';

/** Type arguments by the name of their type parameter. */
export type TypeArguments = ReadonlyMap<string, SomeType>;

export interface Field {
  readonly property: DeclarationReflection;
  readonly isRequired: boolean;
  /** The type arguments of the interface that declares the property. */
  readonly typeArguments: TypeArguments;
}

/** The options of a parameter, or of one alternative if the parameter's type is a union. */
export interface OptionSet {
  readonly type: SomeType;
  readonly options: readonly Field[];
}

/** Returns a parameter's options, if any of them has a description. */
export function optionSets({ name, type }: ParameterReflection): OptionSet[] {
  if (type === undefined) return [];
  if (!holdsOptions(name) && !(type.type === 'reference' && holdsOptions(type.name))) return [];
  return (type.type === 'union' ? type.types : [type])
    .map((alternative) => ({
      type: alternative,
      options: fieldsOf(alternative, new Map()),
    }))
    .filter(({ options }) => options.some(({ property }) => commentOf(property).hasVisibleComponent()));
}

export function fieldsOf(type: SomeType, typeArguments: TypeArguments): Field[] {
  switch (type.type) {
    case 'reflection':
      return propertiesOf(type.declaration, typeArguments);
    case 'reference':
      return fieldsOfReference(type, typeArguments);
    case 'intersection':
    case 'union': {
      const all = type.types.flatMap((part) => fieldsOf(part, typeArguments));
      const minRequiringParts = type.type === 'union' ? type.types.length : 1;
      return [...new Set(all.map(({ property }) => property.name))].map((name) => {
        const declarations = all.filter(({ property }) => property.name === name);
        const documented = declarations.find(({ property }) => property.hasComment()) ?? declarations[0]!;
        return {
          ...documented,
          isRequired: declarations.filter((each) => each.isRequired).length >= minRequiringParts,
        };
      });
    }
    default:
      return [];
  }
}

function fieldsOfReference(type: ReferenceType, outer: TypeArguments): Field[] {
  const target = type.reflection;
  if (target instanceof DeclarationReflection && !type.refersToTypeParameter) {
    const inner = typeArgumentsOf(type, target, outer);
    return target.type ? fieldsOf(target.type, inner) : propertiesOf(target, inner);
  }
  const [object, keys] = (type.typeArguments ?? []).map((argument) => outer.get(String(argument)) ?? argument);
  const options = object ? fieldsOf(object, outer) : [];
  const isNamed = ({ property }: Field): boolean => literalsOf(keys).includes(property.name);
  switch (type.name) {
    case 'Readonly':
      return options;
    case 'Partial':
      return options.map((option) => ({ ...option, isRequired: false }));
    case 'Pick':
      return options.filter(isNamed);
    case 'Omit':
      // If the omitted keys are unknown, a list would include options that the function rejects.
      return literalsOf(keys).includes(undefined) ? [] : options.filter((option) => !isNamed(option));
    default:
      return [];
  }
}

/** Returns what a reference passes for the type parameters of its target. */
export function typeArgumentsOf(
  type: ReferenceType,
  target: DeclarationReflection,
  outer: TypeArguments,
): TypeArguments {
  const inner = new Map<string, SomeType>();
  for (const [i, parameter] of (target.typeParameters ?? []).entries()) {
    const given = type.typeArguments?.[i];
    const argument = given ? (outer.get(String(given)) ?? given) : parameter.default;
    if (argument) inner.set(parameter.name, argument);
  }
  return inner;
}

/** Prints a type with arguments in place of its type parameters. */
export function instantiated(type: SomeType, typeArguments: TypeArguments): string {
  return String(type).replace(/"[^"]*"|[\w$]+/g, (word) => String(typeArguments.get(word) ?? word));
}

export function propertiesOf({ children = [] }: DeclarationReflection, typeArguments: TypeArguments): Field[] {
  return children.map((property) => ({ property, isRequired: !property.flags.isOptional, typeArguments }));
}

/** Returns the values in a union of literal types, with `undefined` for each part that is not a literal. */
export function literalsOf(type: SomeType | undefined): unknown[] {
  if (type?.type === 'union') return type.types.flatMap(literalsOf);
  if (type?.type === 'reference' && type.reflection instanceof DeclarationReflection)
    return literalsOf(type.reflection.type);
  return [type?.type === 'literal' ? type.value : undefined];
}
