/** Compares the checker with brute force, and verifies its cycles against the history. No code is shared with the checker. */
import assert from 'node:assert/strict';
import {
  type Anomaly,
  checkTransactions,
  type Dependency,
  type IsolationLevel,
  type Transaction,
} from '../../src/index.ts';
import { hasExecution } from './brute-force.ts';
import { randomTransactions } from './histories.ts';

/** Returns how often each verdict and each anomaly occurred. */
export function compareWithBruteForce(level: IsolationLevel, seeds: number): Record<string, number> {
  const seen: Record<string, number> = {};
  for (let seed = 0; seed < seeds; seed++) {
    const { history, transactions } = randomTransactions(seed);
    try {
      const { verdict, anomalies } = checkTransactions(history, { level });
      const ifValid = transactions.some(({ outcome }) => outcome === 'ok') ? 'ok' : 'unknown';
      assert.equal(verdict, hasExecution(transactions, level) ? ifValid : 'illegal');
      for (const anomaly of anomalies) if (anomaly.cycle.length > 0) verifyCycle(anomaly, transactions);
      if (level === 'strict-serializable') {
        for (const { explanation } of anomalies) {
          assert.equal(explanation.at(-1)!.startsWith('Only strict'), hasExecution(transactions, 'serializable'));
        }
      }
      for (const name of [verdict, ...anomalies.map((each) => each.name)]) seen[name] = (seen[name] ?? 0) + 1;
    } catch (cause) {
      throw new Error(`replay: checkTransactions(randomTransactions(${seed}).history, { level: '${level}' })`, {
        cause,
      });
    }
  }
  return seen;
}

function verifyCycle({ name, cycle, transactions }: Anomaly, all: readonly Transaction[]): void {
  assert.equal(new Set(transactions).size, cycle.length);
  for (const [i, edge] of cycle.entries()) {
    assert.equal(edge.from, transactions[i]!.id);
    assert.equal(edge.from, cycle.at(i - 1)!.to);
    assert.ok(isCommitted(all[edge.from]!, all));
    verifyEdge(edge, all);
  }
  const kinds = cycle.map(({ kind }) => kind);
  const rw = kinds.filter((kind) => kind === 'rw').length;
  const isAdjacent = [...kinds, kinds[0]].join().includes('rw,rw');
  const base = [kinds.includes('wr') ? 'G1c' : 'G0', 'G-single'][rw] ?? (isAdjacent ? 'G2-item' : 'G-nonadjacent');
  assert.equal(name, kinds.includes('realtime') ? `${base}-realtime` : base);
}

const readsOf = ({ outcome, operations }: Transaction, key: unknown): (readonly unknown[])[] =>
  operations.flatMap(([f, each, list]) => (outcome === 'ok' && f === 'r' && each === key ? [list ?? []] : []));

const isCommitted = ({ outcome, operations }: Transaction, all: readonly Transaction[]): boolean =>
  outcome === 'ok' ||
  (outcome === 'info' &&
    operations.some(([, key, element]) => all.some((each) => readsOf(each, key).flat().includes(element))));

/** Verifies an edge with the very elements and lists that its explanation quotes. */
function verifyEdge({ from, to, kind, key, explanation }: Dependency, all: readonly Transaction[]): void {
  const appended = (id: number, element: unknown): boolean =>
    all[id]!.operations.some(([f, each, value]) => f === 'append' && each === key && value === Number(element));
  assert.notEqual(from, to);
  if (kind === 'realtime') {
    assert.ok(all[from]!.end < all[to]!.start);
  } else if (kind === 'ww') {
    const [, reader, first, relation, second] = /T(\d+) read (\d+) (before|without) (\d+)/.exec(explanation)!;
    const showsOrder = (list: readonly unknown[]): boolean => {
      const [i, j] = [list.indexOf(Number(first)), list.indexOf(Number(second))];
      return i >= 0 && (relation === 'before' ? i < j : j === -1);
    };
    assert.ok(appended(from, first) && appended(to, second));
    assert.ok(readsOf(all[Number(reader)]!, key).some(showsOrder));
  } else {
    const [reader, writer] = kind === 'wr' ? [to, from] : [from, to];
    const [, id, shown, element] = /T(\d+) read key .* as \[(?:…, )?(.*)\], \w+ the (\d+)/.exec(explanation)!;
    const lists = readsOf(all[reader]!, key).filter((list) => list.slice(-6).join(', ') === shown);
    assert.equal(Number(id), reader);
    assert.ok(appended(writer, element));
    assert.ok(lists.some((list) => list.includes(Number(element)) === (kind === 'wr')));
  }
}
