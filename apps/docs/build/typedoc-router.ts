/**
 * Gives each symbol one address, however many entry points export it. Classes, functions, constants and interfaces with
 * methods have a page. A data type is a section of the only page that uses it, or of the page that it is named after, or
 * else of its entry point's `types.md`.
 */
import { posix } from 'node:path';
import {
  DeclarationReflection,
  type PageDefinition,
  PageKind,
  type ProjectReflection,
  type Reflection,
  ReflectionKind,
  type RouterTarget,
} from 'typedoc';
import { MemberRouter } from 'typedoc-plugin-markdown';
import { exportKey } from './imports.ts';
import { declarationOf, isDataType, membersOf, typesUsedBy } from './symbols.ts';

export class ReferenceRouter extends MemberRouter {
  /** The address of each export without a page, by the file that TypeDoc's own router would give it. */
  readonly redirects = new Map<string, string>();
  /** The address of each export, by `exportKey`. */
  readonly exportUrls = new Map<string, string>();
  /** The exports of each declaration. The first is the one that is shown. */
  private readonly exports = new Map<string, DeclarationReflection[]>();
  private readonly sections = new Map<Reflection, DeclarationReflection[]>();
  private readonly pages: PageDefinition[] = [];

  override buildPages(project: ProjectReflection): PageDefinition[] {
    const modules = (project.children ?? []).flatMap((pkg) => [pkg, ...pkg.getChildrenByKind(ReflectionKind.Module)]);
    const all = modules.flatMap((module) => module.getChildrenByKind(~ReflectionKind.Module));
    for (const symbol of all.toSorted((a, b) => rankOf(a) - rankOf(b)))
      this.exports.set(keyOf(symbol), [...this.exportsOf(symbol), symbol]);
    const shown = all.filter((symbol) => this.exportsOf(symbol)[0] === symbol);
    const withPage = shown.filter((symbol) => !isDataType(symbol));

    this.addPage(project, 'index.md');
    for (const module of modules) this.addPage(module, `${folderOf(module)}/index.md`);
    for (const symbol of withPage) this.addPage(symbol, this.fileOf(symbol));
    this.placeTypes(shown.filter(isDataType), withPage);
    for (const symbol of all) {
      const url = this.getFullUrl(this.exportsOf(symbol)[0]!);
      this.setUrls(symbol, url);
      const key = exportKey(symbol.parent!.getFullName('/'), symbol.name);
      // If a value and a type share a name, code more often means the value.
      if (!this.exportUrls.has(key) || !declarationOf(symbol).kindOf(ReflectionKind.SomeType))
        this.exportUrls.set(key, url);
      if (url !== this.fileOf(symbol)) this.redirects.set(this.fileOf(symbol), url);
    }
    return this.pages;
  }

  override relativeUrl(from: RouterTarget, to: RouterTarget): string {
    const [page, target] = [this.getFullUrl(from), this.getFullUrl(to)];
    if (target.startsWith(`${page}#`)) return target.slice(page.length);
    return posix.relative(posix.dirname(`/${page}`), `/${target}`);
  }

  override getAnchor(target: RouterTarget): string | undefined {
    return this.getFullUrl(target).split('#')[1];
  }

  /** Returns all exports of the same declaration. */
  exportsOf(symbol: DeclarationReflection): DeclarationReflection[] {
    return this.exports.get(keyOf(symbol)) ?? [];
  }

  /** Returns the data types that are sections of a page. */
  typesOn(page: Reflection): DeclarationReflection[] {
    return this.sections.get(page) ?? [];
  }

  private placeTypes(types: readonly DeclarationReflection[], pages: readonly DeclarationReflection[]): void {
    const users = this.usersOfTypes(pages);
    const owners = new Map(types.map((type) => [type, ownerOf(type, users.get(type) ?? [])]));

    // What a shared type uses is shared too. The loop also visits the types that it adds.
    const shared = new Set(types.filter((type) => owners.get(type) === undefined));
    for (const type of shared) {
      for (const used of typesUsedBy(type)) {
        const [shown = used] = this.exportsOf(used);
        const owner = owners.get(shown);
        if (owner && !isNamedAfter(shown, owner)) shared.add(shown);
      }
    }

    for (const type of types.toSorted((a, b) => a.name.localeCompare(b.name, 'en'))) {
      const page = shared.has(type) ? this.sharedTypesPage(type.parent!) : owners.get(type)!;
      this.sections.set(page, [...this.typesOn(page), type]);
      this.fullUrls.set(type, `${this.getFullUrl(page)}#type-${slug(type.name)}`);
    }
  }

