/** Lays out the pages of entry points and symbols. Each starts with the purpose and an example, and ends with its types. */
import { type DeclarationReflection, type Reflection, ReflectionKind } from 'typedoc';
import { type MarkdownPageEvent, MarkdownTheme, type MarkdownThemeContext } from 'typedoc-plugin-markdown';
import {
  blocks,
  descriptionOf,
  fieldNotes,
  firstSentence,
  labelled,
  list,
  table,
  tagText,
  textOf,
} from './comments.ts';
import { callOf, codeBlock, codeSpan, headOf, variableOf } from './declarations.ts';
import { errorCodesOf } from './error-codes.ts';
import { FieldTables } from './field-tables.ts';
import { propertiesOf } from './fields.ts';
import { withOwnImports } from './imports.ts';
import { entryPointOrigin, sectionOrigin, symbolOrigin } from './origins.ts';
import { anchorOfGroup, TYPES } from './outline.ts';
import { section, signatures, typeParameters, unionTable } from './signatures.ts';
import { commentOf, declarationOf, distinctNameOf, holdsOptions, isError, membersOf, subtypesOf } from './symbols.ts';
import type { ReferenceRouter } from './typedoc-router.ts';
import { alternativesOf } from './unions.ts';

export class ReferenceTheme extends MarkdownTheme {
  override getRenderContext(page: MarkdownPageEvent<Reflection>): MarkdownThemeContext {
    const context = super.getRenderContext(page);
    const { model } = page;
    if (model.isDeclaration()) context.templates.reflection = () => new Page(context).render(model);
    return context;
  }

  /** `package-pages.ts` writes the sidebars. */
  override getNavigation(): [] {
    return [];
  }
}

class Page {
  private readonly context: MarkdownThemeContext;
  private readonly router: ReferenceRouter;
  private readonly tables: FieldTables;

  constructor(context: MarkdownThemeContext) {
    this.context = context;
    this.router = context.router as ReferenceRouter;
    this.tables = new FieldTables(context);
  }

  render(model: DeclarationReflection): string {
    if (model.kindOf(ReflectionKind.Module)) return this.entryPoint(model);
    return withOwnImports(this.symbols(model), model.parent!.getFullName('/'), this.router.exportUrls);
  }

  private symbols(model: DeclarationReflection): string {
    const types = (level: number): string =>
      blocks(...this.router.typesOn(model).map((type) => this.dataType(type, level)));
    if (model.kindOf(ReflectionKind.Namespace))
      return blocks(
        `# Shared types of ${model.parent!.getFullName('/')}`,
        entryPointOrigin(this.router, model.parent!),
        types(2),
      );
    const members = membersOf(model);
    const body = members ? this.classBody(model, members) : this.member(model);
    return blocks(`# ${titleOf(model)}`, symbolOrigin(this.router, model), body, section(TYPES, types(3)));
  }

  private entryPoint(module: DeclarationReflection): string {
    const groups = (module.groups ?? []).map(({ title, children }) => {
      const symbols = children as DeclarationReflection[];
      const heading = `${title} {#${anchorOfGroup(title)}}`;
      if (title === TYPES) return section(heading, symbols.map((type) => this.link(type)).join(', '));
      const rows = symbols.map((symbol) => [this.link(symbol), firstSentence(this.context, declarationOf(symbol))]);
      return section(heading, table('summary-table', ['Name', 'Description'], rows));
    });
    return blocks(
      `# ${module.getFullName('/')}`,
      entryPointOrigin(this.router, module),
      descriptionOf(this.context, commentOf(module)),
      ...groups,
    );
  }

  private classBody(model: DeclarationReflection, children: readonly DeclarationReflection[]): string {
    const { context } = this;
    const methods = children.filter((member) => member.signatures);
    const properties = children.filter((member) => !member.signatures);
    const details = (members: DeclarationReflection[]): string =>
      blocks(
        ...members.flatMap((member) => [
          this.heading(member, 3),
          this.member(member),
          member.signatures ? sectionOrigin(this.router, member) : '',
        ]),
      );
    const sections = [section('Methods', details(methods)), section('Properties', details(properties))];
    const subtypes = subtypesOf(model).map((type) => this.link(type, distinctNameOf(type)));
    return blocks(
      descriptionOf(context, commentOf(model), ['@example']),
      section('Example', tagText(context, commentOf(model), '@example')),
      section('Error codes', this.errorCodes(model)),
      methods.length > 1 ? section('Summary {#member-summary}', this.summary(methods, properties)) : '',
      ...(hasCalls(properties) ? sections.toReversed() : sections),
      model.type ? '' : section('Declaration', codeBlock(context, model, headOf(model))),
      typeParameters(context, model),
      labelled('Subtypes', subtypes.join(', ')),
    );
  }

