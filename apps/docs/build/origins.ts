/** Renders the line below a heading of the reference: import paths, version, guide and source. */
import { posix } from 'node:path';
import { type DeclarationReflection, type Reflection, ReflectionKind } from 'typedoc';
import { readText } from './page-files.ts';
import { DOCS_FOLDER } from './paths.ts';
import { listingPageOf } from './repository-files.ts';
import { guideOf } from './symbol-guides.ts';
import type { ReferenceRouter } from './typedoc-router.ts';

/** Returns the line for an entry point, or for its page of shared types. */
export function entryPointOrigin(router: ReferenceRouter, module: Reflection): string {
  return line([version(module), guideLink(router, module, guideOf(module.getFullName('/')))]);
}

/** Returns the line for a symbol that has its own page. */
export function symbolOrigin(router: ReferenceRouter, symbol: DeclarationReflection): string {
  const guide = guideOf(symbol.parent!.getFullName('/'), symbol.name);
  return line([
    exporters(router, symbol),
    version(symbol),
    guideLink(router, symbol, guide),
    sourceLink(router, symbol),
  ]);
}

/** Returns the line for a type or method that is a section of a page. */
export function sectionOrigin(router: ReferenceRouter, symbol: DeclarationReflection): string {
  return line([router.exportsOf(symbol).length > 1 ? exporters(router, symbol) : '', sourceLink(router, symbol)]);
}

function line(parts: readonly string[]): string {
  const text = parts.filter(Boolean).join(' · ');
  return text && `<p class="origin">${text}</p>`;
}

function exporters(router: ReferenceRouter, symbol: DeclarationReflection): string {
  const paths = router
    .exportsOf(symbol)
    .map(({ parent, name }) => `<code>${parent!.getFullName('/')}</code>${name === symbol.name ? '' : ` as ${name}`}`);
  return `Exported by ${paths.join(', ')}`;
}

function version(symbol: Reflection): string {
  if (!symbol.parent!.kindOf(ReflectionKind.Project)) return version(symbol.parent!);
  return `Version&nbsp;${JSON.parse(readText(`packages/${posix.basename(symbol.name)}/package.json`)).version}`;
}

function guideLink(router: ReferenceRouter, from: Reflection, guide: string): string {
  const [, title] = /^title: *"?(.+?)"?$/m.exec(readText(`${DOCS_FOLDER}/guide/${guide}.md`))!;
  return `Guide:&nbsp;<a href="${rootFrom(router, from)}guide/${guide}.html">${title}</a>`;
}

/** A listing is not a VitePress page. The `target` makes VitePress's router leave the link to the browser. */
function sourceLink(router: ReferenceRouter, symbol: DeclarationReflection): string {
  // The sources of a constant such as `TopK` start with the type of the same name.
  const source = symbol.sources?.at(symbol.kindOf(ReflectionKind.Variable) ? -1 : 0);
  const page = source && listingPageOf(source.fileName);
  if (!page) return '';
  const url = `${rootFrom(router, symbol)}${page}#L${source.line}`;
  return `Source:&nbsp;<a href="${url}" target="_self">${posix.basename(source.fileName)}:${source.line}</a>`;
}

/** Links are relative, so that they work under any base path. */
function rootFrom(router: ReferenceRouter, symbol: Reflection): string {
  return '../'.repeat(router.getFullUrl(symbol).split('/').length);
}
