/**
 * Builds the dependency graph, whose first vertices are the transactions.
 *
 * Two relations would need a quadratic number of edges: the real-time order, and the anti-dependencies from the
 * readers of a key's last known version to its unread appends. They pass through auxiliary vertices instead. A path
 * between two transactions through auxiliary vertices stands for one dependency, and all its edges have the same label.
 */
import { Digraph } from './digraph.ts';
import type { Dependency, Transaction } from './types.ts';
import { type KeyHistory, observedBy, orderOf, unreadWritersOf } from './version-order.ts';

export type Kind = Dependency['kind'];

const KINDS: readonly Kind[] = ['ww', 'wr', 'rw', 'realtime'];

/** An edge label is one integer for the kind of a dependency and the index of its key. */
export const labelOf = (kind: Kind, keyIndex: number): number => keyIndex * KINDS.length + KINDS.indexOf(kind);
export const kindOf = (label: number): Kind => KINDS[label % KINDS.length]!;
export const keyIndexOf = (label: number): number => Math.floor(label / KINDS.length);

export class DependencyGraph {
  readonly transactions: readonly Transaction[];
  readonly keys: readonly KeyHistory[];
  /** For each key, the transactions whose appends to it were never read. */
  readonly unreadWriters: readonly (readonly Transaction[])[];
  readonly edges: Digraph;

  /** @param keys - Keys whose reads have passed `checkReads`. */
  constructor(transactions: readonly Transaction[], keys: readonly KeyHistory[], hasRealtime: boolean) {
    this.transactions = transactions;
    this.keys = keys;
    this.unreadWriters = keys.map(unreadWritersOf);
    this.edges = new Digraph(transactions.length);
    // The cycle search takes the first of several parallel edges, so this order gives a cycle its most severe name.
    for (const index of keys.keys()) this.#addWriteDependencies(index);
    for (const index of keys.keys()) this.#addReadDependencies(index);
    for (const index of keys.keys()) this.#addAntiDependencies(index);
    if (hasRealtime) this.#addRealtimeOrder();
  }

  isAuxiliary(vertex: number): boolean {
    return vertex >= this.transactions.length;
  }

  #link(from: Transaction | undefined, to: Transaction, label: number): void {
    if (from !== undefined && from !== to) this.edges.addEdge(from.id, to.id, label);
  }

  #addWriteDependencies(index: number): void {
    const history = this.keys[index]!;
    const label = labelOf('ww', index);
    let previous: Transaction | undefined;
    for (const element of orderOf(history)) {
      const { transaction } = history.appends.get(element)!;
      this.#link(previous, transaction, label);
      previous = transaction;
    }
    for (const writer of this.unreadWriters[index]!) this.#link(previous, writer, label);
  }

  #addReadDependencies(index: number): void {
    const history = this.keys[index]!;
    const label = labelOf('wr', index);
    for (const read of history.reads) this.#link(observedBy(history, read)?.transaction, read.transaction, label);
  }

  #addAntiDependencies(index: number): void {
    const history = this.keys[index]!;
    const writers = this.unreadWriters[index]!;
    const label = labelOf('rw', index);
    const toWriters = this.edges.addVertex();
    for (const writer of writers) this.edges.addEdge(toWriters, writer.id, label);

    let firstUpdater: Transaction | undefined;
    for (const { transaction, externalLength, next } of history.reads) {
      const missed = orderOf(history)[externalLength];
      if (missed !== undefined) {
        this.#link(transaction, history.appends.get(missed)!.transaction, label);
      } else if (next === undefined) {
        this.edges.addEdge(transaction.id, toWriters, label);
      } else if (firstUpdater === undefined) {
        // This reader is one of the writers, so the auxiliary vertex would make it depend on itself.
        firstUpdater = transaction;
        for (const writer of writers) this.#link(transaction, writer, label);
      }
      // Any further updater has already been reported as a lost update.
    }
  }

  /** Adds a chain with one vertex per completion. A transaction follows the last completion before its invocation. */
  #addRealtimeOrder(): void {
    const label = labelOf('realtime', 0);
    const completed = this.transactions.filter(({ outcome }) => outcome === 'ok').sort((a, b) => b.end - a.end);
    let latest = this.edges.addVertex();
    for (const { id, start } of this.transactions) {
      while ((completed.at(-1)?.end ?? start) < start) {
        const completion = this.edges.addVertex();
        this.edges.addEdge(completed.pop()!.id, completion, label);
        this.edges.addEdge(latest, completion, label);
        latest = completion;
      }
      this.edges.addEdge(latest, id, label);
    }
  }
}