  private summary(methods: readonly DeclarationReflection[], properties: readonly DeclarationReflection[]): string {
    const { context } = this;
    const methodRows = methods.map((method) => [
      this.link(method, callOf(method.signatures![0]!)),
      firstSentence(context, method) || (method.kindOf(ReflectionKind.Constructor) ? 'Creates an instance.' : ''),
    ]);
    const propertyRows = properties.map((property) => [this.link(property), firstSentence(context, property)]);
    const tables = [
      table('summary-table', ['Method', 'Description'], methodRows),
      table('summary-table', ['Property', 'Description'], propertyRows),
    ];
    return blocks(...(hasCalls(properties) ? tables.toReversed() : tables));
  }

  /** Each code has a heading, so that it has a URL and a search result. */
  private errorCodes(error: DeclarationReflection): string {
    const codes = errorCodesOf(error).map(([code, description]) =>
      blocks('<div class="term">', `### \`${code}\` {#code-${code}}`, textOf(this.context, description), '</div>'),
    );
    return blocks(...codes);
  }

  private member(symbol: DeclarationReflection): string {
    const { context } = this;
    if (symbol.signatures) return signatures(context, this.tables, symbol);
    return blocks(
      codeBlock(context, symbol, variableOf(symbol)),
      descriptionOf(context, commentOf(symbol)),
      list(fieldNotes(context, symbol.type)),
    );
  }

  private dataType(symbol: DeclarationReflection, level: number): string {
    const { context } = this;
    const kind = holdsOptions(symbol.name) ? 'Option' : 'Field';
    return blocks(
      this.heading(symbol, level),
      descriptionOf(context, commentOf(symbol)),
      this.alternatives(symbol) ||
        blocks(codeBlock(context, symbol, headOf(symbol)), list(fieldNotes(context, symbol.type))),
      this.tables.render(kind, propertiesOf(symbol, new Map()), this.router.getAnchor(symbol)!),
      typeParameters(context, symbol),
      sectionOrigin(this.router, symbol),
    );
  }

  /** Returns a union as a table, if any of its alternatives has a description. */
  private alternatives(symbol: DeclarationReflection): string {
    const { context } = this;
    const { type } = symbol;

    // `Extract` would send the reader to a larger union, so list what it selects.
    const selected = type && String(type).includes('Extract<') ? alternativesOf(type) : [];
    if (selected.length > 1) return unionTable(context, symbol, selected);

    const repeatsCodes = symbol.name.endsWith('Code') && isError(context.page.model as DeclarationReflection);
    if (type?.type !== 'union' || repeatsCodes) return '';
    const rows = type.types.map((part, i) => [
      codeSpan(context, symbol, String(part)),
      [textOf(context, type.elementSummaries?.[i]), ...fieldNotes(context, part)].filter(Boolean).join('<br>'),
    ]);
    return rows.some(([, description]) => description) ? table('union-table', ['One of', 'Description'], rows) : '';
  }

  private heading(symbol: DeclarationReflection, level: number): string {
    return `${'#'.repeat(level)} ${titleOf(symbol)} {#${this.router.getAnchor(symbol)}}`;
  }

  private link(symbol: Reflection, text = symbol.name): string {
    return `[\`${text}\`](${this.context.urlTo(symbol)})`;
  }
}

/** A service is used mainly through its property `call`, so its properties come before its methods. */
function hasCalls(properties: readonly DeclarationReflection[]): boolean {
  return properties.some(({ name }) => name === 'call');
}

function titleOf(symbol: DeclarationReflection): string {
  return symbol.name.replace('[', '\\[') + (symbol.kindOf(ReflectionKind.FunctionOrMethod) ? '()' : '');
}
