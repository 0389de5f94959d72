/** Lays out a function or method in the order in which a caller needs it: purpose, example, options, result and errors. */
import {
  Comment,
  type DeclarationReflection,
  type ParameterReflection,
  ReflectionKind,
  type SignatureReflection,
} from 'typedoc';
import type { MarkdownThemeContext } from 'typedoc-plugin-markdown';
import { blocks, descriptionOf, fieldNotes, labelled, list, table, tagText, textOf } from './comments.ts';
import {
  callOf,
  codeBlock,
  codeSpan,
  headOf,
  isInheritableFactory,
  isOverloadGuard,
  parametersOf,
  shortSignatureOf,
  signatureOf,
} from './declarations.ts';
import type { FieldTables } from './field-tables.ts';
import { fieldsOf, instantiated, optionSets } from './fields.ts';
import { groupOptions, requiredLabel } from './option-groups.ts';
import { awaited, isDataType, targetOf } from './symbols.ts';
import { type Alternative, alternativesOf } from './unions.ts';

/** A result with more fields or alternatives is only linked. */
const MAX_RESULT_PARTS = 12;

/** Returns all signatures of a symbol. Overloads that share a comment are described once. */
export function signatures(context: MarkdownThemeContext, tables: FieldTables, symbol: DeclarationReflection): string {
  const summaryOf = ({ comment }: SignatureReflection): string => Comment.combineDisplayParts(comment?.summary);
  const groups: SignatureReflection[][] = [];
  for (const signature of symbol.signatures ?? []) {
    const last = groups.at(-1);
    if (last && ['', summaryOf(last[0]!)].includes(summaryOf(signature))) last.push(signature);
    else groups.push([signature]);
  }
  const anchor = context.router.getAnchor(symbol);
  return blocks(
    ...groups.map((group, i) => {
      if (anchor !== undefined || i === 0) return overloads(context, tables, group, anchor);
      return blocks(`## Overload ${i + 1}`, overloads(context, tables, group, `overload-${i + 1}`));
    }),
  );
}

/** Without an anchor, the overloads start their page, and their parts have headings. */
function overloads(
  context: MarkdownThemeContext,
  tables: FieldTables,
  group: readonly SignatureReflection[],
  anchor: string | undefined,
): string {
  // Among overloads with the same parameters, the first is the usual one, unless a generic one covers it.
  const byCall = new Map<string, SignatureReflection>();
  for (const signature of group)
    if (!byCall.has(callOf(signature)) || signature.typeParameters) byCall.set(callOf(signature), signature);
  const shown = [...byCall.values()];
  const main = shown.at(-1)!;
  const comment = group[0]!.comment ?? main.parent.comment ?? new Comment();
  const part = anchor === undefined ? section : labelled;
  const code = (signature: SignatureReflection): string => codeBlock(context, signature, signatureOf(signature));
  const others = [...new Set(group.map(code))].filter((block) => !shown.map(code).includes(block));
  const parameters = group.flatMap(parametersOf);
  const generics = isInheritableFactory(main) ? '' : typeParameters(context, main);

  const isFolded = hasComposedOptions(main);
  const guards = isFolded ? parameters.filter(isOverloadGuard) : [];
  const passed = parameters.filter((parameter) => !guards.includes(parameter));
  const declaration = isFolded
    ? blocks(
        ...shown.map((signature) => codeBlock(context, signature, shortSignatureOf(signature))),
        folded('Exact signature', blocks(...shown.map(code), ...others, parameterNotes(context, guards), generics)),
      )
    : blocks(...shown.map(code), folded('Other overloads', blocks(...others)));

  const description = descriptionOf(context, comment, ['@example', '@returns', '@throws']);
  const examples = tagText(context, comment, '@example');
  const errors = comment.getTags('@throws').map(({ content }) => textOf(context, content));
  return blocks(
    ...(anchor === undefined
      ? [description, section('Example', examples), section('Signature', declaration)]
      : [declaration, description, examples]),
    part('Parameters', parameterNotes(context, passed)),
    part('Options', options(context, tables, shown, anchor ?? 'options')),
    part('Events', events(tables, main, anchor ?? 'events')),
    part('Returns', blocks(tagText(context, comment, '@returns'), result(context, tables, main, anchor ?? 'returns'))),
    part('Throws', errors.length > 1 ? list(errors) : blocks(...errors)),
    isFolded ? '' : generics,
  );
}

/** Returns whether a function's options combine several types, so that their table is clearer than the signature. */
function hasComposedOptions(signature: SignatureReflection): boolean {
  const isComposed = (parameter: ParameterReflection): boolean =>
    optionSets(parameter).some(({ type }) => (targetOf(type)?.type ?? type).type === 'intersection');
  return signature.parent.kindOf(ReflectionKind.Function) && parametersOf(signature).some(isComposed);
}

