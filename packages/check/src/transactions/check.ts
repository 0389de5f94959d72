/**
 * Checks list-append histories, as in Elle (Kingsbury and Alvaro, 2020).
 *
 * The reads reveal each key's version order, and with it the dependencies between transactions. An isolation level
 * forbids certain reads and certain cycles of dependencies. Every edge holds in every execution that explains the
 * history, so a reported cycle is a real violation. Conversely, a topological order of an acyclic graph is such an
 * execution. Only snapshot isolation, which allows some cycles, needs a further search (`write-conflicts.ts`).
 */
import { type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import type { HistoryEvent } from '../history.ts';
import { cycleAnomalies } from './cycle-anomalies.ts';
import { DependencyGraph } from './dependency-graph.ts';
import { Findings } from './findings.ts';
import { findLostWrites } from './lost-writes.ts';
import { transactionsOf } from './parse.ts';
import { checkLostUpdates, checkReads } from './read-anomalies.ts';
import type { Anomaly, IsolationLevel, Transaction, TransactionOptions, TransactionVerdict } from './types.ts';
import { type KeyHistory, keyHistoriesOf } from './version-order.ts';
import { checkWriteConflicts } from './write-conflicts.ts';

/** The isolation levels, from the weakest to the strongest. */
export const ISOLATION_LEVELS: readonly IsolationLevel[] = [
  'read-committed',
  'snapshot-isolation',
  'serializable',
  'strict-serializable',
];

const ONLY_STRICT =
  'Only strict serializability forbids this. If the system may serve stale reads or lose writes, ' +
  "pass level: 'serializable', or --level serializable to dsys check.";

const OPTION_NAMES: OptionNames<TransactionOptions> = { level: true, steps: true };

/**
 * Checks whether a history of list-append transactions satisfies an isolation level. The default is strict
 * serializability, because every weaker level accepts a store that loses all its writes.
 *
 * @param history - Events whose `value` is a list of {@link ListOperation}s. An `ok` event repeats the operations of
 * its invocation, with the results of the reads.
 * @returns The verdict, with one explained example of each anomaly that was found.
 * @throws HistoryError if the history is malformed, or appends an element to a key twice.
 * @throws RangeError if an option is invalid.
 * @example
 * ```ts
 * import { checkTransactions, type HistoryEvent } from '@dsys/check';
 *
 * const history: HistoryEvent[] = [
 *   { process: 1, type: 'invoke', f: 'txn', value: [['append', 'x', 1]] },
 *   { process: 1, type: 'fail', f: 'txn' },
 *   { process: 2, type: 'invoke', f: 'txn', value: [['r', 'x', null]] },
 *   { process: 2, type: 'ok', f: 'txn', value: [['r', 'x', [1]]] },
 * ];
 * const { anomalies } = checkTransactions(history, { level: 'read-committed' });
 * console.log(anomalies[0]?.title); // → aborted read
 * ```
 */
export function checkTransactions(
  history: readonly HistoryEvent[],
  options: TransactionOptions = {},
): TransactionVerdict {
  const settings = settingsOf(options);
  const { level } = settings;
  const transactions = transactionsOf(history);
  const counts = { ok: 0, fail: 0, info: 0 };
  for (const { outcome } of transactions) counts[outcome]++;

  const keys = keyHistoriesOf(transactions);
  const { anomalies, isComplete } = findAnomalies(transactions, keys, new Set(), settings);
  const lost = findLostWrites(keys, level === 'strict-serializable');
  if (anomalies.length === 0) {
    const warnings = lost === null ? [] : [lost.anomaly];
    return { verdict: isComplete && counts.ok > 0 ? 'ok' : 'unknown', level, counts, anomalies, warnings };
  }

  // One lost write causes cycles of many kinds, which would hide their cause. Report only those on other keys.
  const reported = lost?.isCorroborated
    ? [lost.anomaly, ...findAnomalies(transactions, keys, lost.keys, settings).anomalies]
    : anomalies;

  // Cycles are first searched without the real-time order, so any violation of serializability is among the anomalies.
  const isSerializable = anomalies.every(({ name }) => name.endsWith('-realtime'));
  const explained = isSerializable ? reported.map(withLevelAdvice) : reported;
  return { verdict: 'illegal', level, counts, anomalies: explained, warnings: [] };
}

function withLevelAdvice(anomaly: Anomaly): Anomaly {
  return { ...anomaly, explanation: [...anomaly.explanation, ONLY_STRICT] };
}

function settingsOf(options: TransactionOptions): Required<TransactionOptions> {
  const given = resolveOptions('checkTransactions', options, OPTION_NAMES);
  const { level = 'strict-serializable', steps = 50_000_000 } = given;
  if (!ISOLATION_LEVELS.includes(level)) throw outOfRange('level', `one of ${ISOLATION_LEVELS.join(', ')}`, level);
  if (!Number.isInteger(steps) || steps < 1) throw outOfRange('steps', 'a positive integer', steps);
  return { level, steps };
}

/** @param excluded - Keys that contribute no dependencies. Their reads are still checked. */
function findAnomalies(
  transactions: readonly Transaction[],
  keys: readonly KeyHistory[],
  excluded: ReadonlySet<KeyHistory>,
  { level, steps }: Required<TransactionOptions>,
): { anomalies: Anomaly[]; isComplete: boolean } {
  const findings = new Findings();
  const ordered: KeyHistory[] = [];
  for (const key of keys) {
    const isValid = checkReads(key, findings);
    if (isValid && !excluded.has(key)) ordered.push(key);
    if (level !== 'read-committed') checkLostUpdates(key, findings);
  }

  const graph = new DependencyGraph(transactions, ordered, level === 'strict-serializable');
  const components = graph.edges.cyclicComponents();
  const anomalies = [...findings.anomalies, ...cycleAnomalies(graph, components.flat(), level)];
  if (anomalies.length > 0 || level !== 'snapshot-isolation') return { anomalies, isComplete: true };

  const isComplete = checkWriteConflicts(graph, components, steps, findings);
  return { anomalies: findings.anomalies, isComplete };
}
