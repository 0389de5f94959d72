/** Converts events to transactions, and rejects a history that is not a list-append history. */
import { HistoryError, type HistoryEvent, pairEvents } from '../history.ts';
import type { ListOperation, Transaction } from './types.ts';

/** Returns the transactions in invocation order, including the failed ones. */
export function transactionsOf(history: readonly HistoryEvent[]): Transaction[] {
  const transactions: (Transaction & { id: number })[] = [];
  pairEvents(history, ({ process, value }, start, completion, at) => {
    const invoked = operationsIn(value, start);
    if (completion?.type === 'ok') {
      const operations = operationsIn(completion.value, at);
      if (!isCompletionOf(invoked, operations)) {
        throw new HistoryError(
          'event',
          at,
          '"value" must repeat the invoked operations, with the results of the reads',
        );
      }
      transactions.push({ id: 0, process, outcome: 'ok', operations, start, end: at });
    } else {
      const outcome = completion?.type === 'fail' ? 'fail' : 'info';
      transactions.push({ id: 0, process, outcome, operations: invoked, start, end: Number.POSITIVE_INFINITY });
    }
  });

  transactions.sort((a, b) => a.start - b.start);
  for (const [id, transaction] of transactions.entries()) transaction.id = id;
  return transactions;
}

const FORMS = '["append", key, element] or ["r", key, list], whose keys and elements are strings or numbers';

function operationsIn(value: unknown, at: number): readonly ListOperation[] {
  if (!Array.isArray(value)) throw new HistoryError('event', at, `"value" must be a list of ${FORMS}`);
  const invalid = value.findIndex((each) => !isOperation(each));
  if (invalid !== -1) throw new HistoryError('event', at, `value[${invalid}] must be ${FORMS}`);
  return value;
}

function isOperation(operation: unknown): boolean {
  if (!Array.isArray(operation) || !isScalar(operation[1])) return false;
  if (operation[0] === 'append') return isScalar(operation[2]);
  const list: unknown = operation[2] ?? [];
  return operation[0] === 'r' && Array.isArray(list) && list.every(isScalar);
}

const isScalar = (value: unknown): boolean => typeof value === 'string' || Number.isFinite(value);

function isCompletionOf(invoked: readonly ListOperation[], completed: readonly ListOperation[]): boolean {
  if (invoked.length !== completed.length) return false;
  return invoked.every(([f, key, element], i) => {
    const other = completed[i]!;
    return f === other[0] && key === other[1] && (f === 'r' || element === other[2]);
  });
}
