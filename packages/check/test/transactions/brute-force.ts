/**
 * Decides isolation levels by their operational definitions, without a dependency graph: it executes the transactions
 * in every commit order, with and without each transaction whose outcome is unknown.
 */
import type { IsolationLevel, Transaction } from '../../src/index.ts';

type State = Readonly<Record<string, readonly (string | number)[]>>;

/** @param states - The initial state, and the state after each commit so far. */
export function hasExecution(
  remaining: readonly Transaction[],
  level: IsolationLevel,
  states: readonly State[] = [{}],
): boolean {
  if (!remaining.some(({ outcome }) => outcome === 'ok')) return true;
  return remaining.some((next) => {
    if (next.outcome === 'fail') return false;
    if (level === 'strict-serializable' && remaining.some(({ end }) => end < next.start)) return false;
    if (next.outcome === 'ok' && !canCommit(next, level, states)) return false;
    const others = remaining.filter((each) => each !== next);
    return hasExecution(others, level, [...states, applied(states.at(-1)!, next.operations)]);
  });
}

function applied(state: State, operations: Transaction['operations']): State {
  const next = { ...state };
  for (const [f, key, element] of operations) if (f === 'append') next[key] = [...(next[key] ?? []), element];
  return next;
}

function canCommit({ operations }: Transaction, level: IsolationLevel, states: readonly State[]): boolean {
  const latest = states.at(-1)!;
  /** Whether operation `i` can run on a snapshot. A key that the transaction has written must be up to date. */
  const canRun = (i: number, snapshot: State): boolean => {
    const [f, key, value] = operations[i]!;
    const list = applied(snapshot, operations.slice(0, i + 1))[key];
    const isWritten = list !== snapshot[key];
    if (isWritten && snapshot[key] !== latest[key]) return false;
    return f === 'append' || String(list ?? []) === String(value ?? []);
  };
  if (level === 'read-committed') return operations.every((_, i) => states.some((state) => canRun(i, state)));
  const snapshots = level === 'snapshot-isolation' ? states : [latest];
  return snapshots.some((snapshot) => operations.every((_, i) => canRun(i, snapshot)));
}
