/** Describes missing paths, and writes the code that adds them. */
import { builtInClassOf } from '@dsys/codec';
import { isObject } from '../../values/cbor/format.ts';
import { shortened } from '../../values/difference.ts';
import { expressionOf, isIdentifier, quoted } from './path-patterns.ts';
import type { MissingPath } from './state-paths.ts';

const MAX_LISTED = 10;
/** With the rest of its warning, the code must fit in the 2,000 characters that the CLI shows. */
const MAX_CODE_LENGTH = 700;
const MAX_LITERAL_DEPTH = 2;
/** It replaces a large value, and any text, because text may be a secret. */
const PLACEHOLDER = 'INITIAL_VALUE';

/** Describes the first few items, and counts the rest. */
export const listSome = <T>(items: readonly T[], describe: (item: T) => string): string =>
  items.slice(0, MAX_LISTED).map(describe).join(', ') +
  (items.length > MAX_LISTED ? ` and ${items.length - MAX_LISTED} more` : '');

/** Returns a list such as `state.limits.daily, the Map state.users`. */
export const listPaths = (paths: readonly MissingPath[]): string =>
  listSome(paths, ({ keys, className, found }) => {
    const expression = shortened(expressionOf(keys));
    if (found === 'another class') return `the ${className} ${expression}`;
    if (found === 'undefined in text') return `${expression} (now a text with "undefined")`;
    return found === 'NaN' ? `${expression} (now NaN)` : expression;
  });

/**
 * Returns statements that add all of the paths to `state`. They never overwrite data with an initial value. Returns null
 * if they are too long for a message, or if an assignment would set a prototype.
 */
export function statementsFor(paths: readonly MissingPath[]): string | null {
  const code = paths.map(statementFor).join(' ');
  return code.length > MAX_CODE_LENGTH || code.includes('__proto__') ? null : code;
}

function statementFor({ keys, found, initialValue }: MissingPath): string {
  const [target, literal] = [expressionOf(keys), literalOf(initialValue, 0)];
  if (found === 'another class') return `${target} = CONVERT(${target});`;
  if (found === 'NaN') return `if (!Number.isFinite(${target})) ${target} = ${literal};`;
  if (found === 'undefined in text') return `${target} = String(${target}).replace('undefined', ${literal});`;

  // `??=` would find the inherited value of a name such as `constructor`.
  const key = keys.at(-1)!;
  if (key in Object.prototype) {
    return `if (!Object.hasOwn(${expressionOf(keys.slice(0, -1))}, ${quoted(key)})) ${target} = ${literal};`;
  }

  // `||=` also resets a counter that becomes NaN before the statement is deployed.
  return `${target} ${initialValue === 0 ? '||=' : '??='} ${literal};`;
}

function literalOf(value: unknown, depth: number): string {
  if (typeof value === 'string') return value === '' ? "''" : PLACEHOLDER;
  if (typeof value === 'bigint') return `${value}n`;
  if (!isObject(value)) return String(value);

  const className = builtInClassOf(value);
  if (className === 'Array' && (value as unknown[]).length === 0) return '[]';
  if ((className === 'Map' || className === 'Set') && (value as Set<unknown>).size === 0) return `new ${className}()`;
  if (className !== 'Object' || depth === MAX_LITERAL_DEPTH || Object.keys(value).length > MAX_LISTED) {
    return PLACEHOLDER;
  }

  const fields = Object.entries(value).map(
    ([key, field]) => `${isIdentifier(key) ? key : quoted(key)}: ${literalOf(field, depth + 1)}`,
  );
  return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
}
