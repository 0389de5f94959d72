/** The arguments and results of reads and writes. */
import type { CallOptions } from '../backend.ts';
import type { Bytes } from './bytes.ts';
import type { Entry } from './entry.ts';

/** Selects keys. Set either `key`, or `prefix`, or at least one of `start` and `end`. */
export interface KeySelector {
  /**
   * A single key.
   *
   * @defaultValue none
   */
  readonly key?: Bytes | undefined;
  /**
   * Prefix of the keys. The empty string selects all keys.
   *
   * @defaultValue none
   */
  readonly prefix?: Bytes | undefined;
  /**
   * First key of a range.
   *
   * @defaultValue the lowest key
   */
  readonly start?: Bytes | undefined;
  /**
   * Exclusive end of a range.
   *
   * @defaultValue no end
   */
  readonly end?: Bytes | undefined;
}

/** Selects the version of the store to read. */
export interface AtRevision {
  /**
   * Revision to read at. It must not have been compacted.
   *
   * @defaultValue the latest
   */
  readonly revision?: number | undefined;
}

/** Selects the keys to list, and their order. */
export interface RangeQuery extends KeySelector, AtRevision {
  /**
   * Key after which to continue, in the order of the listing. Pass the previous page's last key and its `revision`.
   *
   * @defaultValue none
   */
  readonly after?: Bytes | undefined;
  /**
   * Maximum number of keys.
   *
   * @defaultValue no limit
   */
  readonly limit?: number | undefined;
  /**
   * Whether to start with the highest key.
   *
   * @defaultValue `false`
   */
  readonly descending?: boolean | undefined;
  /**
   * Whether to omit the values.
   *
   * @defaultValue `false`
   */
  readonly keysOnly?: boolean | undefined;
}

/** The option that {@link Kv.scan} adds to a {@link RangeQuery}. */
export interface PageSize {
  /**
   * Number of keys to read per request.
   *
   * @defaultValue 1,000
   */
  readonly pageSize?: number | undefined;
}

/** The result of {@link Kv.list}. */
export interface Page {
  /** The keys that were found, in order. */
  readonly entries: Entry[];
  /** The revision that was read. Read further pages at this revision, and watch from the one after it. */
  readonly revision: number;
  /** Whether `limit` left keys out. */
  readonly more: boolean;
}

/** Selects the lease of a key that is written. */
export interface WithLease {
  /**
   * A lease or its ID. The key is deleted when the lease ends. A write without a lease detaches the key from its lease.
   *
   * @defaultValue none
   */
  readonly lease?: { readonly id: bigint } | bigint | undefined;
}

/** Gives a key an expiry time. */
export interface WithTtl {
  /**
   * Time after which the key is deleted, in whole seconds from the start of the call. A later `put` replaces or removes
   * the expiry time. It cannot be combined with `lease`.
   *
   * The write creates a lease, which can end early once it has no keys. On etcd, it stays for the whole TTL.
   *
   * @defaultValue no expiry
   */
  readonly ttlSeconds?: number | undefined;
}

/** Options of {@link Kv.update}, {@link Kv.updateJson} and {@link Kv.increment}. */
export interface UpdateOptions extends CallOptions {
  /**
   * Time after which the key is deleted, in whole seconds from the start of the call. See {@link WithTtl}.
   *
   * @defaultValue the key keeps its expiry time or lease
   */
  readonly ttlSeconds?: number | undefined;
  /**
   * Whether `ttlSeconds` applies only to a key that has no expiry time or lease yet. Use it to count in a fixed window.
   *
   * @defaultValue `false`
   */
  readonly keepTtl?: boolean | undefined;
}

/** Requests the versions that a write replaces. */
export interface WithPrevious {
  /**
   * Whether to include the version that was overwritten or deleted.
   *
   * @defaultValue `false`
   */
  readonly previous?: boolean | undefined;
}

/** The result of {@link Kv.put}. */
export interface PutResult {
  /** The revision of the write. */
  readonly revision: number;
  /** The overwritten version, if it was requested and the key existed. */
  readonly previous: Entry | null;
}

/** The result of {@link Kv.delete}. */
export interface DeleteResult {
  /** The store's revision after the request. */
  readonly revision: number;
  /** Number of deleted keys. */
  readonly deleted: number;
  /** The deleted versions, if they were requested. */
  readonly previous: Entry[];
}

/** Options of {@link Kv.namespace}. */
export interface NamespaceOptions {
  /**
   * Whether to accept a prefix that ends in a letter or digit. Set it to reach data that is stored under such a prefix.
   * The namespace includes the keys of every longer prefix, so it is separate only if all IDs have the same length.
   *
   * @defaultValue `false`
   */
  readonly allowKeyOverlap?: boolean | undefined;
}

/** Options of {@link Kv.close}. */
export interface CloseOptions {
  /**
   * Maximum time to wait for jobs and the holders of locks and leaderships to stop their work, in milliseconds. It also
   * limits each job's `drainMs`.
   *
   * @defaultValue 3,000 after all jobs have drained
   */
  readonly drainTimeoutMs?: number | undefined;
}
