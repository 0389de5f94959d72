/**
 * Prepares tables for phones. A table that is too wide gets the class `stacked`, and its cells get their column's heading
 * as `data-label`, so that `style/tables.css` can show each row as a block.
 */
import type { MarkdownRenderer } from 'vitepress';

/** The number of characters that fit on one line at 360 px. */
const LINE_LENGTH = 40;
/** The space between two columns, in characters. */
const GAP = 2;
/** The narrowest column in which wrapped prose is readable, in characters. */
const MIN_PROSE_LENGTH = 24;

const TAG = /<[^>]*>/g;

/** Returns whether a table, given as the texts of its rows, is readable as columns on a phone. */
export function fitsPhone(rows: readonly (readonly string[])[]): boolean {
  const [headings = [], ...body] = rows;
  const longestWord = (text: string): number => Math.max(...text.split(' ').map(({ length }) => length));
  const widthOf = (cell: string): number => Math.max(longestWord(cell), Math.min(cell.length, MIN_PROSE_LENGTH));
  const widths = headings.map((heading, i) => Math.max(longestWord(heading), ...body.map((row) => widthOf(row[i]!))));
  return widths.reduce((sum, width) => sum + width + GAP, -GAP) <= LINE_LENGTH;
}

/** The markdown-it plugin. */
export function stackedTables(md: MarkdownRenderer): void {
  md.core.ruler.push('stacked_tables', ({ tokens }) => {
    for (const [start, table] of tokens.entries()) {
      if (table.type !== 'table_open') continue;
      const rows: { cell: typeof table; text: string }[][] = [];
      for (let i = start; tokens[i]!.type !== 'table_close'; i++) {
        const { type, children } = tokens[i]!;
        if (type === 'tr_open') rows.push([]);
        if (type !== 'inline') continue;
        const parts = children!.map(({ type, content }) =>
          type === 'html_inline' ? content.replace(TAG, '') : content,
        );
        rows.at(-1)!.push({ cell: tokens[i - 1]!, text: parts.join('') });

        // A screen reader must not announce an empty corner as a column's heading.
        if (parts.length === 0) for (const token of [tokens[i - 1]!, tokens[i + 1]!]) token.tag = 'td';
      }
      if (fitsPhone(rows.map((row) => row.map(({ text }) => text)))) continue;
      table.attrJoin('class', 'stacked');
      const [headings = [], ...body] = rows;
      for (const row of body)
        for (const [i, { cell, text }] of row.entries()) {
          // The first cell is the row's title. It needs a label only if it has no letters, as in "10 %".
          const needsLabel = i > 0 || !/\p{L}/u.test(text);
          if (needsLabel && headings[i]!.text) cell.attrSet('data-label', headings[i]!.text);
        }
    }
  });
}
