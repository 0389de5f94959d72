/**
 * Looks for places in a query's source text where a record can reach code that the text does not show. A call counts unless
 * it is evidently a built-in function, or a built-in method of one of the query's own values, with its callback written in
 * place. What only looks like a call, as in a comment, counts too, which only keeps that query in a transaction.
 */
import { declaredNames, withoutGroups } from './source-text.js';

/** The start of a method or function, up to its parameters. */
const HEADER = /^[\w$\s]*(?=\()/;
/** The chain of names at the end of a text, such as `books.values`. After a call or a literal, it starts with a dot. */
const CALLEE = /(?:\.\s*)?(?:[\w$]+\s*\??\.\s*)*[\w$]+$/;
const INDEX = /(?<=[\w$\]])\[[^[\]]*\]/g;
const TEMPLATE = /([\w$]+|[)\]])?\s*`[^`]*`/g;

const KEYWORD = /^(?:if|else|for|while|switch|case|catch|return|throw|typeof|void|of|in|function)$/;
const BUILT_IN_FUNCTION =
  /^(?:Boolean|Number|String|BigInt|parse(?:Int|Float)|is(?:NaN|Finite)|Array|Map|Set|Date|RegExp|(?:Type|Range)?Error|(?:Math|Number|Date|Array|JSON)\.\w+|(?:Object|Map)\.(?:keys|values|entries|fromEntries|hasOwn|is|groupBy))$/;
const BUILT_IN_PROTOTYPES: readonly object[] = [
  Array.prototype,
  Map.prototype,
  Set.prototype,
  String.prototype,
  Number.prototype,
  Date.prototype,
  RegExp.prototype,
];

const HAS_FIRST_CALLBACK =
  /\.(?:forEach|map|flatMap|filter|find\w*|some|every|reduce\w*|sort|toSorted|getOrInsertComputed)$/;
const HAS_SECOND_CALLBACK = /\.(?:from|groupBy|stringify)$/;
/** An argument, without its brackets, that is absent or no outside function. */
const VISIBLE_CALLBACK = /^\s*(?:[\w$]*\s*=>|function\b|(?:Boolean|Number|String|null|)\s*$)/;

export function hasOutsideCall(source: string): boolean {
  const ownNames = declaredNames(source);
  const text = source.replace(HEADER, '').replaceAll('...', ' ');
  const isTagged = ([, tag]: RegExpExecArray): boolean => tag !== undefined && !KEYWORD.test(tag);
  const isOutside = ({ index }: RegExpExecArray): boolean =>
    !isVisibleCall(text.slice(0, index).trimEnd(), text.slice(index + 1), ownNames);

  return [...text.matchAll(TEMPLATE)].some(isTagged) || [...text.matchAll(/\(/g)].some(isOutside);
}

/** Judges an opening parenthesis by the text before and after it. */
function isVisibleCall(before: string, after: string, ownNames: readonly string[]): boolean {
  if (/[)\].]$/.test(before)) return false;

  const callee = CALLEE.exec(before.replace(INDEX, ''))?.[0].replace(/[\s?]/g, '');
  if (callee === undefined || KEYWORD.test(callee)) return true;

  const [first, second = ''] = withoutGroups(after).split(')')[0]!.split(',');
  if (HAS_FIRST_CALLBACK.test(callee) && !VISIBLE_CALLBACK.test(first!)) return false;
  if (HAS_SECOND_CALLBACK.test(callee) && !VISIBLE_CALLBACK.test(second)) return false;
  return BUILT_IN_FUNCTION.test(callee) || isBuiltInMethod(callee, ownNames);
}

function isBuiltInMethod(callee: string, ownNames: readonly string[]): boolean {
  const [receiver, ...path] = callee.split('.');
  const method = path.at(-1);
  if (method === undefined || (receiver !== '' && !ownNames.includes(receiver!))) return false;
  return BUILT_IN_PROTOTYPES.some((prototype) => Object.hasOwn(prototype, method));
}
