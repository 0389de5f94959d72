/** The TypeDoc plugin of the site's reference: its router and theme, Markdown's special cases, and escaping for Vue. */
import {
  Application,
  DeclarationReflection,
  type ParameterReflection,
  type ProjectReflection,
  ReflectionKind,
  ReflectionType,
} from 'typedoc';
import { MarkdownPageEvent } from 'typedoc-plugin-markdown';
import { adaptModel } from './typedoc-model.ts';
import { ReferenceRouter } from './typedoc-router.ts';
import { ReferenceTheme } from './typedoc-theme.ts';

/** Called by TypeDoc. */
export function load(app: Application): void {
  adaptModel(app);
  app.renderer.defineRouter('reference', ReferenceRouter);
  app.renderer.defineTheme('reference', ReferenceTheme);
  app.on(Application.EVENT_PROJECT_REVIVE, methodsAsProperties);
  app.on(Application.EVENT_PROJECT_REVIVE, nameParameters);
  app.renderer.on(MarkdownPageEvent.END, (page) => {
    if (page.contents) page.contents = forVue(page.contents);
  });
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
