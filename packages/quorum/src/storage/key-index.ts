/**
 * Gives each key a *slot*, a small positive integer that identifies the key until it is deleted. Everything else about a key is
 * in typed arrays that are indexed by slot, so the garbage collector has only the key itself to trace.
 */
import { HashTable, NO_SLOT, TABLE_BITS } from './hash-table.ts';
import { Rows } from './rows.ts';
import { hashOf, SHARDS, shardOf } from './shards.ts';

/** The columns of `links`. */
const NEXT = 0;
const PREVIOUS = 1;

const tableOf = (hash: number): number => hash >>> (32 - TABLE_BITS);

/** A set of keys, in the order of insertion within each shard. */
export class KeyIndex {
  size = 0;
  /** The key in each slot. */
  private keys: string[] = [''];
  private freeSlots: number[] = [];
  /** There are several tables, so that growing one does not block the event loop. */
  private tables = new Array<HashTable | undefined>(1 << TABLE_BITS);
  /** The slots of a shard form a doubly linked list, from `firsts[shard]` to `lasts[shard]`. */
  private links = new Rows(2);
  private readonly firsts = new Uint32Array(SHARDS);
  private readonly lasts = new Uint32Array(SHARDS);
  private usedShards = new Set<number>();

  /** The shards that are not empty. */
  get shards(): ReadonlySet<number> {
    return this.usedShards;
  }

  /** Returns the key's slot, or `NO_SLOT`. */
  slotOf(key: string): number {
    const hash = hashOf(key);
    return this.tables[tableOf(hash)]?.find(key, hash, this.keys) ?? NO_SLOT;
  }

  keyAt(slot: number): string {
    return this.keys[slot]!;
  }

  slotsIn(shard: number): number[] {
    const slots: number[] = [];
    for (let slot = this.firsts[shard]!; slot !== NO_SLOT; slot = this.links.get(slot, NEXT)) slots.push(slot);
    return slots;
  }

  /** Adds a key that the index does not have, and returns its slot. */
  add(key: string): number {
    const slot = this.freeSlots.pop() ?? this.keys.length;
    this.size++;
    this.keys[slot] = key;

    const hash = hashOf(key);
    (this.tables[tableOf(hash)] ??= new HashTable()).add(slot, hash, this.keys);

    const shard = shardOf(key);
    const last = this.lasts[shard]!;
    if (last === NO_SLOT) this.usedShards.add(shard);
    this.links.reserve(slot);
    this.link(shard, last, slot);
    this.link(shard, slot, NO_SLOT);
    return slot;
  }

  /** Removes the key in a slot. */
  remove(slot: number): void {
    const key = this.keys[slot]!;
    const hash = hashOf(key);
    this.tables[tableOf(hash)]!.remove(slot, hash, this.keys);
    this.size--;
    this.keys[slot] = '';
    this.freeSlots.push(slot);

    const shard = shardOf(key);
    this.link(shard, this.links.get(slot, PREVIOUS), this.links.get(slot, NEXT));
    if (this.firsts[shard] === NO_SLOT) this.usedShards.delete(shard);
  }

  clone(): KeyIndex {
    const copy = new KeyIndex();
    copy.size = this.size;
    copy.keys = [...this.keys];
    copy.freeSlots = [...this.freeSlots];
    copy.tables = this.tables.map((table) => table?.clone());
    copy.links = this.links.clone();
    copy.firsts.set(this.firsts);
    copy.lasts.set(this.lasts);
    copy.usedShards = new Set(this.usedShards);
    return copy;
  }

  /** Makes two slots neighbors. `NO_SLOT` stands for either end of the list. */
  private link(shard: number, previous: number, next: number): void {
    if (previous === NO_SLOT) {
      this.firsts[shard] = next;
    } else {
      this.links.set(previous, NEXT, next);
    }
    if (next === NO_SLOT) {
      this.lasts[shard] = previous;
    } else {
      this.links.set(next, PREVIOUS, previous);
    }
  }
}
