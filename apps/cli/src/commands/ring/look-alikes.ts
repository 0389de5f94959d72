/** Finds names that differ only in their spelling, such as `East` and `east`. A ring treats them as unrelated. */
import type { Context } from '../../shared/context.ts';
import { inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import type { NodeList } from './node-list.ts';

/** Returns one form for strings that differ only in case, surrounding spaces, a final dot or Unicode normalization. */
export const foldedOf = (text: string): string => text.normalize('NFKC').trim().toLowerCase().replace(/\.$/, '');

/** Reports the first two IDs and the first two zones that look alike, and returns the messages. */
export function checkLookAlikes(context: Context, list: NodeList): string[] {
  const names = { nodes: list.nodes.map(({ id }) => id), zones: list.nodes.map(({ zone = '' }) => zone) };
  return (['nodes', 'zones'] as const).flatMap((what) => {
    const pair = lookAlikes(names[what]);
    return pair === undefined ? [] : [reportLookAlikes(context, list, what, pair)];
  });
}

/**
 * Throws an input error for a list that a person wrote. A program would use the names of an exact list as they are, so
 * they only cause a note, whose text is returned.
 */
export function reportLookAlikes(
  context: Context,
  { source, reading }: NodeList,
  what: 'nodes' | 'zones',
  [one, other]: readonly [string, string],
): string {
  const pair = `${source}: "${showText(one)}" and "${showText(other)}"`;
  if (!reading.isExact) {
    throw inputError(
      `${pair} look alike, but would be two ${what}`,
      `Use one spelling. If they are two ${what}, list the nodes as JSON.`,
    );
  }

  const message = `${pair} are two ${what}`;
  context.note(message);
  return message;
}

function lookAlikes(texts: readonly string[]): readonly [string, string] | undefined {
  const seen = new Map<string, string>();
  for (const text of texts) {
    const folded = foldedOf(text);
    const before = seen.get(folded);
    if (before !== undefined && before !== text) return [before, text];
    seen.set(folded, text);
  }
  return undefined;
}
