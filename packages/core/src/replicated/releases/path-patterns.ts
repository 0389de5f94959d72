/** Paths that can stand for many values, such as `state.users[*].name`. The errors of a dry run and `discards` use them. */

/** Every item of an array or `Set`, every value of a `Map`, or every property of an object that is used as a dictionary. */
export const ITEMS: unique symbol = Symbol('[*]');
/** Every key of a `Map` or dictionary. */
export const KEYS: unique symbol = Symbol('.keys()');
/** The fields of an object that has too many for a pattern each. */
export const OTHER_FIELDS: unique symbol = Symbol('[*]');

export type Step = string | typeof ITEMS | typeof KEYS | typeof OTHER_FIELDS;
export type PathPattern = readonly Step[];

const STEP = /\[\*\]|\.keys\(\)|\.([A-Za-z_$][\w$]*)|\[("(?:[^"\\]|\\.)*")\]/gy;

export const isIdentifier = (key: string): boolean => /^[A-Za-z_$][\w$]*$/.test(key);

/** A backtick would end the code in a message. */
export const quoted = (key: string): string => JSON.stringify(key).replaceAll('`', '\\u0060');

export const expressionOf = (pattern: PathPattern): string => `state${pattern.map(textOf).join('')}`;

function textOf(step: Step): string {
  if (typeof step === 'symbol') return step.description!;
  return isIdentifier(step) ? `.${step}` : `[${quoted(step)}]`;
}

/** The inverse of {@link expressionOf}. Returns null if the text is no path. */
export function parsePattern(text: string): PathPattern | null {
  const matches = [...text.slice('state'.length).matchAll(STEP)];
  if (text !== `state${matches.map(([step]) => step).join('')}`) return null;

  try {
    return matches.map(([step, name, json]) => name ?? (json ? JSON.parse(json) : step === '[*]' ? ITEMS : KEYS));
  } catch {
    return null;
  }
}

/** Whether a path is one of these, or lies below one. In them, `[*]` matches any step. */
export const isCovered = (path: PathPattern, patterns: readonly PathPattern[]): boolean =>
  patterns.some(
    (pattern) => pattern.length <= path.length && pattern.every((step, i) => step === ITEMS || step === path[i]),
  );
