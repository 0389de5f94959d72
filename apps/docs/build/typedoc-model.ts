/**
 * Adapts TypeDoc's model to this repository: entry points, module names, introductions and hidden symbols. The site's
 * reference and `npx typedoc` share it. The validation rules (what must be documented) are in the root `typedoc.json`.
 */
import { readFileSync } from 'node:fs';
import {
  Application,
  Comment,
  type CommentDisplayPart,
  type Context,
  Converter,
  DeclarationReflection,
  MinimalSourceFile,
  type NormalizedPath,
  type ParameterReflection,
  type ProjectReflection,
  type Reflection,
  ReflectionKind,
  SignatureReflection,
  type SomeType,
} from 'typedoc';
import { withoutDeclarations } from './ambient-declarations.ts';
import { entryFiles, importNames, useExportsAsEntryPoints } from './entry-points.ts';
import { linkThrownErrors } from './error-links.ts';
import { keepReadonlyTuples } from './readonly-tuples.ts';
import { targetOf } from './symbols.ts';

export function adaptModel(app: Application): void {
  useExportsAsEntryPoints(app);
  keepReadonlyTuples(app);
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, useModuleComments);
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, hideUnneeded);
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, hideTypeChecks);
  app.on(Application.EVENT_PROJECT_REVIVE, nameModulesByImport, 1000);
  app.on(Application.EVENT_PROJECT_REVIVE, hideDeclarations);
  app.on(Application.EVENT_PROJECT_REVIVE, linkToOwnMembers);
  app.on(Application.EVENT_PROJECT_REVIVE, linkThrownErrors);
}

/** An inherited comment links to members of the base class, such as the lean `Ring`. The subclass shows them too. */
function linkToOwnMembers(project: ProjectReflection): void {
  for (const subclass of project.getReflectionsByKind(ReflectionKind.Class) as DeclarationReflection[]) {
    const members = subclass.children ?? [];
    const inherited = members.filter((member) => member.inheritedFrom ?? member.overwrites);
    const bases = basesOf(subclass);

    for (const part of inherited.flatMap(commentPartsOf)) {
      if (part.kind !== 'inline-tag' || !(part.target instanceof DeclarationReflection)) continue;
      const { name, parent } = part.target;
      if (bases.includes(parent!)) part.target = members.find((member) => member.name === name) ?? part.target;
    }
  }
}

function basesOf({ extendedTypes = [] }: DeclarationReflection): Reflection[] {
  return extendedTypes.flatMap((type) => targetOf(type) ?? []).flatMap((base) => [base, ...basesOf(base)]);
}

/** Returns the parts of a member's comments, including those of its signatures and their parameters. */
function commentPartsOf(member: Reflection): CommentDisplayPart[] {
  const { summary = [], blockTags = [] } = member.comment ?? {};
  const parts = [...summary, ...blockTags.flatMap(({ content }) => content)];
  member.traverse((child) => {
    parts.push(...commentPartsOf(child));
  });
  return parts;
}

function hideDeclarations(project: ProjectReflection): void {
  const examples = Object.values(project.reflections).flatMap(({ comment }) => comment?.getTags('@example') ?? []);
  for (const part of examples.flatMap(({ content }) => content)) {
    if (part.kind === 'code') part.text = withoutDeclarations(part.text);
  }
}

/** Removes deprecated aliases, the `instanceof` hook of every error, and internal base types of interfaces. */
function hideUnneeded({ project }: Context): void {
  const isHidden = (type: SomeType): boolean =>
    type.type === 'reference' &&
    ((type.symbolId !== undefined && project.symbolIdHasBeenRemoved(type.symbolId)) ||
      (type.typeArguments ?? []).some(isHidden));
  for (const child of project.getReflectionsByKind(ReflectionKind.Interface) as DeclarationReflection[])
    if (child.extendedTypes?.every(isHidden)) delete child.extendedTypes;
  for (const reflection of Object.values(project.reflections)) {
    if (!(reflection instanceof DeclarationReflection || reflection instanceof SignatureReflection)) continue;
    if (reflection.isDeprecated() || reflection.name === '[hasInstance]') project.removeReflection(reflection);
  }
}

/**
 * Removes the conditional part from a parameter type such as `Options & (T extends U ? … : …)`. It only makes the
 * compiler reject some calls, and TypeDoc expands it to hundreds of characters.
 */
function hideTypeChecks({ project }: Context): void {
  for (const { type } of project.getReflectionsByKind(ReflectionKind.Parameter) as ParameterReflection[]) {
    if (type?.type !== 'intersection') continue;
    const checks: SomeType[] = type.types.slice(1).filter((part) => part.type === 'conditional');
    for (const check of checks) project.removeTypeReflections(check);
    type.types = type.types.filter((part) => !checks.includes(part));
  }
}

/**
 * An entry point's top comment is its introduction, even without the `@packageDocumentation` tag that TypeDoc requires.
 */
function useModuleComments({ project, converter }: Context): void {
  const modules = project.getReflectionsByKind(ReflectionKind.Module);
  // A package with one entry point has no module: its exports belong directly to the project.
  for (const reflection of modules.length > 0 ? (modules as DeclarationReflection[]) : [project]) {
    const file =
      ('sources' in reflection ? reflection.sources?.[0]?.fullFileName : undefined) ??
      entryFiles(converter.application)[0];
    if (reflection.comment !== undefined || file === undefined) continue;
    const [, comment] = /^\s*\/\*\*([\s\S]*?)\*\//.exec(readFileSync(file, 'utf8')) ?? [];
    if (comment === undefined) continue;
    const text = comment.replace(/^ *\* ?/gm, '').trim();
    reflection.comment = new Comment(
      converter.parseRawComment(new MinimalSourceFile(text, file as NormalizedPath), project.files).content,
    );
    // TypeScript attaches an untagged top comment to the file's first export, where it hides that export's summary.
    const start = text.slice(0, text.search(/[{\n]|$/));
    for (const child of reflection.children ?? [])
      if (child.comment?.summary[0]?.text.startsWith(start)) delete child.comment;
  }
}

/**
 * Names modules by import path: `compat`, not `src/compat`. Root exports appear on the package's page, with its
 * subpaths.
 */
function nameModulesByImport(project: ProjectReflection): void {
  for (const entry of importNames()) {
    const owner = project.children?.find((child) => child.name === entry.package);
    const module = owner?.children?.find(
      (child) => child.kindOf(ReflectionKind.Module) && child.sources?.[0]?.fileName === entry.source,
    );
    if (owner === undefined || module === undefined) continue;
    if (entry.subpath !== '') module.name = entry.subpath.slice(1);
    else {
      if (module.comment) owner.comment = module.comment;
      project.mergeReflections(module, owner);
    }
  }
}
