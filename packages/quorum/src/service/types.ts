/** The public types of `openQuorum`. */
import type { Renewable, ServiceCallOptions, ServiceEvents, ServiceHealth } from '@dsys/core/service';
import type { NodeId } from '@dsys/transport';
import type { QuorumCluster } from '../configuration/cluster.ts';
import type { ConflictPolicy, PrefixConfig } from '../configuration/prefix-config.ts';
import type { QuorumNode } from '../driver/quorum-node.ts';
import type { GetOptions, PutOptions } from '../driver/requests.ts';
import type { QuorumNodeOptions } from '../driver/startup.ts';

/** The settings of the underlying node that `nodeOptions` accepts. */
export type QuorumTuningOptions = Pick<
  QuorumNodeOptions,
  | 'requestTimeoutMs'
  | 'antiEntropyIntervalMs'
  | 'handoffIntervalMs'
  | 'tombstoneGcIntervalMs'
  | 'maxValueBytes'
  | 'maxSiblings'
  | 'maxHints'
  | 'quotaBytes'
  | 'compactAfterBytes'
  | 'limits'
  | 'trace'
>;

/** Merges two or more siblings, which are concurrently written values of a key. Their order is arbitrary. */
export type Resolver<V> = (siblings: V[], key: string) => V | Promise<V>;

/** How a store replicates keys and resolves conflicts. `n` and the initial `prefixes` must be the same on all nodes, at every start. */
export interface StoreDefinition<V> extends Pick<QuorumCluster, 'n' | 'prefixes'> {
  /**
   * The function with which `get` and `update` merge siblings. Under the rule `siblings`, `update` needs one, here or in
   * its own options.
   *
   * @defaultValue none: if siblings differ, `get` rejects with `NotApplied` and the code `conflict`
   */
  readonly resolve?: Resolver<V>;
}

/** Options of every call. */
export interface StoreCallOptions extends Pick<ServiceCallOptions, 'signal'> {
  /**
   * Timeout of the call, in milliseconds. A read or write fails earlier if too few replicas respond within
   * `nodeOptions.requestTimeoutMs`.
   *
   * @defaultValue the store's `timeoutMs`
   */
  readonly timeoutMs?: number;
}

/** Options of a read. */
export interface StoreReadOptions extends StoreCallOptions, Pick<GetOptions, 'r'> {}

/** Options of a read that returns one value. */
export interface StoreGetOptions<V> extends StoreReadOptions {
  /**
   * The function that merges siblings.
   *
   * @defaultValue the store's `resolve`
   */
  readonly resolve?: Resolver<V>;
}

/** Options of a write. */
export interface StoreWriteOptions extends StoreCallOptions, Pick<PutOptions, 'w' | 'sloppyQuorum'> {}

/** Options of `put` and `delete`. */
export interface StorePutOptions extends StoreWriteOptions {
  /**
   * Causal context from `getSiblings`. The write replaces the values that this read returned. Only the rule `siblings`
   * uses it.
   *
   * @defaultValue the context of a new read from `w` replicas, or from one if `sloppyQuorum` is set
   */
  readonly context?: Uint8Array;
}

/** Options of `update`. */
export interface StoreUpdateOptions<V> extends StoreGetOptions<V>, StoreWriteOptions {}

/** Options of `list`. The timeout applies to each page of keys. */
export interface StoreListOptions extends StoreCallOptions {
  /**
   * Prefix of the keys to list.
   *
   * @defaultValue `''`, for all keys
   */
  readonly prefix?: string;
}

/** The concurrent values of a key. */
export interface Siblings<V> {
  /** The values, in arbitrary order. It is empty if the key does not exist. */
  readonly values: V[];
  /** The causal context for the write that replaces them. */
  readonly context: Uint8Array;
}