/** Returns a part that the reader can unfold, or nothing if it would be empty. */
function folded(title: string, body: string): string {
  return body && blocks(`<details><summary>${title}</summary>`, body, '</details>');
}

/** Returns a section of a page, or nothing if it would be empty. */
export function section(title: string, body: string): string {
  return body && `## ${title}\n\n${body}`;
}

/** Lists the type parameters that have a constraint, a default or a description. */
export function typeParameters(
  context: MarkdownThemeContext,
  owner: SignatureReflection | DeclarationReflection,
): string {
  const items = (owner.typeParameters ?? []).flatMap((parameter) => {
    const { name, type, comment, default: fallback } = parameter;
    if (!(type || comment || fallback)) return [];
    const code = `${name}${type ? ` extends ${type}` : ''}${fallback ? ` = ${fallback}` : ''}`;
    return codeSpan(context, parameter, code) + (comment ? `: ${textOf(context, comment.summary)}` : '');
  });
  const hasComments = owner.typeParameters?.some(({ comment }) => comment);
  return labelled('Type parameters', hasComments ? list(items) : items.join(', '));
}

/** Describes only what the signature does not show. */
function parameterNotes(context: MarkdownThemeContext, parameters: readonly ParameterReflection[]): string {
  const notes = parameters.flatMap((parameter) => {
    const { name, comment, type, defaultValue = '...' } = parameter;
    const fallback = ['...', '{}'].includes(defaultValue) ? '' : `Defaults to \`${defaultValue}\`.`;
    const description = `${textOf(context, comment?.summary)} ${fallback}`.trim();
    const fields = optionSets(parameter).length > 0 ? [] : fieldNotes(context, type, `${name}.`);
    return description ? [`\`${name}\`: ${description}`, ...fields] : fields;
  });
  return list([...new Set(notes)]);
}

function options(
  context: MarkdownThemeContext,
  tables: FieldTables,
  shown: readonly SignatureReflection[],
  anchor: string,
): string {
  const byType = new Map(shown.flatMap(parametersOf).map((parameter) => [String(parameter.type), parameter]));
  const sets = [...byType.values()].flatMap((parameter) => optionSets(parameter).map((set) => ({ parameter, ...set })));
  const { name } = shown[0]!;
  const isGrouped = anchor === 'options' && groupOptions(name, sets[0]?.options ?? []).length > 0;
  const heading = (title: string): string => `### ${title} {#options-${title.toLowerCase().replace(/\W+/g, '-')}}`;

  const parts = sets.map(({ parameter, type, options }, i) => {
    if (isGrouped && i === 0) {
      return groupOptions(name, options).map((group) =>
        blocks(heading(group.title), tables.render('Option', group.options, anchor, requiredLabel(name))),
      );
    }
    return [
      isGrouped ? heading(`Alternative: ${type}`) : '',
      sets.length > 1 ? `\`${parameter.name}\` as ${codeSpan(context, parameter, String(type))}:` : '',
      tables.render('Option', options, anchor),
    ];
  });
  return blocks(...parts.flat());
}

/** Lists the events of a method such as `on<K extends keyof Events>(name: K, listener)`. */
function events(tables: FieldTables, signature: SignatureReflection, anchor: string): string {
  const names = signature.typeParameters?.[0]?.type;
  if (signature.name !== 'on' || names?.type !== 'typeOperator') return '';
  return tables.render('Field', fieldsOf(names.target, new Map()), anchor);
}

/** Shows the fields or alternatives of a result. */
function result(
  context: MarkdownThemeContext,
  tables: FieldTables,
  signature: SignatureReflection,
  anchor: string,
): string {
  const type = signature.type && awaited(signature.type);
  const target = targetOf(type);
  if (!type || !target || !isDataType(target)) return list(fieldNotes(context, type));
  const alternatives = alternativesOf(type);
  if (alternatives.length > MAX_RESULT_PARTS) return '';
  if (alternatives.length > 1) return unionTable(context, target, alternatives);
  if (target.type) return target.type.type === 'intrinsic' ? '' : codeBlock(context, target, headOf(target));
  const fields = fieldsOf(type, new Map());
  return fields.length > MAX_RESULT_PARTS ? '' : tables.render('Field', fields, anchor);
}

/** Returns a table with one row per alternative. */
export function unionTable(
  context: MarkdownThemeContext,
  owner: DeclarationReflection,
  alternatives: readonly Alternative[],
): string {
  const rows = alternatives.map(({ type, typeArguments, description }) => [
    codeSpan(context, owner, instantiated(type, typeArguments), [type, ...typeArguments.values()]),
    [textOf(context, description), ...fieldNotes(context, type)].filter(Boolean).join('<br>'),
  ]);
  return table('union-table', ['One of', 'Description'], rows);
}
