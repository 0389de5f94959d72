/**
 * Looks for writes in a query's source text, including the branches that no call has taken yet. A write counts unless its
 * target is evidently an object that the query has created. The search knows no grammar, so it also finds writes in comments
 * and strings, which only keeps that query in a transaction.
 */
import { declaredNames, openingOf, withoutGroups } from './source-text.js';

const ASSIGNMENT = /(?:\.[\w$]+|[\]}])\s*(?:\+\+|--|(?:[-+*/%&|^]|\*\*|<<|>>>?|&&|\|\||\?\?)?=(?![=>]))/g;
const WRITING_METHOD =
  /\??\.(?:push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin|set\w*|add|delete|clear|getOrInsert\w*)\s*\(/g;
const OTHER_WRITE = /\bdelete\s|(?:\+\+|--)[\w$]+[.[]|\b(?:Object\.(?:assign|define\w+)|Reflect\.\w+)\s*\(/;

/** The end of a callee that returns a new array or object. */
const CREATOR =
  /(?:\.(?:filter|map|flatMap|slice|concat|from|fromEntries|entries|keys|values|split|to[A-Z]\w*)|\bnew \w+)$/;
const DECLARATION = /\b(?:const|let|var)\s*$/;

export function hasVisibleWrite(source: string): boolean {
  const targetOfAssignment = ({ 0: text, index }: RegExpExecArray): string =>
    source.slice(0, text.startsWith('.') ? index : openingOf(source, index));
  const targets = [
    ...Array.from(source.matchAll(ASSIGNMENT), targetOfAssignment).filter((before) => !DECLARATION.test(before)),
    ...Array.from(source.matchAll(WRITING_METHOD), ({ index }) => source.slice(0, index)),
  ];
  return OTHER_WRITE.test(source) || !targets.every((before) => endsWithNewObject(before.trimEnd()));
}

/** Whether the text ends with a literal, a call that creates an object, or a constant that holds one of those. */
function endsWithNewObject(text: string): boolean {
  if (/[)\]}]$/.test(text)) {
    const before = text.slice(0, openingOf(text, text.length - 1));
    return text.endsWith(')') ? CREATOR.test(before) : !/[\w$)\].]$/.test(before);
  }

  const name = /(?<![\w$.])\w+$/.exec(text)?.[0];
  if (declaredNames(text).filter((declared) => declared === name).length !== 1) return false;

  const value = new RegExp(`\\bconst ${name} ?=([^;]*);`).exec(text)?.[1];
  return value !== undefined && !/\?|\|\||&&/.test(withoutGroups(value)) && endsWithNewObject(value.trim());
}
