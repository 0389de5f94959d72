/** Links the error classes that a `@throws` tag names, whether the name is plain text or code. */
import {
  type CommentDisplayPart,
  type DeclarationReflection,
  type ProjectReflection,
  type Reflection,
  ReflectionKind,
} from 'typedoc';
import { isError } from './symbols.ts';

export function linkThrownErrors(project: ProjectReflection): void {
  const types = project.getReflectionsByKind(ReflectionKind.ClassOrInterface) as DeclarationReflection[];
  const errors = Map.groupBy(types.filter(isError), ({ name }) => name);

  for (const thrower of Object.values(project.reflections)) {
    const errorNamed = (name: string): Reflection | undefined => nearest(errors.get(name) ?? [], thrower);
    for (const tag of thrower.comment?.getTags('@throws') ?? []) {
      tag.content = tag.content.flatMap((part) => withLinks(part, errorNamed));
    }
  }
}

function withLinks(
  part: CommentDisplayPart,
  errorNamed: (name: string) => Reflection | undefined,
): CommentDisplayPart[] {
  if (part.kind === 'code') {
    const target = errorNamed(part.text.slice(1, -1));
    return [target ? { kind: 'inline-tag', tag: '@linkcode', text: target.name, target } : part];
  }
  if (part.kind !== 'text') return [part];

  return part.text.split(/\b([A-Z]\w+)\b/).map((text) => {
    const target = errorNamed(text);
    return target ? { kind: 'inline-tag', tag: '@link', text, target } : { kind: 'text', text };
  });
}

/**
 * Chooses among errors of one name, such as each protocol's `NewerDisk`: that of the thrower's entry point, then of its
 * package, then of `@dsys/core`, on which the protocols build, and then of any package. Returns undefined if the choice
 * is ambiguous.
 */
function nearest(errors: readonly DeclarationReflection[], thrower: Reflection): Reflection | undefined {
  for (let scope = thrower.parent; scope !== undefined; scope = scope.parent) {
    const inScope = errors.filter((error) => isWithin(error, scope));
    const files = new Set(inScope.map(fileOf));
    if (files.size === 1) return inScope[0];
    if (files.size > 1) return inScope.find((error) => fileOf(error).startsWith('packages/core/'));
  }
  return undefined;
}

const fileOf = ({ sources }: DeclarationReflection): string => sources?.[0]?.fileName ?? '';

function isWithin({ parent }: Reflection, scope: Reflection): boolean {
  return parent !== undefined && (parent === scope || isWithin(parent, scope));
}
