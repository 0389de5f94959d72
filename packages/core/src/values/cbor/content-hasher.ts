/**
 * Hashes the content of a state, from format level 6. Changing any rule or size in this file changes checksums.
 *
 * A command may store a constant of its module in many records. After a restore, the old records share a copy, and new
 * records share the constant. That state must have the same checksum as one in which all records share the constant.
 *
 * The hasher therefore encodes each reference as if it had its own copy, and forms a Merkle tree: a long encoding is
 * replaced by its digest, whether the object is shared or not. The digest is cached, so a repeated reference has a bounded
 * cost. An object from which a cycle is reachable has no finite copy. It is encoded once, and then by number.
 */
import { sha256Hex } from '../../snapshots/digest.ts';
import { Encoder } from './encoder.ts';
import { BYTES_PER_STEP, isObject, MAJOR } from './format.ts';
import { ObjectMap } from './object-map.ts';
import type { Source } from './walker.ts';
import { CborWriter } from './writer.ts';

/**
 * An object is large if its encoded bytes, plus `VALUE_WEIGHT` for each value in them, exceed this limit. At about that
 * weight, a digest adds little to the cost of encoding. A byte array is cheaper to encode, so its limit is higher.
 */
const MAX_INLINE_WEIGHT = 768;
const MAX_INLINE_BYTE_ARRAY = 8_192;
const VALUE_WEIGHT = 24;
/** A large container is hashed in a chain of blocks of about this size, so that its encoding is never in memory whole. */
const BLOCK_BYTES = 2 ** 15;
/** Up to this depth, searching the stack for a cycle is faster than a lookup. It does not affect the checksum. */
const SEARCHED_DEPTH = 16;
/** These CBOR tags occur only in the input of the hash, and no value uses them. */
const HASH_TAG = { digest: 6, ancestor: 7, cyclic: 8 } as const;

/** An object that is being encoded. */
interface OpenObject {
  readonly object: object;
  readonly depth: number;
  /** The offset of its encoding in the writer. */
  readonly start: number;
  /** The value of `inlineValues` before its first child. */
  readonly valuesBefore: number;
  hasHashedBlock: boolean;
  reachesCycle: boolean;
}

export class ContentHasher extends Encoder {
  private readonly stack: OpenObject[] = [];
  /** The digest of a large object, the number of a cyclic one, or a deep entry of the stack. Other objects have none. */
  private readonly known = new ObjectMap<string | number | OpenObject>();
  private cyclicCount = 0;
  /** Number of values in the writer. A digest counts as one. */
  private inlineValues = 0;

  constructor(source: Source) {
    super(source, null, new CborWriter());
  }

  /** Returns the SHA-256 in hexadecimal, once the traversal is complete. */
  finish(): string {
    return sha256Hex(this.writer.takeView());
  }

  protected override visit(value: unknown): void {
    const parent = this.stack.at(-1);
    if (parent !== undefined && this.writer.length - parent.start > BLOCK_BYTES) {
      this.replaceByDigest(parent);
      parent.hasHashedBlock = true;
    }

    this.inlineValues++;
    if (isObject(value)) {
      this.visitObject(value);
    } else {
      super.visit(value);
    }
  }

  protected override leave(): void {
    const open = this.stack.pop()!;
    const isLarge = this.isLarge(open);
    const digest = isLarge ? this.replaceByDigest(open) : null;
    if (open.reachesCycle) {
      this.known.set(open.object, this.cyclicCount++);
      this.markCycle();
    } else if (isLarge || open.depth >= SEARCHED_DEPTH) {
      this.known.set(open.object, digest);
    }
    this.stepsLeft--;
  }

  private visitObject(object: object): void {
    const known = this.known.get(object) ?? this.searchStack(object);
    if (known === null) {
      this.open(object);
    } else if (typeof known === 'string') {
      this.writeDigest(known);
    } else if (typeof known === 'number') {
      this.writeReference(HASH_TAG.cyclic, known);
    } else {
      this.writeReference(HASH_TAG.ancestor, known.depth);
    }
  }

  private open(object: object): void {
    const { depth, inlineValues: valuesBefore } = this;
    const open = { object, depth, start: this.writer.length, valuesBefore, hasHashedBlock: false, reachesCycle: false };
    this.stack.push(open);
    if (depth >= SEARCHED_DEPTH) this.known.set(object, open);
    super.visit(object);
    // The encoder does not enter bytes, dates, Temporal values and registered types.
    if (this.depth === depth) this.leave();
  }

  private searchStack(object: object): OpenObject | null {
    const count = Math.min(this.depth, SEARCHED_DEPTH);
    for (let i = 0; i < count; i++) if (this.stack[i]!.object === object) return this.stack[i]!;
    return null;
  }

  private isLarge({ object, start, valuesBefore, hasHashedBlock }: OpenObject): boolean {
    const weight = this.writer.length - start + VALUE_WEIGHT * (this.inlineValues - valuesBefore);
    return hasHashedBlock || weight > (ArrayBuffer.isView(object) ? MAX_INLINE_BYTE_ARRAY : MAX_INLINE_WEIGHT);
  }

  private replaceByDigest({ start, valuesBefore }: OpenObject): string {
    this.inlineValues = valuesBefore;
    const bytes = this.writer.takeView(start);
    const digest = sha256Hex(bytes);
    this.stepsLeft -= Math.floor(bytes.length / BYTES_PER_STEP);
    this.writeDigest(digest);
    return digest;
  }

  private writeDigest(digest: string): void {
    this.writer.head(MAJOR.tag, HASH_TAG.digest);
    this.writer.tryAscii(digest);
  }

  private writeReference(tag: number, number: number): void {
    this.writer.head(MAJOR.tag, tag);
    this.writer.head(MAJOR.uint, number);
    this.markCycle();
  }

  private markCycle(): void {
    const parent = this.stack.at(-1);
    if (parent !== undefined) parent.reachesCycle = true;
  }
}
