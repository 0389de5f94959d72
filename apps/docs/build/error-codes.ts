/** Finds the codes that an error can have, and the comment of each. */
import {
  type CommentDisplayPart,
  type DeclarationReflection,
  type ProjectReflection,
  ReflectionKind,
  type SomeType,
} from 'typedoc';
import { readText } from './page-files.ts';
import { isError, targetOf } from './symbols.ts';

type Code = [code: string, description: CommentDisplayPart[]];

export function errorCodesOf(error: DeclarationReflection): Code[] {
  const property = isError(error) ? error.children?.find(({ name }) => name === 'code') : undefined;
  if (property === undefined) return [];
  const description = property.comment?.summary ?? [];
  const initial = /^'(.+)'$/.exec(property.defaultValue ?? '')?.[1];
  if (initial !== undefined) return [[initial, description]];
  const fixed = property.inheritedFrom && codePassedToBase(error);
  return codesIn(property.type, description).filter(([code]) => fixed === undefined || code === fixed);
}

/** Returns a message for each code without a comment. */
export function undocumentedCodes(project: ProjectReflection): string[] {
  const errors = project.getReflectionsByKind(ReflectionKind.ClassOrInterface) as DeclarationReflection[];
  const messages = errors.flatMap((error) =>
    errorCodesOf(error)
      .filter(([, description]) => description.length === 0)
      .map(([code]) => `The code '${code}' of ${error.name} has no comment. Write its cause and remedy before it.`),
  );
  return [...new Set(messages)];
}

function codesIn(type: SomeType | undefined, description: CommentDisplayPart[]): Code[] {
  if (type?.type === 'union') return type.types.flatMap((part, i) => codesIn(part, type.elementSummaries?.[i] ?? []));
  if (type?.type === 'reference') return codesIn(targetOf(type)?.type, description);
  return type?.type === 'literal' && typeof type.value === 'string' ? [[type.value, description]] : [];
}

/** A subclass such as `Compacted` inherits the type of all codes, but its constructor passes only one to `super`. */
function codePassedToBase({ sources: [source] = [] }: DeclarationReflection): string | undefined {
  if (source === undefined) return undefined;
  const lines = readText(source.fileName)
    .split('\n')
    .slice(source.line - 1);
  return /\bsuper\(\s*'([\w-]+)',/.exec(lines.slice(0, lines.indexOf('}')).join('\n'))?.[1];
}
