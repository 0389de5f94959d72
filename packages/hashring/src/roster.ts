import { copyString } from '@dsys/hash';
import { RingError, resolveStructureOptions, wrongType } from './errors.ts';
import {
  checkedWeight,
  checkTrimmed,
  compareUtf8,
  type Member,
  memberOf,
  type RingNode,
  type RingNodeObject,
} from './node.ts';
import type { RingChange } from './ring/change.ts';

/** An entry in a strategy's node list (`Roster`). */
export interface Entry<N extends RingNode> {
  readonly node: N;
  readonly member: Member;
  /** The node's index before the latest change, or -1 if the node was added or reweighted. */
  readonly from: number;
}

/** A roster after a change, with the new indices of the old nodes. */
export interface RosterChange<N extends RingNode> {
  readonly roster: Roster<N>;
  /** The new index of each old node, or -1 if it was removed or reweighted and its points must be dropped. */
  readonly renumbered: Int32Array;
  /** The indices of the nodes whose points must be computed. */
  readonly fresh: readonly number[];
}

/** Called with each new node before the next is read. It throws to refuse a list that is too long. */
export type Admit = (member: Member) => void;

/**
 * The validated, non-empty list of a strategy's distinct nodes. It is sorted by ID unless the listed order matters.
 *
 * Lookup tables hold indices into its arrays, so those must never reach a caller, who might sort them. A strategy's
 * public `nodes` and `members` are copies, which no code in this package reads.
 */
export class Roster<N extends RingNode> {
  // `declare` keeps the list of fields out of the bundle.
  declare readonly nodes: readonly N[];
  declare readonly members: readonly Member[];
  /** The number of distinct zones. All nodes without a zone count as one zone. */
  declare readonly zoneCount: number;
  /** The zone of each node, as a number below `zoneCount`. */
  declare readonly zoneIndexes: readonly number[];
  readonly #byId: boolean;
  readonly #indexes: ReadonlyMap<string, number>;

  /** `hint` is appended to the error for a duplicate ID. */
  constructor(entries: Entry<N>[], byId: boolean, hint = '') {
    if (byId) entries.sort((a, b) => compareUtf8(a.member.id, b.member.id));
    const indexes = new Map<string, number>();
    const zones = new Map<string, number>();
    this.zoneIndexes = entries.map(({ member: { id, zone } }, index) => {
      if (indexes.has(id)) throw new RingError('duplicate-node', `two nodes have the id ${JSON.stringify(id)}${hint}`);
      indexes.set(id, index);
      if (!zones.has(zone)) zones.set(zone, zones.size);
      return zones.get(zone)!;
    });

    if (zones.size === 0) throw new RingError('empty-ring', 'at least one node is needed');

    this.nodes = entries.map((entry) => entry.node);
    this.members = entries.map((entry) => entry.member);
    this.zoneCount = zones.size;
    this.#byId = byId;
    this.#indexes = indexes;
  }

  /** @param isStored - Whether the nodes come from a stored ring, which must open whatever its names are. */
  static of<N extends RingNode>(nodes: Iterable<N>, byId = true, admit?: Admit, isStored = false): Roster<N> {
    return new Roster(entriesOf('nodes', nodes, admit, isStored), byId);
  }

  /** Returns the index of the node with this id. Throws `RingError` unknown-node. */
  at(id: string): number {
    const index = this.indexOf(id);
    if (index < 0) throw unknownNode(id);
    return index;
  }

  /** Returns the index of the node with this ID, or -1. */
  indexOf(id: string): number {
    return this.#indexes.get(id) ?? -1;
  }

  changed<M extends RingNode>(change: RingChange<M>, admit?: Admit): RosterChange<N | M> {
    const names = { add: true, remove: true, reweight: true } as const;
    const { remove = [], reweight = {}, add = [] } = resolveStructureOptions('change', change, names);
    // The entries of a `Map` are no properties, so it would change no weight.
    if (Symbol.iterator in Object(reweight)) throw wrongType('reweight', 'a plain object of weights by ID', reweight);

    const removed = new Set(listed('remove', remove, (id) => this.at(id)));
    const weights = new Map(
      (Reflect.ownKeys(reweight) as string[]).map((id) => [this.at(id), checkedWeight(reweight[id]!)]),
    );
    const entries: Entry<N | M>[] = [];

    for (const [from, member] of this.members.entries()) {
      const node = this.nodes[from]!;
      const weight = weights.get(from);
      if (!removed.has(from)) {
        entries.push(weight === undefined ? { node, member, from } : { node, member: { ...member, weight }, from: -1 });
      } else if (weight !== undefined) {
        throw unknownNode(member.id);
      }
    }

    for (const entry of entriesOf('add', add, admit)) entries.push(entry);

    const roster = new Roster(entries, this.#byId, '; to change a node, use reweight, or remove it and add it again');
    const renumbered = new Int32Array(this.nodes.length).fill(-1);
    const fresh: number[] = [];

    // The `Roster` constructor has sorted `entries` in place, so their indices match the new roster.
    for (const [index, { from }] of entries.entries()) {
      if (from < 0) {
        fresh.push(index);
      } else {
        renumbered[from] = index;
      }
    }

    return { roster, renumbered, fresh };
  }
}

/** Returns copies of a roster's members, for a strategy's public `members`. */
export const copyMembers = ({ members }: Roster<RingNode>): Member[] => members.map((member) => ({ ...member }));

/** Sets a strategy's `roster`. Unlike a private field, it can be read through a `Proxy`. `JSON.stringify` omits it. */
export function attachRoster<N extends RingNode>(strategy: { readonly roster: Roster<N> }, roster: Roster<N>): void {
  Object.defineProperty(strategy, 'roster', { value: roster, configurable: true });
}

const unknownNode = (id: string): RingError =>
  new RingError('unknown-node', `no node has the id ${typeof id === 'string' ? JSON.stringify(id) : String(id)}`);

const entriesOf = <N extends RingNode>(
  option: string,
  nodes: Iterable<N>,
  admit?: Admit,
  isStored = false,
): Entry<N>[] =>
  listed(option, nodes, (given) => {
    const node = typeof given === 'string' ? (copyString(given) as N) : given;
    const member = memberOf(node);
    if (!isStored && (node as RingNodeObject).allowWhitespace !== true) {
      checkTrimmed('id', member.id);
      checkTrimmed('zone', member.zone);
    }

    admit?.(member);
    return { node, member, from: -1 };
  });

/** Maps the items of an iterable. Rejects a string, which is iterable but almost certainly passed by mistake. */
export function listed<T, R>(option: string, list: Iterable<T>, read: (item: T) => R): R[] {
  if (typeof list === 'string' || typeof list?.[Symbol.iterator] !== 'function') {
    throw wrongType(option, 'an iterable', list);
  }

  // `Array.from` takes longer, which matters for the `skip` list of each lookup.
  const items: R[] = [];
  for (const item of list) items.push(read(item));
  return items;
}
