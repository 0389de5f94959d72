/** Finds the anomalies that the reads of a single key show, without a dependency graph. */
import type { Findings } from './findings.ts';
import { label, quote, readText } from './text.ts';
import { type Element, isPrefix, type KeyHistory, observedBy, orderOf, type Read } from './version-order.ts';

/**
 * Reports the reads that every level forbids. Returns whether there are none. Only then is the key's version order
 * reliable enough to derive dependencies from it.
 */
export function checkReads(history: KeyHistory, findings: Findings): boolean {
  let isValid = true;

  const report: Findings['add'] = (...finding) => {
    isValid = false;
    findings.add(...finding);
  };

  // Checking the elements of the longest read also covers its prefixes.
  if (history.longest !== undefined) checkElements(history, history.longest, report);
  for (const read of history.reads) {
    checkPrefix(history, read, report);
    checkOwnAppends(history, read, report);
  }
  return isValid;
}

function checkElements({ key, appends }: KeyHistory, read: Read, report: Findings['add']): void {
  const reader = read.transaction;
  const seen = new Set<Element>();
  const text = (element: Element): string => `${label(reader)} read ${quote(element)} in key ${quote(key)}`;
  for (const element of read.list) {
    const append = appends.get(element);
    if (append === undefined) {
      report('unknown-element', [reader], `${text(element)}, but no transaction appended it.`);
      continue;
    }

    const { transaction: writer, previous } = append;
    if (seen.has(element)) {
      report('duplicate-element', [writer, reader], `${text(element)} twice, but ${label(writer)} appended it once.`);
    }

    if (writer.outcome === 'fail') {
      report('G1a', [writer, reader], `${text(element)}, but ${label(writer)}, which appended it, failed.`);
    }

    if (previous !== undefined && !seen.has(previous.element)) {
      report(
        'incompatible-order',
        [writer, reader],
        `${text(element)} without ${quote(previous.element)} before it, but ${label(writer)} appended ${quote(previous.element)} first.`,
      );
    }

    seen.add(element);
  }
}

function checkPrefix(history: KeyHistory, read: Read, report: Findings['add']): void {
  const order = orderOf(history);
  if (isPrefix(read.list, order)) return;
  const other = history.longest!.transaction;
  const at = read.list.findIndex((element, i) => element !== order[i]);
  report(
    'incompatible-order',
    [read.transaction, other],
    `At index ${at} of key ${quote(history.key)}, ${label(read.transaction)} read ${quote(read.list[at]!)}, but ${label(other)} read ${quote(order[at]!)}.`,
  );
  checkElements(history, read, report);
}

/** A read must be a state that another transaction committed, followed by the reader's own earlier appends. */
function checkOwnAppends(history: KeyHistory, read: Read, report: Findings['add']): void {
  const { key } = history;
  const { transaction, list, next } = read;
  const observed = observedBy(history, read);
  if (!endsWithOwnAppends(read)) {
    report('internal', [transaction], `${readText(key, read)}, which does not end with its own earlier appends.`);
  } else if (next !== undefined && list.includes(next.element)) {
    report('internal', [transaction], `${readText(key, read)} before it appended ${quote(next.element)}.`);
  } else if (observed?.isFinal === false) {
    report(
      'G1b',
      [observed.transaction, transaction],
      `${readText(key, read)}, but ${quote(observed.element)} was not the last append of ${label(observed.transaction)} to that key.`,
    );
  }
}

function endsWithOwnAppends({ list, previous }: Read): boolean {
  for (let own = previous, i = -1; own !== undefined; own = own.previous, i--) {
    if (list.at(i) !== own.element) return false;
  }
  return true;
}

/** Reports transactions that read the same version of a key, and then both appended to it. */
export function checkLostUpdates({ key, reads }: KeyHistory, findings: Findings): void {
  const byLastElement = new Map<Element | undefined, Read>();
  for (const read of reads) {
    if (read.next === undefined) continue;
    const conflicting = byLastElement.get(read.list.at(-1));
    byLastElement.set(read.list.at(-1), read);
    if (conflicting === undefined || conflicting.transaction === read.transaction) continue;
    findings.add(
      'lost-update',
      [conflicting.transaction, read.transaction],
      ...[conflicting, read].map((each) => `${readText(key, each)}, and then appended ${quote(each.next!.element)}.`),
      'Both committed, although neither read the append of the other.',
    );
  }
}
