/**
 * Reads the buckets of an untrusted bbolt file. No page is read twice, and the items of a page must not overlap, so the
 * work and the size of all items are linear in the size of the file, whatever its pointers say.
 */
import type { Buffer } from 'node:buffer';
import { compareBytes, NO_BYTES } from '../../keys.ts';
import {
  BRANCH,
  BUCKET_HEADER_BYTES,
  decodeMeta,
  ELEMENT_BYTES,
  type Item,
  LEAF,
  META_BYTES,
  type Meta,
  malformed,
  PAGE,
  PAGE_HEADER_BYTES,
  PAGE_TYPE,
  pageIdAt,
} from './bbolt-format.ts';

/** Returns a part of a file, which must have the size that its first meta page declares. */
export type ReadAt = (position: number, length: number) => Buffer;

/** A branch has at least two children, so no valid tree is this deep. */
const MAX_DEPTH = 32;
/** Maximum size of a page with its overflow pages. A leaf can hold several large values. */
const MAX_NODE_BYTES = 256 * 2 ** 20;
/** etcd has about ten. */
const MAX_BUCKETS = 256;

/** The constructor and the iterators throw `WrongBackup` if the file is malformed. */
export class BboltReader {
  private readonly read: ReadAt;
  private readonly meta: Meta;
  private readonly isVisited: Uint8Array;
  private readonly buckets = new Map<string, Buffer>();

  constructor(read: ReadAt) {
    this.read = read;
    this.meta = decodeMeta(read(0, META_BYTES));

    // In a snapshot, the first meta page is the current one (`Tx.WriteTo` in bbolt's `tx.go`).
    if (decodeMeta(read(this.meta.pageBytes, META_BYTES)).transaction > this.meta.transaction) {
      throw malformed('its first meta page is outdated');
    }

    this.isVisited = new Uint8Array(this.meta.pageCount);
    for (const { key, value } of this.itemsOfTree(this.node(this.meta.root))) {
      if (this.buckets.size === MAX_BUCKETS) throw malformed(`it has more than ${MAX_BUCKETS} buckets`);
      this.buckets.set(key.toString('latin1'), value);
    }
  }

  has(bucket: string): boolean {
    return this.buckets.has(bucket);
  }

  /** Yields a bucket's items in key order, or nothing if it does not exist. Each bucket can be read once. */
  *items(name: string): Generator<Item> {
    const bucket = this.buckets.get(name);
    if (bucket === undefined) return;
    if (bucket.length < BUCKET_HEADER_BYTES) throw malformed(`the header of the bucket "${name}" is cut short`);
    const root = pageIdAt(bucket, 0);
    yield* this.itemsOfTree(root === 0 ? bucket.subarray(BUCKET_HEADER_BYTES) : this.node(root));
  }

  private *itemsOfTree(root: Buffer): Generator<Item> {
    let previous = NO_BYTES;
    for (const leaf of this.leaves(root, 0)) {
      for (const item of itemsOfLeaf(leaf)) {
        if (compareBytes(previous, item.key) >= 0) throw malformed('the keys of a bucket are out of order');
        previous = item.key;
        yield item;
      }
    }
  }

  private *leaves(node: Buffer, depth: number): Generator<Buffer> {
    if (depth > MAX_DEPTH) throw malformed(`a tree has more than ${MAX_DEPTH} levels`);
    if (node.length < PAGE_HEADER_BYTES || endOfElements(node) > node.length) {
      throw malformed('a page is too small for its elements');
    }

    const type = node.readUInt16LE(PAGE.type);
    if (type === PAGE_TYPE.leaf) {
      yield node;
      return;
    }

    if (type !== PAGE_TYPE.branch) throw malformed(`a tree has a page of type ${type}`);

    for (let at = PAGE_HEADER_BYTES; at < endOfElements(node); at += ELEMENT_BYTES) {
      yield* this.leaves(this.node(pageIdAt(node, at + BRANCH.child)), depth + 1);
    }
  }

  /** Reads a page with its overflow pages. */
  private node(id: number): Buffer {
    const { pageBytes, pageCount } = this.meta;
    if (id >= pageCount) throw malformed(`page ${id} is outside the file`);
    const first = this.read(id * pageBytes, pageBytes);
    if (pageIdAt(first, PAGE.id) !== id) throw malformed(`page ${id} has another page's ID`);
    const pages = 1 + first.readUInt32LE(PAGE.overflow);
    if (id + pages > pageCount || pages * pageBytes > MAX_NODE_BYTES) throw malformed(`page ${id} is too long`);
    if (this.isVisited.subarray(id, id + pages).includes(1)) throw malformed(`page ${id} is used twice`);
    this.isVisited.fill(1, id, id + pages);
    return pages === 1 ? first : this.read(id * pageBytes, pages * pageBytes);
  }
}

const endOfElements = (node: Buffer): number => PAGE_HEADER_BYTES + node.readUInt16LE(PAGE.count) * ELEMENT_BYTES;

function itemsOfLeaf(leaf: Buffer): Item[] {
  const items: Item[] = [];
  let end = endOfElements(leaf);
  for (let at = PAGE_HEADER_BYTES; at < endOfElements(leaf); at += ELEMENT_BYTES) {
    const keyAt = at + leaf.readUInt32LE(at + LEAF.offset);
    if (keyAt < end) throw malformed('the items of a page overlap');
    const valueAt = keyAt + leaf.readUInt32LE(at + LEAF.keyLength);
    end = valueAt + leaf.readUInt32LE(at + LEAF.valueLength);
    if (end > leaf.length) throw malformed('an item exceeds its page');
    items.push({ key: leaf.subarray(keyAt, valueAt), value: leaf.subarray(valueAt, end) });
  }
  return items;
}
