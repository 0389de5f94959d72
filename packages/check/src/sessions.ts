/** Session guarantees (Terry et al., *Session Guarantees for Weakly Consistent Replicated Data*, 1994). */
import { type OptionNames, resolveOptions } from '@dsys/codec';
import { type HistoryEvent, type Operation, operationsOf } from './history.ts';

const OPTION_NAMES: OptionNames<SessionOptions> = { version: true };

/** Options of {@link sessionGuarantees}. */
export interface SessionOptions {
  /**
   * Returns the version that an operation read or wrote, or null if it has none.
   *
   * @defaultValue the number that was read or written
   */
  readonly version?: (operation: Operation) => number | null;
}

/** A read that returned an older version than its session had already written or read. */
export interface SessionViolation {
  readonly guarantee: 'read-your-writes' | 'monotonic-reads';
  /** The earlier write or read in the session. */
  readonly earlier: Operation;
  /** The stale read. */
  readonly later: Operation;
}

/**
 * Returns all violations of read-your-writes and monotonic reads, in invocation order. Each process is a session. The
 * written values must be increasing numbers, unless you pass `version`.
 *
 * @example
 * ```ts
 * import { type HistoryEvent, sessionGuarantees } from '@dsys/check';
 *
 * declare const history: HistoryEvent[];
 * for (const { guarantee, later } of sessionGuarantees(history)) console.log(guarantee, later.id);
 * ```
 */
export function sessionGuarantees(history: readonly HistoryEvent[], options: SessionOptions = {}): SessionViolation[] {
  const { version = versionOf } = resolveOptions('sessionGuarantees', options, OPTION_NAMES);
  const breaches: SessionViolation[] = [];
  const written = new Map<string, { operation: Operation; version: number }>();
  const read = new Map<string, { operation: Operation; version: number }>();
  for (const operation of operationsOf(history)) {
    const found = operation.end === Number.POSITIVE_INFINITY ? null : version(operation);
    if (found === null) continue;

    const session = JSON.stringify([operation.process, operation.key]);
    if (!isRead(operation)) {
      if (found > (written.get(session)?.version ?? Number.NEGATIVE_INFINITY)) {
        written.set(session, { operation, version: found });
      }
      continue;
    }

    const lastWritten = written.get(session);
    if (lastWritten !== undefined && found < lastWritten.version) {
      breaches.push({ guarantee: 'read-your-writes', earlier: lastWritten.operation, later: operation });
    }

    const lastRead = read.get(session);
    if (lastRead !== undefined && found < lastRead.version) {
      breaches.push({ guarantee: 'monotonic-reads', earlier: lastRead.operation, later: operation });
    } else {
      read.set(session, { operation, version: found });
    }
  }
  return breaches;
}

const isRead = ({ f }: Operation): boolean => f === 'read' || f === 'get';

function versionOf(operation: Operation): number | null {
  const value = isRead(operation) ? (operation.output ?? 0) : operation.input;
  return typeof value === 'number' ? value : null;
}
