/** Parses what a reader types into a widget. */

/** Splits text at spaces and commas, and drops the punctuation that ends a sentence. Paths and addresses stay whole. */
export const wordsOf = (text: string): string[] =>
  text
    .split(/[\s,;]+/)
    .map((word) => word.replace(/[.:!?]+$/, ''))
    .filter((word) => word !== '');

/** Reads an integer from 1 to `max`, with optional thousands separators. Returns undefined for any other text. */
export function countOf(text: string, max: number): number | undefined {
  if (!/^(\d+|\d{1,3}([\s,._]\d{3})+)$/.test(text.trim())) return undefined;
  const count = Number(text.replace(/\D/g, ''));
  return count >= 1 && count <= max ? count : undefined;
}

/** Truncates a word, so that a sentence about it fits the widget's reserved height. */
export const shortened = (word: string): string => word.replace(/^(.{12}).{2,}$/u, '$1…');
