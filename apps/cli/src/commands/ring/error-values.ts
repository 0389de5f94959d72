/**
 * A spreadsheet's error values begin with `#`, like comments. As a comment, one in place of a weight would silently give
 * its node the weight 1.
 */
import type { Fail, WrittenLine } from './listing.js';

/** The values that ERROR.TYPE numbers (https://support.google.com/docs/answer/3238305), and two of Excel's array formulas. */
const ERROR_VALUE = /^#(?:N\/A|NAME\?|(?:NULL|DIV\/0|VALUE|REF|NUM|SPILL|CALC)!)(?=$|[\s,;])/;

export interface ErrorCell {
  readonly value: string;
  readonly column: number;
}

/** Returns the cell at which a line was cut off, if its comment is really an error value. */
export function errorCellOf({ text, comment = '' }: WrittenLine, separator: string | RegExp): ErrorCell | undefined {
  const [value] = ERROR_VALUE.exec(comment.trim()) ?? [];
  if (value === undefined) return undefined;

  // The text has no quotes, because a line with quotes before its `#` has no comment.
  const cells = (text + comment.slice(0, comment.indexOf('#'))).split(separator);
  return cells.at(-1)!.trim() === '' ? { value, column: cells.length - 1 } : undefined;
}

/** If the weight is the first column, an error value would turn its whole row into a comment. */
export function checkFirstColumn(lines: readonly WrittenLine[], header: WrittenLine | undefined, fail: Fail): void {
  if (!/^"?weight"?[\s,;]/i.test(header?.text ?? '')) return;
  for (const { where, text } of lines) {
    const [value] = ERROR_VALUE.exec(text) ?? [];
    if (value !== undefined) throw hiddenWeight(fail, where, value);
  }
}

export const hiddenWeight = (fail: Fail, where: string, value: string): Error =>
  fail(
    `${where}: the weight can't be read, because ${value} is a spreadsheet's error value`,
    'Correct the cell. If it is a comment, put a space after the #.',
  );
