import type { Anomaly, AnomalyName, Transaction } from './types.ts';

const TITLES: Readonly<Record<AnomalyName, string>> = {
  'lost-write': 'an acknowledged append is missing',
  'unknown-element': 'an element was never appended',
  'duplicate-element': 'an append was applied twice',
  internal: 'a read contradicts its own transaction',
  'incompatible-order': 'appends have no single order',
  G1a: 'aborted read',
  G1b: 'intermediate read',
  'lost-update': 'two updates of the same version',
  'write-conflict': 'concurrent appends to one key',
  G0: 'write cycle',
  G1c: 'circular information flow',
  'G-single': 'read skew',
  'G-nonadjacent': 'long fork',
  'G2-item': 'write skew',
  'G0-realtime': 'writes out of real-time order',
  'G1c-realtime': 'information flow against real time',
  'G-single-realtime': 'stale read',
  'G-nonadjacent-realtime': 'long fork with real-time order',
  'G2-item-realtime': 'write skew with real-time order',
};

export const titleOf = (name: AnomalyName): string => TITLES[name];

/** Counts the anomalies that are not cycles, and keeps the first example of each. */
export class Findings {
  readonly #byName = new Map<AnomalyName, Anomaly & { count: number }>();

  add(name: AnomalyName, transactions: readonly Transaction[], ...explanation: string[]): void {
    const known = this.#byName.get(name);
    if (known !== undefined) {
      known.count++;
      return;
    }
    const distinct = [...new Set(transactions)];
    this.#byName.set(name, { name, title: titleOf(name), count: 1, transactions: distinct, cycle: [], explanation });
  }

  get anomalies(): Anomaly[] {
    return [...this.#byName.values()];
  }
}
