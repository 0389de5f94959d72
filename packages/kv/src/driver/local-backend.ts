/** The additions of an embedded member to {@link KvBackend}. The etcd server and the operations build on them. */
import type { CallOptions, ChangeStream, KvBackend } from '../backend.ts';
import type { RangeRequest, RangeResponse, WatchRequest } from '../model.ts';

/** The size and position of a member's copy of the store. */
export interface StoreStatus {
  /** The latest revision. */
  readonly revision: number;
  /** The oldest revision that can be read or watched, or 0 if nothing has been compacted. */
  readonly compactRevision: number;
  /** Number of keys. */
  readonly keys: number;
  /** Number of leases. */
  readonly leases: number;
  /** Number of open watches on this member. */
  readonly watches: number;
  /** Size of the keys, their history and the leases, as the quota counts it, in bytes. */
  readonly usedBytes: number;
  /** The part of `usedBytes` that a compaction of the latest revision would free. */
  readonly historyBytes: number;
  /** The quota, in bytes. */
  readonly quotaBytes: number;
  /** Whether a write was refused for lack of space, and no space has been freed since. */
  readonly isFull: boolean;
}

/** A checksum of a member's keys and history. */
export interface StoreHash {
  /** The checksum. Members with the same `revision` and `compactRevision` must have the same one. */
  readonly hash: number;
  /** The last revision that it covers. */
  readonly revision: number;
  /** The first revision that it covers, or 0 if nothing has been compacted. */
  readonly compactRevision: number;
}

/** The byte-level API of an embedded member. */
export interface LocalBackend extends KvBackend {
  /** This member's latest revision. */
  readonly revision: number;
  /**
   * Whether this member has stopped applying the log, for example because its disk is full. It then renews no leases,
   * and its watches wait.
   */
  readonly isStalled: boolean;
  /** Returns the size and position of this member's copy. */
  status(): StoreStatus;
  /** Returns a checksum of this member's copy up to a revision, which defaults to the latest. */
  hash(revision?: number): Promise<StoreHash>;
  /**
   * Opens a watch that shares its changes with other such watches, to save memory. The caller must not modify them.
   *
   * @internal
   */
  watchShared(request: WatchRequest): Promise<ChangeStream>;
  /**
   * Reads the current version of a single key from this member's copy, without queueing. Call it right after `sync`.
   * Returns `null` for any other request, and if the entry is large.
   *
   * @internal
   */
  lookUp(request: RangeRequest): RangeResponse | null;
  /** Resolves once this member has applied every write that completed before the call. */
  sync(options?: CallOptions): Promise<void>;
  /**
   * Increases the revision by a positive number, and compacts all history. After a restore from a backup, it keeps
   * revisions and fencing tokens from being reused. It also clears the lease checkpoints.
   */
  bumpRevision(by: number, options?: CallOptions): Promise<void>;
  /** Returns this member's copy of the cluster's metadata, such as client URLs. It has no revisions or watches. */
  metadata(): ReadonlyMap<string, string>;
  /** Sets or deletes an item of the metadata. It holds at most 1,024 items, with values of up to 16 KiB. */
  setMetadata(name: string, value: string | null, options?: CallOptions): Promise<void>;
}
