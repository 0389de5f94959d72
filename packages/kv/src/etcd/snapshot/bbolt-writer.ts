/** Writes a bbolt file sequentially. Each tree is built from its leaves up, so a page precedes its parent. */
import { Buffer } from 'node:buffer';
import { NO_BYTES } from '../../keys.ts';
import {
  BRANCH,
  BUCKET_FLAG,
  BUCKET_HEADER_BYTES,
  ELEMENT_BYTES,
  FORMAT_VERSION,
  type Item,
  LEAF,
  MAGIC,
  META,
  metaChecksum,
  PAGE,
  PAGE_HEADER_BYTES,
  PAGE_TYPE,
} from './bbolt-format.ts';

/** For each bucket, a function that returns its items in key order. It is called twice. */
export type Buckets = Readonly<Record<string, () => Iterable<Item>>>;

const PAGE_BYTES = 4_096;
const FREELIST_PAGE = 2;
/** This many of etcd's keys fit in one branch page. */
const MAX_CHILDREN = 100;

/** A page and its lowest key. */
interface Child {
  readonly id: number;
  readonly key: Buffer;
}

type Pages<T> = Generator<Buffer, T, undefined>;

/** Yields the file. An empty chunk is only an opportunity to pause. */
export function* writeBbolt(buckets: Buckets): Generator<Uint8Array, void, undefined> {
  // The meta pages come first but hold the number of pages, which a dry run determines.
  const dryRun = new TreeWriter();
  for (const _ of dryRun.database(buckets)) yield NO_BYTES;
  yield metaPage(0, dryRun);
  yield metaPage(1, dryRun);
  yield newPage(FREELIST_PAGE, PAGE_TYPE.freelist);
  yield* new TreeWriter().database(buckets);
}

class TreeWriter {
  pageCount = FREELIST_PAGE + 1;
  root = 0;

  *database(buckets: Buckets): Pages<void> {
    const headers: Item[] = [];
    for (const name of Object.keys(buckets).sort()) {
      const root = yield* this.tree(buckets[name]!(), 0);
      const value = Buffer.alloc(BUCKET_HEADER_BYTES);
      value.writeBigUInt64LE(BigInt(root));
      headers.push({ key: Buffer.from(name), value });
    }
    this.root = yield* this.tree(headers, BUCKET_FLAG);
  }

  /** Returns the ID of the root page. */
  private *tree(items: Iterable<Item>, flags: number): Pages<number> {
    let level: Child[] = [];
    for (const group of leafGroups(items)) level.push(yield* this.leaf(group, flags));
    while (level.length > 1) {
      const parents: Child[] = [];
      for (const group of branchGroups(level)) parents.push(yield* this.branch(group));
      level = parents;
    }
    return level[0]!.id;
  }

  private *leaf(items: readonly Item[], flags: number): Pages<Child> {
    const { id, page } = this.allocate(PAGE_TYPE.leaf, items.map(sizeOf));
    let end = elementAt(items.length);
    for (const [i, { key, value }] of items.entries()) {
      const at = elementAt(i);
      page.writeUInt32LE(flags, at + LEAF.flags);
      page.writeUInt32LE(end - at, at + LEAF.offset);
      page.writeUInt32LE(key.length, at + LEAF.keyLength);
      page.writeUInt32LE(value.length, at + LEAF.valueLength);
      page.set(key, end);
      page.set(value, end + key.length);
      end += key.length + value.length;
    }

    yield page;
    return { id, key: items[0]?.key ?? Buffer.alloc(0) };
  }

  private *branch(children: readonly Child[]): Pages<Child> {
    const sizes = children.map(({ key }) => ELEMENT_BYTES + key.length);
    const { id, page } = this.allocate(PAGE_TYPE.branch, sizes);
    let end = elementAt(children.length);
    for (const [i, child] of children.entries()) {
      const at = elementAt(i);
      page.writeUInt32LE(end - at, at + BRANCH.offset);
      page.writeUInt32LE(child.key.length, at + BRANCH.keyLength);
      page.writeBigUInt64LE(BigInt(child.id), at + BRANCH.child);
      page.set(child.key, end);
      end += child.key.length;
    }

    yield page;
    return { id, key: children[0]!.key };
  }

  private allocate(type: number, elementSizes: readonly number[]): { id: number; page: Buffer } {
    const id = this.pageCount;
    const page = newPage(id, type, elementSizes);
    this.pageCount += page.length / PAGE_BYTES;
    return { id, page };
  }
}

const elementAt = (index: number): number => PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
const sizeOf = ({ key, value }: Item): number => ELEMENT_BYTES + key.length + value.length;

/** Yields as many items at a time as fit in a page. An empty bucket has one empty leaf. */
function* leafGroups(items: Iterable<Item>): Generator<Item[]> {
  let group: Item[] = [];
  let bytes = PAGE_HEADER_BYTES;
  for (const item of items) {
    if (group.length > 0 && bytes + sizeOf(item) > PAGE_BYTES) {
      yield group;
      group = [];
      bytes = PAGE_HEADER_BYTES;
    }
    group.push(item);
    bytes += sizeOf(item);
  }
  yield group;
}

/** Divides evenly, because bbolt panics when it rebalances an only child (`rebalance` in its `node.go`). */
function branchGroups(children: readonly Child[]): Child[][] {
  const groups = Math.ceil(children.length / MAX_CHILDREN);
  const startOf = (group: number): number => Math.floor((group * children.length) / groups);
  return Array.from({ length: groups }, (_, i) => children.slice(startOf(i), startOf(i + 1)));
}

function newPage(id: number, type: number, elementSizes: readonly number[] = []): Buffer {
  const pages = Math.ceil(elementSizes.reduce((sum, size) => sum + size, PAGE_HEADER_BYTES) / PAGE_BYTES);
  const page = Buffer.alloc(pages * PAGE_BYTES);
  page.writeBigUInt64LE(BigInt(id), PAGE.id);
  page.writeUInt16LE(type, PAGE.type);
  page.writeUInt16LE(elementSizes.length, PAGE.count);
  page.writeUInt32LE(pages - 1, PAGE.overflow);
  return page;
}

function metaPage(id: 0 | 1, { root, pageCount }: TreeWriter): Buffer {
  const page = newPage(id, PAGE_TYPE.meta);
  page.writeUInt32LE(MAGIC, META.magic);
  page.writeUInt32LE(FORMAT_VERSION, META.version);
  page.writeUInt32LE(PAGE_BYTES, META.pageBytes);
  page.writeBigUInt64LE(BigInt(root), META.root);
  page.writeBigUInt64LE(BigInt(FREELIST_PAGE), META.freelist);
  page.writeBigUInt64LE(BigInt(pageCount), META.pageCount);
  page.writeBigUInt64LE(id === 0 ? 2n : 1n, META.transaction);
  page.writeBigUInt64LE(metaChecksum(page), META.checksum);
  return page;
}
