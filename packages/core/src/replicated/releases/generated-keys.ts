/**
 * Distinguishes a field from a generated key, as in `state: { users: { [randomUUID()]: admin } }`. Such a key changes with every
 * start, so the cluster's state never has it, and no migration could add it.
 */
import type { Handlers } from '../definition.ts';

/** Words with hyphens, or an identifier with at most one short number: `daily-limit`, `nextInvoice`, `sha256`, `v2Orders`. */
const NAME = /^\p{L}+(?:-\p{L}+)+$|^[\p{L}_$]+(?:\d{1,3}(?:\p{Lu}\p{Ll}+)*)?$/u;

/** Whether a key has the form of a name. A generated one can have it too, by chance or because it is a host's name. */
export const looksLikeName = (key: string): boolean => NAME.test(key);

/**
 * Whether a new key of the initial state is a field. One that a command or query has in its source text cannot be generated.
 *
 * @param mayBeRegenerated - Whether another key has disappeared, as it does when unchanged code generates one.
 */
export function isFieldName(key: string, handlers: Handlers, mayBeRegenerated: boolean): boolean {
  return handlers.sourceWords().has(key) || (!mayBeRegenerated && looksLikeName(key));
}

/** Returns a function that lists the identifiers in the source text of these functions, including comments and strings. */
export function sourceWordsOf(functions: readonly unknown[]): () => ReadonlySet<string> {
  let words: Set<string> | undefined;
  return () => (words ??= new Set(functions.join('\n').match(/(?<![\w$])[A-Za-z_$][\w$]*/g)));
}
