/**
 * Adapts TypeDoc to this repository: entry points, module names, page introductions and escaping for Vue. The
 * validation rules (what must be documented) are in the root `typedoc.json`.
 */
import { readFileSync } from 'node:fs';
import {
  Application,
  Comment,
  type Context,
  Converter,
  DeclarationReflection,
  MinimalSourceFile,
  type NormalizedPath,
  type ParameterReflection,
  type ProjectReflection,
  ReflectionKind,
  ReflectionType,
  SignatureReflection,
  type SomeType,
} from 'typedoc';
import { MarkdownPageEvent } from 'typedoc-plugin-markdown';
import { importNames, useExportsAsEntryPoints } from './entry-points.js';
import { ReferenceRouter } from './typedoc-router.js';
import { ReferenceTheme } from './typedoc-theme.js';

/** Called by TypeDoc. */
export function load(app: Application): void {
  useExportsAsEntryPoints(app);
  app.renderer.defineRouter('reference', ReferenceRouter);
  app.renderer.defineTheme('reference', ReferenceTheme);
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, welcomeComments);
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, hideUnneeded);
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, hideTypeChecks);
  app.on(Application.EVENT_PROJECT_REVIVE, nameModulesByImport, 1000);
  app.on(Application.EVENT_PROJECT_REVIVE, methodsAsProperties);
  app.on(Application.EVENT_PROJECT_REVIVE, nameParameters);
  app.renderer.on(MarkdownPageEvent.END, (page) => {
    if (page.contents) page.contents = forVue(page.contents);
  });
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
function welcomeComments({ project, converter }: Context): void {
  const modules = project.getReflectionsByKind(ReflectionKind.Module);
  // A package with one entry point has no module: its exports belong directly to the project.
  for (const reflection of modules.length > 0 ? (modules as DeclarationReflection[]) : [project]) {
    const file =
      ('sources' in reflection ? reflection.sources?.[0]?.fullFileName : undefined) ??
      converter.application.options.getValue('entryPoints')[0];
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

/** TypeDoc prints a method of an object literal as `name: any`, unless it is a property with a function type. */
function methodsAsProperties(project: ProjectReflection): void {
  for (const method of project.getReflectionsByKind(ReflectionKind.Method) as DeclarationReflection[]) {
    if (!method.parent!.kindOf(ReflectionKind.TypeLiteral)) continue;
    const callback = new DeclarationReflection('__type', ReflectionKind.TypeLiteral, method);
    callback.signatures = method.signatures ?? [];
    method.type = new ReflectionType(callback);
  }
}

/**
 * A destructured parameter has no name, so it takes the last word of its type: `options` for `RingOptions`. A rest
 * parameter gets its dots, which TypeDoc omits when it prints a function type.
 */
function nameParameters(project: ProjectReflection): void {
  for (const parameter of project.getReflectionsByKind(ReflectionKind.Parameter) as ParameterReflection[]) {
    if (parameter.flags.isRest) parameter.name = `...${parameter.name}`;
    if (parameter.name !== '__namedParameters') continue;
    const [, word = 'options'] =
      /^(?:(?:Pick|Omit|Partial|Readonly)<)*\w*([A-Z][a-z]+)/.exec(String(parameter.type)) ?? [];
    parameter.name = word.toLowerCase();
  }
}

/**
 * Vue evaluates `{{ x }}` in prose, although VitePress disables that in code. Conversely, TypeDoc escapes braces and
 * angle brackets in diagrams (indented code), where the escapes would be visible.
 */
export function forVue(markdown: string): string {
  let fenced = false;
  let drawing = false;
  let blank = true;
  let inList = false;
  return markdown
    .split('\n')
    .map((line) => {
      if (line.startsWith('```')) fenced = !fenced;
      if (fenced) return line;
      const isBlank = line.trim() === '';
      drawing = /^ {4}/.test(line) ? drawing || (blank && !inList) : isBlank && drawing;
      if (!isBlank) inList = /^\s*([-*+]|\d+\.) /.test(line) || (inList && line.startsWith(' '));
      blank = isBlank;
      if (drawing)
        return line
          .replace(/\\([{}<>])/g, '$1')
          .replaceAll('&lt;', '<')
          .replaceAll('&gt;', '>');
      return line.replace(/(`[^`]*`)|\{\{/g, (_, code) => code ?? '&#123;&#123;');
    })
    .join('\n');
}
