/** Prints signatures and types as TypeScript, in HTML whose type names are links. A fenced code block cannot have links. */
import {
  type DeclarationReflection,
  type ParameterReflection,
  type Reflection,
  ReflectionKind,
  type SignatureReflection,
  type SomeType,
} from 'typedoc';
import type { MarkdownThemeContext } from 'typedoc-plugin-markdown';
import { awaited, distinctNameOf, targetOf, typesUsedBy } from './symbols.ts';

/** A longer declaration gets one line per parameter or alternative. */
const MAX_LINE_LENGTH = 90;

/** Returns code as a block. Its names are looked up among the types that `owner` uses. */
export function codeBlock(context: MarkdownThemeContext, owner: Reflection, code: string): string {
  return `<pre class="declaration"><code>${linked(context, typesUsedBy(owner), code)}</code></pre>`;
}

/** Like `codeBlock`, for a sentence or a table cell. */
export function codeSpan(
  context: MarkdownThemeContext,
  owner: Reflection,
  code: string,
  typeArguments: readonly SomeType[] = [],
): string {
  // Markdown also interprets these characters between HTML tags.
  const html = linked(context, typesUsedBy(owner, typeArguments), code).replace(
    /[{[*_`\\]/g,
    (char) => `&#${char.charCodeAt(0)};`,
  );
  return `<code class="declaration">${html}</code>`;
}

function linked(context: MarkdownThemeContext, used: Iterable<Reflection>, code: string): string {
  const types = new Map([...used].map((type) => [distinctNameOf(type), type]));
  const escaped = code.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  return escaped.replace(/"[^"]*"|(?:\blean\.)?[\w$]+/g, (word) => {
    if (word.startsWith('"')) return `<span>${word}</span>`;
    const type = types.get(word);
    if (type === undefined || type === context.page.model || !context.router.hasUrl(type)) return word;
    return `<a href="${context.urlTo(type).replace('.md', '.html')}">${word}</a>`;
  });
}

/** Returns the parameters that a caller passes. */
export function parametersOf({ parameters = [] }: SignatureReflection): ParameterReflection[] {
  return parameters.filter(({ name }) => name !== 'this');
}

/** Returns a call without types, such as `Ring.of(nodes, options?)`. */
export function callOf(signature: SignatureReflection): string {
  return `${calleeOf(signature)}(${parametersOf(signature).map(parameterName).join(', ')})`;
}

/** Returns a signature. It only names the type parameters, because callers rarely write them. */
export function signatureOf(signature: SignatureReflection): string {
  const { parent, type } = signature;
  const keyword = parent.kindOf(ReflectionKind.Function) ? 'function ' : parent.flags.isAbstract ? 'abstract ' : '';
  const isFactory = isInheritableFactory(signature);
  const head = `${keyword}${calleeOf(signature)}${isFactory ? '' : typeParameterNames(signature)}`;
  const result = isFactory ? parent.parent!.name : type;
  const list = parametersOf(signature).map((parameter) => `${parameterName(parameter)}: ${parameter.type}`);
  const oneLine = `${head}(${list.join(', ')}): ${result}`;
  const fits = oneLine.length <= MAX_LINE_LENGTH || list.length === 0;
  return fits ? oneLine : `${head}(\n  ${list.join(',\n  ')},\n): ${result}`;
}

/** Returns a function's call and the name of its result, such as `replicate(options): Promise<Service>`. */
export function shortSignatureOf(signature: SignatureReflection): string {
  const names = parametersOf(signature)
    .filter((parameter) => !isOverloadGuard(parameter))
    .map(parameterName);
  const call = `${calleeOf(signature)}(${names.join(', ')})`;
  const result = signature.type && awaited(signature.type);
  if (result?.type !== 'reference' && result?.type !== 'intrinsic') return call;
  return `${call}: ${result === signature.type ? result.name : `Promise<${result.name}>`}`;
}

/** Returns whether a parameter takes no argument, and only selects the overload that a compile error describes. */
export function isOverloadGuard({ type }: ParameterReflection): boolean {
  return type?.type === 'reference' && type.name === 'OverloadFor';
}

/** Returns whether a signature has the form `static f<T>(this: Constructor<T>): T`, which returns its own class. */
export function isInheritableFactory({ parent, parameters, typeParameters, type }: SignatureReflection): boolean {
  return parent.flags.isStatic && parameters?.[0]?.name === 'this' && String(type) === typeParameters?.[0]?.name;
}

/** Returns the declaration of a property, accessor or constant. */
export function variableOf(symbol: DeclarationReflection): string {
  const { name, flags, getSignature, setSignature, defaultValue, type = getSignature?.type } = symbol;
  if (symbol.kindOf(ReflectionKind.Variable)) {
    const addsValue = defaultValue !== undefined && defaultValue !== '...' && type?.type !== 'literal';
    return `const ${name}: ${type}${addsValue ? ` = ${defaultValue}` : ''}`;
  }
  const isReadonly = flags.isReadonly || (getSignature !== undefined && setSignature === undefined);
  return `${flags.isStatic ? 'static ' : ''}${isReadonly ? 'readonly ' : ''}${name}${flags.isOptional ? '?' : ''}: ${type}`;
}

/** Returns the declaration of a class, interface or type alias, without its named members. */
export function headOf(symbol: DeclarationReflection): string {
  const { type, flags, extendedTypes, implementedTypes } = symbol;
  const name = symbol.name + typeParameterNames(symbol);
  if (symbol.kindOf(ReflectionKind.TypeAlias)) {
    const oneLine = `type ${name} = ${type ?? '{ … }'}`;
    const fits = oneLine.length <= MAX_LINE_LENGTH || type?.type !== 'union';
    return fits
      ? oneLine
      : [`type ${name} =`, ...type.types.map((part) => part.stringify('unionElement'))].join('\n  | ');
  }
  const clause = (keyword: string, types?: SomeType[]): string =>
    types ? ` ${keyword} ${types.map(supertypeOf).join(', ')}` : '';
  const kind = symbol.kindOf(ReflectionKind.Class) ? `${flags.isAbstract ? 'abstract ' : ''}class` : 'interface';
  const unnamed = [
    ...(symbol.signatures ?? []).map(signatureOf),
    ...(symbol.indexSignatures ?? []).map(({ parameters, type }) => `[key: ${parameters![0]!.type}]: ${type}`),
  ];
  const body = unnamed.length > 0 ? ` {\n  ${unnamed.join(';\n  ')};\n}` : '';
  return `${kind} ${name}${clause('extends', extendedTypes)}${clause('implements', implementedTypes)}${body}`;
}

/** Returns an entry of an `extends` or `implements` clause. */
function supertypeOf(type: SomeType): string {
  const target = targetOf(type);
  return target ? String(type).replace(target.name, distinctNameOf(target)) : String(type);
}

function calleeOf(signature: SignatureReflection): string {
  const { parent, name } = signature;
  if (signature.kindOf(ReflectionKind.ConstructorSignature)) return `new ${name}`;
  if (parent.kindOf(ReflectionKind.Interface | ReflectionKind.TypeLiteral)) return '';
  return `${parent.flags.isStatic ? `${parent.parent!.name}.` : ''}${name}${parent.flags.isOptional ? '?' : ''}`;
}

function parameterName({ name, flags, defaultValue }: ParameterReflection): string {
  return `${name}${flags.isOptional || defaultValue ? '?' : ''}`;
}

function typeParameterNames({ typeParameters = [] }: SignatureReflection | DeclarationReflection): string {
  return typeParameters.length > 0 ? `<${typeParameters.map(({ name }) => name).join(', ')}>` : '';
}
