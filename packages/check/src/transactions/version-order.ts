/**
 * Infers the order of each key's appends. Elements are unique and a list only grows, so every element identifies its
 * transaction, and the longest read gives the order of its elements. Committed appends that were never read follow
 * them, in an unknown order.
 */
import { HistoryError } from '../history.ts';
import { quote } from './text.ts';
import type { Transaction } from './types.ts';

export type Element = string | number;

/** The position of an append that is not in the longest read. It follows every other position. */
export const UNREAD: number = 2 ** 30 - 1;

export interface Append {
  readonly transaction: Transaction;
  readonly element: Element;
  /** The same transaction's previous append to the key. */
  readonly previous: Append | undefined;
  /** Whether this is the transaction's last append to the key. */
  isFinal: boolean;
  /** Index in the longest read, or {@link UNREAD}. */
  position: number;
}

/** A read by a transaction that completed with `ok`. */
export interface Read {
  readonly transaction: Transaction;
  readonly list: readonly Element[];
  /** Length of the list without the transaction's own earlier appends. */
  readonly externalLength: number;
  /** The same transaction's last append to the key before the read. */
  readonly previous: Append | undefined;
  /** The same transaction's first append to the key after the read. */
  next: Append | undefined;
}

/** The operations on one key, in the invocation order of their transactions. */
export interface KeyHistory {
  readonly key: string | number;
  readonly appends: Map<Element, Append>;
  readonly reads: Read[];
  longest: Read | undefined;
  lastAppend: Append | undefined;
}

/** Groups the operations by key, and assigns the positions. */
export function keyHistoriesOf(transactions: readonly Transaction[]): KeyHistory[] {
  const keys = new Map<string | number, KeyHistory>();
  for (const transaction of transactions) {
    for (const [f, key, value] of transaction.operations) {
      let history = keys.get(key);
      if (history === undefined) {
        history = { key, appends: new Map(), reads: [], longest: undefined, lastAppend: undefined };
        keys.set(key, history);
      }
      if (f === 'append') {
        addAppend(history, transaction, value);
      } else if (transaction.outcome === 'ok') {
        addRead(history, transaction, value ?? []);
      }
    }
  }

  for (const history of keys.values()) {
    for (const [position, element] of orderOf(history).entries()) {
      const append = history.appends.get(element);
      if (append !== undefined) append.position = position;
    }
  }

  return [...keys.values()];
}

function addAppend(history: KeyHistory, transaction: Transaction, element: Element): void {
  const { key, appends, reads } = history;
  if (appends.has(element)) {
    throw new HistoryError(
      'event',
      transaction.start,
      `${quote(element)} is appended to key ${quote(key)} a second time; use a new element for every append, even for a retry`,
    );
  }

  const previous = lastAppendBy(history, transaction);
  if (previous !== undefined) previous.isFinal = false;
  const append: Append = { transaction, element, previous, isFinal: true, position: UNREAD };
  appends.set(element, append);
  history.lastAppend = append;
  for (let i = -1; reads.at(i)?.transaction === transaction; i--) reads.at(i)!.next ??= append;
}

function addRead(history: KeyHistory, transaction: Transaction, list: readonly Element[]): void {
  const previous = lastAppendBy(history, transaction);
  let externalLength = list.length;
  for (let own = previous; own !== undefined; own = own.previous) externalLength--;
  const read: Read = { transaction, list, externalLength, previous, next: undefined };
  history.reads.push(read);
  if (list.length > orderOf(history).length) history.longest = read;
}

const lastAppendBy = ({ lastAppend }: KeyHistory, transaction: Transaction): Append | undefined =>
  lastAppend?.transaction === transaction ? lastAppend : undefined;

/** The elements whose order is known. */
export const orderOf = ({ longest }: KeyHistory): readonly Element[] => longest?.list ?? [];

/** The last append by another transaction that a read observed. */
export const observedBy = ({ appends }: KeyHistory, { list, externalLength }: Read): Append | undefined =>
  appends.get(list[externalLength - 1]!);

export const isPrefix = (prefix: readonly Element[], list: readonly Element[]): boolean =>
  prefix.every((element, i) => element === list[i]);

/**
 * Returns the transactions that may have committed an append that was never read. It is safe to include those with an
 * unknown outcome: unless one of their appends was read, no dependency leaves them, so they are on no cycle.
 */
export const unreadWritersOf = ({ appends }: KeyHistory): Transaction[] =>
  [...appends.values()]
    .filter(({ transaction, isFinal, position }) => isFinal && position === UNREAD && transaction.outcome !== 'fail')
    .map(({ transaction }) => transaction);