/** A CRDT counter. Repeating an `add` after `OutcomeUnknown` can count it twice. */
export interface StoreCounter {
  /** Adds an integer between -2^40 and 2^40. The default amount is 1. */
  add(amount?: number, options?: StoreWriteOptions): Promise<void>;
  /** Returns the sum of all additions. */
  get(options?: StoreReadOptions): Promise<number>;
}

/**
 * An add-wins CRDT set of up to 256 elements. Elements are compared by their contents, whatever the order of their keys.
 * An element with a circular reference is compared in serialized form.
 */
export interface StoreSet<T> {
  /** Adds an element. It survives a concurrent removal. */
  add(element: T, options?: StoreWriteOptions): Promise<void>;
  /** Removes the elements with equal contents. For an object, it first reads the set from `w` replicas. */
  remove(element: T, options?: StoreWriteOptions): Promise<void>;
  /** Returns the distinct elements, in arbitrary order. */
  get(options?: StoreReadOptions): Promise<T[]>;
}

/** An add-wins CRDT map of up to 256 fields. Concurrent writes to one field are resolved by last-write-wins. */
export interface StoreMap<Fields> {
  /** Sets a field. It survives a concurrent removal. */
  set<Name extends keyof Fields & string>(name: Name, value: Fields[Name], options?: StoreWriteOptions): Promise<void>;
  /** Removes a field. */
  remove(name: keyof Fields & string, options?: StoreWriteOptions): Promise<void>;
  /** Returns the fields that are set. */
  get(options?: StoreReadOptions): Promise<Partial<Fields>>;
}

/** A member, as `members.list` reports it. */
export interface StoreMemberInfo {
  /** The member's ID. */
  readonly id: NodeId;
  /** The address at which the other members reach it. */
  readonly address: string;
  /** A `joining` node has not received all its keys yet, and a `refilling` one is replacing its disk. */
  readonly state: 'joining' | 'active' | 'refilling' | 'leaving';
  /** Whether it has stopped responding to this node's heartbeats. */
  readonly isDown: boolean;
}

/** Options of `members.remove`. */
export interface RemoveMemberOptions extends StoreCallOptions {
  /**
   * Whether the node has failed permanently. The change then does not wait for it, and writes that only it acknowledged
   * are lost. Make sure that it has stopped: if it is only unreachable, the writes that it still accepts are lost too.
   *
   * @defaultValue `false`
   */
  readonly lost?: boolean;
}

/**
 * Membership changes. They work on any member, run one at a time, and continue if the caller stops waiting. A change
 * finishes only if every member is up or was removed as `lost`.
 */
export interface StoreMembers {
  /**
   * Adds a node, and resolves once the members have agreed on that. Start the node before or afterwards, with at least one
   * current member in its `members` option. It is listed as `joining` until it has received its keys.
   */
  add(id: NodeId, address: string, options?: StoreCallOptions): Promise<void>;
  /**
   * Removes a member, or cancels its addition. Resolves once its keys have moved, and the member then closes itself. To
   * add it again, first move its data directory aside.
   */
  remove(id: NodeId, options?: RemoveMemberOptions): Promise<void>;
  /** Returns this node's view of the members, sorted by ID. It needs no other node. */
  list(): Promise<StoreMemberInfo[]>;
}

/** The events of a store's node. `node.on` has further ones. */
export interface StoreEvents extends Pick<ServiceEvents, 'closed'> {
  /** The members or their states changed. */
  readonly members: readonly StoreMemberInfo[];
  /**
   * The node has found that it lost stored writes. It is not ready until its peers have refilled it. A loss that was found
   * during start-up is delivered to each listener when it subscribes.
   */
  readonly dataLoss: { readonly reason: 'damaged' | 'replaced' | 'outdated' };
}

