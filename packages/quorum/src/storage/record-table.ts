/**
 * The records of many keys, encoded in slabs outside the JavaScript heap. Only the keys are on the heap:
 *
 *     key ──► slot ──► slab, offset ──► the record, in the format of the log
 */
import { ByteReader, writeFixedBytes, writerPool } from '@dsys/codec';
import { type OnPlaced, Slabs } from '@dsys/core/slabs';
import { readRecord, writeRecord } from '../codec/fields.ts';
import { type KeyRecord, mapValues, valueBytesOf } from '../records/record.ts';
import { NO_SLOT } from './hash-table.ts';
import { KeyIndex } from './key-index.ts';
import { Rows } from './rows.ts';

/** The columns of `locations`. */
const SLAB = 0;
const OFFSET = 1;
const WIDTH = 2;

/** A record that is at most this much shorter overwrites its predecessor in place, because counters vary in length. */
const MAX_SLACK_BYTES = 8;

const scratchFor = /* @__PURE__ */ writerPool();
const copierFor = /* @__PURE__ */ writerPool();

/** A map from keys to records. Each read decodes a new object, so records must not be compared by identity. */
export class RecordTable {
  private keyIndex = new KeyIndex();
  private locations = new Rows(WIDTH);
  private readonly onPlaced: OnPlaced = (slot, slab, offset) => {
    this.locations.set(slot, SLAB, slab);
    this.locations.set(slot, OFFSET, offset);
  };
  private slabs = new Slabs(this.onPlaced);

  /** The keys and their slots. */
  get index(): Pick<KeyIndex, 'shards' | 'slotOf' | 'keyAt' | 'slotsIn'> {
    return this.keyIndex;
  }

  get size(): number {
    return this.keyIndex.size;
  }

  has(key: string): boolean {
    return this.keyIndex.slotOf(key) !== NO_SLOT;
  }

  /** Returns the key's record. Later changes to the table do not affect it. */
  get(key: string): KeyRecord | undefined {
    const slot = this.keyIndex.slotOf(key);
    return slot === NO_SLOT ? undefined : this.recordAt(slot);
  }

  /** Returns the record in a slot. Later changes to the table do not affect it. */
  recordAt(slot: number): KeyRecord {
    const record = this.peekAt(slot);
    return this.slabs.isFrozen(this.locations.get(slot, SLAB)) ? record : mapValues(record, copyOf);
  }

  /** Returns the record in a slot without copying it. The bytes of its values are valid only until the table changes. */
  peekAt(slot: number): KeyRecord {
    return decode(this.slabs.buffers, this.locations, slot);
  }

  /** Stores a copy of the record, and returns the key's slot. */
  set(key: string, record: KeyRecord): number {
    const slot = this.keyIndex.slotOf(key);
    if (slot === NO_SLOT) return this.insert(key, record);
    this.replaceAt(slot, record);
    return slot;
  }

  /** Like `set`, for a key that is not in the table. */
  insert(key: string, record: KeyRecord): number {
    const bytes = encode(record);
    const slot = this.keyIndex.add(key);
    this.locations.reserve(slot);
    this.slabs.allocate(slot, bytes.length);
    this.fill(slot, bytes);
    return slot;
  }

  /** Like `set`, for the key that has this slot. */
  replaceAt(slot: number, record: KeyRecord): void {
    const bytes = encode(record);
    const slab = this.locations.get(slot, SLAB);
    const slack = this.slabs.lengthAt(slab, this.locations.get(slot, OFFSET)) - bytes.length;
    if (slack < 0 || slack > MAX_SLACK_BYTES || this.slabs.isFrozen(slab)) {
      this.free(slot);
      this.slabs.allocate(slot, bytes.length);
    }
    this.fill(slot, bytes);
  }

  delete(key: string): void {
    const slot = this.keyIndex.slotOf(key);
    if (slot === NO_SLOT) return;
    this.keyIndex.remove(slot);
    this.free(slot);
    if (this.size > 0) return;
    // A table of hints is empty most of the time, so it returns all of its memory.
    this.keyIndex = new KeyIndex();
    this.locations = new Rows(WIDTH);
    this.slabs = new Slabs(this.onPlaced);
  }

  /** Iterates over the keys. The table may change meanwhile, and a key that is added then may be left out. */
  *keys(): Generator<string, void, undefined> {
    const { keyIndex } = this;
    for (const shard of keyIndex.shards) {
      for (const key of keyIndex.slotsIn(shard).map((slot) => keyIndex.keyAt(slot))) if (this.has(key)) yield key;
    }
  }

  *values(): Generator<KeyRecord, void, undefined> {
    for (const key of this.keys()) yield this.get(key)!;
  }

  *[Symbol.iterator](): Generator<[string, KeyRecord], void, undefined> {
    for (const key of this.keys()) yield [key, this.get(key)!];
  }

  /** Returns the entries as of this call, however the table changes while they are read. It copies no record. */
  snapshot(): Iterable<[string, KeyRecord]> {
    const index = this.keyIndex.clone();
    const locations = this.locations.clone();
    const slabs = this.slabs.freeze();
    return {
      *[Symbol.iterator]() {
        for (const shard of index.shards) {
          for (const slot of index.slotsIn(shard)) yield [index.keyAt(slot), decode(slabs, locations, slot)];
        }
      },
    };
  }

  clone(): RecordTable {
    const copy = new RecordTable();
    copy.keyIndex = this.keyIndex.clone();
    copy.locations = this.locations.clone();
    copy.slabs = this.slabs.clone(copy.onPlaced);
    return copy;
  }

  private fill(slot: number, bytes: Uint8Array): void {
    this.slabs.buffers[this.locations.get(slot, SLAB)]!.set(bytes, this.locations.get(slot, OFFSET));
  }

  private free(slot: number): void {
    const slab = this.locations.get(slot, SLAB);
    const offset = this.locations.get(slot, OFFSET);
    this.slabs.free(slab, offset, this.slabs.lengthAt(slab, offset));
  }
}

/** Returns bytes that are valid until the next call. */
function encode(record: KeyRecord): Uint8Array {
  const writer = scratchFor(valueBytesOf(record) + 256);
  writeRecord(writer, record);
  return writer.view();
}

function decode(slabs: readonly (Uint8Array | undefined)[], locations: Rows, slot: number): KeyRecord {
  const reader = new ByteReader(slabs[locations.get(slot, SLAB)]!);
  reader.offset = locations.get(slot, OFFSET);
  return readRecord(reader, '');
}

/** Small copies share a buffer, because allocating one each is slow. */
function copyOf(value: Uint8Array): Uint8Array {
  const writer = copierFor(value.length);
  writeFixedBytes(writer, value, value.length);
  return writer.finish();
}