  /** Returns the pages that use each data type, directly or through other data types. */
  private usersOfTypes(pages: readonly DeclarationReflection[]): Map<Reflection, DeclarationReflection[]> {
    const users = new Map<Reflection, DeclarationReflection[]>();
    for (const page of pages) {
      const reached = new Set([page]);
      // The loop also visits the types that it adds.
      for (const symbol of reached) {
        users.set(symbol, [...(users.get(symbol) ?? []), page]);
        for (const type of typesUsedBy(symbol)) {
          const [shown = type] = this.exportsOf(type);
          if (isDataType(shown)) reached.add(shown);
        }
      }
    }
    return users;
  }

  private sharedTypesPage(module: Reflection): Reflection {
    const file = `${folderOf(module)}/types.md`;
    const existing = this.pages.find(({ url }) => url === file);
    if (existing) return existing.model as Reflection;
    const page = new DeclarationReflection('Types', ReflectionKind.Namespace, module);
    this.addPage(page, file);
    return page;
  }

  private addPage(model: Reflection, url: string): void {
    this.fullUrls.set(model, url);
    this.pages.push({ kind: PageKind.Reflection, model, url });
  }

  /** The members of a page have anchors. Everything else shares the address of what contains it. */
  private setUrls(symbol: Reflection, url: string): void {
    this.fullUrls.set(symbol, url);
    symbol.traverse((child) => this.setUrls(child, url));
    if (url.includes('#') || !symbol.isDeclaration()) return;
    const taken = new Set([slug(symbol.name), 'example', 'methods', 'properties', 'declaration', 'types']);
    for (const member of membersOf(symbol) ?? []) {
      let anchor = slug(member.name);
      while (taken.has(anchor)) anchor += '-1';
      taken.add(anchor);
      this.setUrls(member, `${url}#${anchor}`);
    }
  }

  private fileOf(symbol: DeclarationReflection): string {
    return `${folderOf(symbol.parent!)}/${this.directories.get(declarationOf(symbol).kind)}/${symbol.name}.md`;
  }
}

/**
 * Returns the page that a data type belongs to, given all pages that use it. If pages of other entry points link to the
 * type, their readers must not land on an unrelated symbol, so only a name such as `RingOptions` keeps it with `Ring`.
 */
function ownerOf(type: DeclarationReflection, users: readonly DeclarationReflection[]): Reflection | undefined {
  const [user, ...others] = users.filter(({ parent }) => parent === type.parent);
  if (user === undefined || others.length > 0) return undefined;
  return users.length === 1 || isNamedAfter(type, user) ? user : undefined;
}

function isNamedAfter(type: Reflection, page: Reflection): boolean {
  return type.name.toLowerCase().startsWith(page.name.toLowerCase());
}

/** Identifies a declaration across packages, which TypeDoc converts separately. */
function keyOf(symbol: DeclarationReflection): string {
  const { sources, kind, name } = declarationOf(symbol);
  return `${sources?.[0]?.fileName} ${kind} ${name}`;
}

/**
 * Orders the exports of one declaration. It is shown in the package that declares it, except that users know core's
 * service API from `@dsys/raft`.
 */
function rankOf(symbol: DeclarationReflection): number {
  if (symbol.isReference()) return 3;
  const [exporter] = folderOf(symbol.parent!).split('/');
  const declarer = symbol.sources?.[0]?.fileName.split('/')[1];
  if (exporter === 'raft' && declarer === 'core') return 0;
  return exporter === declarer ? 1 : 2;
}

function folderOf(module: Reflection): string {
  return module.getFullName('/').replace('@dsys/', '');
}

/** Returns an anchor that stays unchanged when VitePress applies the site's rule for anchors to a link. */
function slug(name: string): string {
  return (name.toLowerCase().match(/[a-z\d]+/g) ?? []).join('-');
}
