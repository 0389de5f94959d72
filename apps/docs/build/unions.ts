/** Lists the alternatives of a union, by following aliases, type arguments, `Extract` and `Exclude`. */
import { type CommentDisplayPart, ReflectionKind, type SomeType } from 'typedoc';
import { fieldsOf, literalsOf, type TypeArguments, typeArgumentsOf } from './fields.ts';
import { commentOf, targetOf } from './symbols.ts';

export interface Alternative {
  readonly type: SomeType;
  readonly description: CommentDisplayPart[];
  /** The arguments of the type parameters that `type` mentions. */
  readonly typeArguments: TypeArguments;
}

/** A type that is not a union, or that cannot be resolved, is its own only alternative. */
export function alternativesOf(
  type: SomeType,
  typeArguments: TypeArguments = new Map(),
  description: CommentDisplayPart[] = [],
): Alternative[] {
  if (type.type === 'union')
    return type.types.flatMap((part, i) => {
      const own = type.elementSummaries?.[i] ?? [];
      return alternativesOf(part, typeArguments, own.length > 0 ? own : description);
    });
  const unresolved = [{ type, typeArguments, description }];
  if (type.type !== 'reference') return String(type) === 'never' ? [] : unresolved;
  const argument = typeArguments.get(type.name);
  if (argument) return alternativesOf(argument, new Map(), description);
  if (type.name === 'Extract' || type.name === 'Exclude') {
    const [union, pattern] = type.typeArguments!;
    const all = alternativesOf(union!, typeArguments, description);
    const results = all.map((alternative) => matches(alternative.type, pattern!));
    return results.includes(undefined) ? unresolved : all.filter((_, i) => results[i] === (type.name === 'Extract'));
  }
  const target = targetOf(type);
  if (target === undefined) return unresolved;
  if (target.kindOf(ReflectionKind.TypeAlias) && (target.type?.type === 'union' || target.type?.type === 'reference'))
    return alternativesOf(target.type, typeArgumentsOf(type, target, typeArguments), description);
  return description.length > 0 ? unresolved : [{ type, typeArguments, description: commentOf(target).summary }];
}

/** Compares a type with a pattern such as `{ outcome: 'a' | 'b' }`. Returns undefined if that takes a type checker. */
function matches(type: SomeType, pattern: SomeType): boolean | undefined {
  const [key, ...otherKeys] = fieldsOf(pattern, new Map());
  const field = fieldsOf(type, new Map()).find(({ property }) => property.name === key?.property.name);
  const [wanted, values] = [literalsOf(key?.property.type), literalsOf(field?.property.type)];
  if (otherKeys.length > 0 || [...wanted, ...values].includes(undefined)) return undefined;
  return values.every((value) => wanted.includes(value));
}