/**
 * A running node of a store. Any node serves any key. Values may hold JSON values, `Map`, `Set`, `Date`, `bigint` and
 * `Uint8Array`.
 *
 * A call that fails rejects with `NotApplied` if it had no effect, and with `OutcomeUnknown` if it may have one. The
 * error's `code` is the cause. An invalid key or option causes a `RangeError` or `TypeError`.
 *
 * @example
 * ```ts
 * import { NotApplied, type QuorumStore } from '@dsys/quorum/service';
 *
 * declare const db: QuorumStore<string[]>; // From openQuorum().
 * const resolve = (siblings: readonly string[][]) => [...new Set(siblings.flat())];
 * try {
 *   await db.update('tags/7', (tags = []) => [...tags, 'new'], { resolve });
 *   console.log(await db.get('tags/7', { resolve }));
 * } catch (error) {
 *   if (error instanceof NotApplied) console.log(`safe to retry: ${error.code}`);
 * }
 * ```
 */
export interface QuorumStore<V = unknown> extends Renewable {
  /** This node's ID. */
  readonly id: NodeId;
  /** The membership. */
  readonly members: StoreMembers;
  /** The underlying node, for backups and detailed status. Its values are serialized. */
  readonly node: QuorumNode;
  /** Returns the key's value, or `undefined` if it does not exist. Siblings are merged by `resolve`, but stay stored. */
  get(key: string, options?: StoreGetOptions<V>): Promise<V | undefined>;
  /** Returns all concurrent values of a key, and the context with which `put` replaces them. */
  getSiblings(key: string, options?: StoreReadOptions): Promise<Siblings<V>>;
  /** Replaces the key's value. Under the rule `siblings`, a concurrent write is kept as a sibling. */
  put(key: string, value: V, options?: StorePutOptions): Promise<void>;
  /** Deletes a key, which may be a CRDT. Under the rule `siblings`, a concurrent write survives. */
  delete(key: string, options?: StorePutOptions): Promise<void>;
  /**
   * Reads a key, merges its siblings, and replaces them with the result of `change`, which it also returns.
   *
   * A member runs its updates of one key one at a time. Concurrent updates on different members read the same value. Under
   * `last-write-wins`, their results overwrite each other. Under `siblings`, they become siblings, which `resolve` must
   * merge: a resolver that picks one of them loses the other updates. Equal results count as one sibling, so no resolver
   * can add up increments. To count, use {@link getCounter}.
   *
   * @param change - Called once, with `undefined` if the key does not exist. If it throws, nothing is written. It must not
   * await another update of the same key, which would wait for it.
   * @throws TypeError if the key's rule is `siblings`, and neither the call nor the store has a `resolve` function.
   * @throws RangeError if the key's rule is `linearizable`.
   */
  update(key: string, change: (value: V | undefined) => V | Promise<V>, options?: StoreUpdateOptions<V>): Promise<V>;
  /** Returns the counter at a key whose prefix has the rule `counter`. */
  getCounter(key: string): StoreCounter;
  /** Returns the set at a key whose prefix has the rule `set`. */
  getSet<T = unknown>(key: string): StoreSet<T>;
  /** Returns the map at a key whose prefix has the rule `map`. */
  getMap<Fields extends object = Record<string, unknown>>(key: string): StoreMap<Fields>;
  /** Iterates over the keys of the whole store, in arbitrary order. Keys that change meanwhile may or may not appear. */
  list(options?: StoreListOptions): AsyncIterableIterator<string>;
  /**
   * Adds a rule for a prefix under which no key exists. It needs all members, and does nothing if the prefix already has
   * this rule. The store remembers the prefix. Add it to the `prefixes` option afterwards, because a restore requires it.
   */
  addPrefix(prefix: string, config: ConflictPolicy | PrefixConfig, options?: StoreCallOptions): Promise<void>;
  /** Subscribes to an event, and returns a function that unsubscribes. */
  on<K extends keyof StoreEvents>(name: K, listener: (event: StoreEvents[K]) => void): () => void;
  /** Returns liveness, readiness and warnings. */
  health(): ServiceHealth;
  /** Returns this node's metrics in Prometheus's text format. */
  metricsText(): string;
  /** Stops the node. Pending calls are rejected. */
  close(): Promise<void>;
  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
