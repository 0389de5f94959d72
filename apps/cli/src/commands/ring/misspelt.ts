import { distance } from 'fastest-levenshtein';

/** The fields that affect placement, each with the maximum edit distance that counts as a typo. */
const FIELDS = [
  ['weight', 2],
  ['zone', 1],
] as const;

/**
 * Finds the first misspelt field, such as `wieght`, with its right name. Otherwise it would be ignored silently, as all
 * unknown fields are.
 */
export function misspelt(fields: readonly string[]): { readonly written: string; readonly meant: string } | undefined {
  for (const [meant, mostWrong] of FIELDS) {
    if (fields.includes(meant)) continue;
    const written = fields.find((field) => {
      const low = field.toLowerCase();
      return low[0] === meant[0] && distance(low, meant) <= mostWrong;
    });
    if (written !== undefined) return { written, meant };
  }
  return undefined;
}
