/** Renders the fields of options, results and other data types as tables, with one row per field. */
import { Comment, ReflectionType, type SomeType, TypeParameterReflection, UnionType } from 'typedoc';
import type { MarkdownThemeContext } from 'typedoc-plugin-markdown';
import { blocks, descriptionOf, fieldNotes, table, tagText } from './comments.ts';
import { codeSpan } from './declarations.ts';
import { type Field, instantiated, type TypeArguments } from './fields.ts';
import { commentOf } from './symbols.ts';

/** If a table would repeat more rows of the same page than this, it only names those fields. */
const MAX_REPEATED_ROWS = 4;

/** The field tables of one page. */
export class FieldTables {
  private readonly context: MarkdownThemeContext;
  /** The anchor of the section that first shows a row. */
  private readonly shown = new Map<string, string>();
  private readonly anchorUses = new Map<string, number>();

  constructor(context: MarkdownThemeContext) {
    this.context = context;
  }

  /** Returns a table for the section with this anchor. Required options come first, and have the label `required`. */
  render(kind: 'Option' | 'Field', fields: readonly Field[], anchor: string, required = 'required'): string {
    const sorted = kind === 'Option' ? fields.toSorted((a, b) => rankOf(a) - rankOf(b)) : fields;
    const all = sorted.map((field) => ({
      name: field.property.name,
      row: this.row(kind, field, required),
      example: tagText(this.context, commentOf(field.property), '@example'),
    }));
    const sectionOf = ({ row }: { row: string[] }): string | undefined => this.shown.get(row.join());
    const references: string[] = [];
    let rest = all;
    for (const section of new Set(all.flatMap((field) => sectionOf(field) ?? []))) {
      const repeated = all.filter((field) => sectionOf(field) === section);
      if (repeated.length <= MAX_REPEATED_ROWS) continue;
      references.push(`As described [above](#${section}): ${repeated.map(({ name }) => `\`${name}\``).join(', ')}.`);
      rest = rest.filter((field) => !repeated.includes(field));
    }

    const rows: string[][] = [];
    const examples: string[] = [];
    for (const field of rest) {
      const { name, example } = field;
      let [title, type, description] = field.row;
      if (sectionOf(field) === undefined) title += `<span id="${this.newAnchor(kind, name)}"></span>`;

      // A cell cannot hold a code block, so a field's example follows the table.
      if (example) {
        const id = this.newAnchor('example', name);
        description += ` ([example](#${id}))`;
        examples.push(`<strong id="${id}">Example of \`${name}\`:</strong>`, example);
      }
      rows.push([title, type, description]);
    }

    for (const field of rest) this.shown.set(field.row.join(), sectionOf(field) ?? anchor);
    return blocks(table('field-table', [kind, 'Type', 'Description'], rows), ...references, ...examples);
  }

  /** Returns an unused anchor such as `option-timeoutms`, which gives a row a URL and a search result. */
  private newAnchor(prefix: string, name: string): string {
    const anchor = `${prefix}-${name.replace(/\W/g, '')}`.toLowerCase();
    const uses = this.anchorUses.get(anchor) ?? 0;
    this.anchorUses.set(anchor, uses + 1);
    return uses === 0 ? anchor : `${anchor}-${uses}`;
  }

  private row(
    kind: 'Option' | 'Field',
    field: Field,
    required: string,
  ): [title: string, type: string, description: string] {
    const { property, isRequired, typeArguments } = field;
    const { context } = this;
    const { name, type = property.getSignature?.type ?? new ReflectionType(property) } = property;
    const declared = isRequired ? type : withoutUndefined(type);
    const constraint = kind === 'Option' ? constraintOf(declared, typeArguments) : undefined;
    const code = constraint?.code ?? instantiated(declared, typeArguments);
    const requirement = kind === 'Option' ? requirementOf(field).replace('required', required) : '';
    const title =
      kind === 'Option'
        ? `\`${name}\`${requirement && ` <small>${requirement}</small>`}`
        : `\`${name}${isRequired ? '' : '?'}\``;
    // A required option can inherit the comment of an optional one.
    const hidden = requirement ? ['@example', '@defaultValue'] : ['@example'];
    const description = [descriptionOf(context, commentOf(property), hidden), ...fieldNotes(context, type)];
    return [
      title,
      codeSpan(context, property, code, [...typeArguments.values(), ...(constraint ? [constraint.type] : [])]),
      description.filter(Boolean).join('<br>'),
    ];
  }
}

/** An option that another one can replace has an optional type, and "required unless …" in its `@defaultValue`. */
function requirementOf({ property, isRequired }: Field): string {
  if (isRequired) return 'required';
  const fallback = Comment.combineDisplayParts(commentOf(property).getTag('@defaultValue')?.content);
  return /required unless .*/.exec(fallback)?.[0].replaceAll('`', '') ?? '';
}

function rankOf(option: Field): number {
  if (option.isRequired) return 0;
  return requirementOf(option) ? 1 : 2;
}

/** A type parameter alone tells a reader nothing, so an option shows what its value must be. */
function constraintOf(type: SomeType, typeArguments: TypeArguments): { code: string; type: SomeType } | undefined {
  const parameterOf = (part: SomeType): TypeParameterReflection | undefined => {
    const given = typeArguments.get(String(part)) ?? part;
    const target = given.type === 'reference' ? given.reflection : undefined;
    return target instanceof TypeParameterReflection ? target : undefined;
  };

  const parts = partsOf(type);
  if (!parts.some(parameterOf)) return undefined;

  // `ThisType` constrains no value.
  const [only, ...others] = parts
    .flatMap((part) => {
      const parameter = parameterOf(part);
      if (parameter === undefined) return [part];
      return parameter.type === undefined ? [] : partsOf(parameter.type);
    })
    .filter((part) => !(part.type === 'reference' && part.name === 'ThisType'));
  if (only === undefined || others.length > 0) return undefined;
  return {
    code: `${parts.map(parameterOf).find(Boolean)!.name} extends ${instantiated(only, typeArguments)}`,
    type: only,
  };
}

const partsOf = (type: SomeType): SomeType[] => (type.type === 'intersection' ? type.types.flatMap(partsOf) : [type]);

function withoutUndefined(type: SomeType): SomeType {
  if (type.type !== 'union') return type;
  const others = type.types.filter((part) => String(part) !== 'undefined');
  return others.length === 1 ? others[0]! : new UnionType(others);
}
