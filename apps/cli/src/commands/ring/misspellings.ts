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
export function misspelt(
  fields: readonly string[],
): { readonly written: string; readonly intended: string } | undefined {
  for (const [intended, maxDistance] of FIELDS) {
    if (fields.includes(intended)) continue;
    const written = fields.find((field) => {
      const low = field.toLowerCase();
      return low[0] === intended[0] && distance(low, intended) <= maxDistance;
    });
    if (written !== undefined) return { written, intended };
  }
  return undefined;
}
