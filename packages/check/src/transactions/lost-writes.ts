/**
 * Finds acknowledged appends that are missing from the last read of their key, although that read began later.
 *
 * Such a read may only be stale, which the dependency graph explains better. Lost writes therefore replace cycles
 * only if there is further evidence for at least one of them.
 */
import { Findings } from './findings.ts';
import { label, quote, readText } from './text.ts';
import type { Anomaly } from './types.ts';
import { type Append, isPrefix, type KeyHistory, orderOf, UNREAD } from './version-order.ts';

export interface LostWrites {
  readonly anomaly: Anomaly;
  /** The keys that lost an append. */
  readonly keys: ReadonlySet<KeyHistory>;
  /** Whether there is evidence beyond the last reads. */
  readonly isCorroborated: boolean;
}

/** @param isStrict - Whether stale reads are forbidden. If so, an append that was never read is evidence enough. */
export function findLostWrites(keys: readonly KeyHistory[], isStrict: boolean): LostWrites | null {
  const suspects = keys
    .map((history) => ({ history, missing: missingFromLastRead(history) }))
    .filter(({ missing }) => missing.length > 0);
  if (suspects.length === 0) return null;

  const isCorroborated = suspects.some(
    ({ history, missing }) =>
      continuedWithout(history, missing) || (isStrict && missing.some(({ position }) => position === UNREAD)),
  );

  const findings = new Findings();
  for (const { history, missing } of suspects) {
    const read = history.reads.at(-1)!;
    for (const { transaction, element } of missing) {
      findings.add(
        'lost-write',
        [transaction, read.transaction],
        `${label(transaction)} appended ${quote(element)} to key ${quote(history.key)}, and completed before ${label(read.transaction)} began.`,
        `${readText(history.key, read)}, without ${quote(element)}. This is the last read of that key.`,
      );
    }
  }

  return { anomaly: findings.anomalies[0]!, keys: new Set(suspects.map(({ history }) => history)), isCorroborated };
}

function missingFromLastRead({ appends, reads }: KeyHistory): Append[] {
  const read = reads.at(-1);
  if (read === undefined) return [];
  const present = new Set(read.list);
  return [...appends.values()].filter(
    ({ transaction, element }) => transaction.end < read.transaction.start && !present.has(element),
  );
}

/** Whether the last read is not simply an old version: the list has forked, or has a newer append in place of a missing one. */
function continuedWithout(history: KeyHistory, missing: readonly Append[]): boolean {
  const { list } = history.reads.at(-1)!;
  if (!isPrefix(list, orderOf(history))) return true;
  const newest = history.appends.get(list.at(-1)!)?.transaction.start ?? 0;
  return missing.some(({ transaction, position }) => position === UNREAD && transaction.end < newest);
}
