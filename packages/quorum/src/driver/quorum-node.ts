import { isUint8Array, wrongType } from '@dsys/codec';
import {
  CALL_OPTION_NAMES,
  type CallOptions,
  type Clock,
  type Driver,
  type DriverEvents,
  type Health,
  ProtocolNode,
} from '@dsys/core/driver';
import { encodeContext } from '../codec/context.ts';
import { MAX_KEY_BYTES } from '../codec/limits.ts';
import { checkText } from '../configuration/check-text.ts';
import type { QuorumMember } from '../configuration/cluster.ts';
import { checkOptions } from '../configuration/option-names.ts';
import type { ConflictPolicy, CrdtType, PrefixConfig } from '../configuration/prefix-config.ts';
import type { QuorumCore } from '../core.ts';
import { isServing, REST } from '../rebalancing/ring-transition.ts';
import { backUp } from '../storage/backup.ts';
import type { QuorumEvent, QuorumTypes } from '../types.ts';
import {
  counterOf,
  type Found,
  mapOf,
  type Parts,
  type QuorumCounter,
  type QuorumMap,
  type QuorumSet,
  setOf,
} from './crdt-handles.ts';
import { healthOf } from './health.ts';
import { logOversizedRecords } from './oversized-records.ts';
import { checkChange, checkGet, checkKey, checkList, checkPrefix, checkPut } from './request-checks.ts';
import type {
  AddPrefixResult,
  ChangeNodesOptions,
  ChangeNodesResult,
  GetOptions,
  GetResult,
  ListOptions,
  ListResult,
  PutOptions,
  PutResult,
  QuorumBackupResult,
} from './requests.ts';
import { type QuorumNodeOptions, startQuorumDriver } from './startup.ts';
import { type QuorumStatus, statusOf } from './status.ts';

/** Events of a {@link QuorumNode}, including the driver's events. */
export interface QuorumNodeEvents extends Omit<DriverEvents<QuorumTypes>, 'event'> {
  /**
   * The node has lost stored writes. It uses a new actor ID, and does not count toward read quorums until it has been
   * refilled.
   */
  readonly dataLoss: Omit<Extract<QuorumEvent, { type: 'forgot' }>, 'type'> & { readonly type: 'dataLoss' };
  /** This node has reached the next step of a membership change. */
  readonly ringChange: Omit<Extract<QuorumEvent, { type: 'ring' }>, 'type'> & { readonly type: 'ringChange' };
  /**
   * Two clusters with the same name have met, and ignore each other. Before the first epoch, it can also mean
   * that two changes conflict: then call {@link QuorumNode.changeMembers} with `replacePending`.
   */
  readonly membershipConflict: Omit<Extract<QuorumEvent, { type: 'conflict' }>, 'type'> & {
    readonly type: 'membershipConflict';
  };
  /** The node has left the cluster. It no longer serves requests and can be closed. */
  readonly left: Extract<QuorumEvent, { type: 'left' }>;
}

/**
 * A running node of a Dynamo-style store. Any node can coordinate any request. Once started, the node owns its
 * transport and storage, and closes them when it closes.
 *
 * Call {@link QuorumNode.bootstrap} or {@link QuorumNode.join} on the first start, and {@link QuorumNode.restart}
 * afterwards. `@dsys/quorum/service` makes this choice for you.
 *
 * @example
 * ```ts
 * import { QuorumNode } from '@dsys/quorum/driver';
 * import { memoryNetwork } from '@dsys/transport';
 * import { openMemory } from '@dsys/wal';
 *
 * const node = await QuorumNode.bootstrap({
 *   cluster: 'shop',
 *   nodes: [{ id: 'n1' }],
 *   id: 'n1',
 *   transport: memoryNetwork().join('n1'),
 *   storage: openMemory(),
 * });
 * await node.put('cart/42', new TextEncoder().encode('milk'));
 * const result = await node.get('cart/42');
 * if (result.outcome === 'found') console.log(result.values.length); // → 1
 * await node.close();
 * ```
 */
export class QuorumNode extends ProtocolNode<QuorumTypes, QuorumNodeEvents> {
  private readonly clock: Clock | undefined;

  /**
   * Starts a member on empty storage: in a new cluster, or in place of a lost disk, which the peers then refill. List
   * the current members in `nodes`. If the call rejects, nothing was written, and the caller must close the transport and storage.
   *
   * @throws `AlreadyInitialized` if the storage was already initialized.
   * @throws RangeError or TypeError if an option is invalid.
   */
  static bootstrap(options: QuorumNodeOptions): Promise<QuorumNode> {
    return QuorumNode.start(options, 'bootstrap');
  }

  /**
   * Starts a node from its existing storage. If the call rejects, the caller must close the transport and storage.
   *
   * @throws `NotInitialized` if the storage is empty.
   * @throws `WrongDisk` if the storage belongs to another node or cluster.
   * @throws `ClusterConfigMismatch` if `nodes`, `n` or `prefixes` do not match the storage.
   * @throws `NewerDisk` if a newer release wrote the storage.
   * @throws RangeError or TypeError if an option is invalid.
   */
  static restart(options: QuorumNodeOptions): Promise<QuorumNode> {
    return QuorumNode.start(options, 'restart');
  }

  /**
   * Starts a new node on empty storage. It waits until {@link QuorumNode.changeMembers} is called on a member to add
   * it.
   *
   * List the existing members in `nodes` and as peers of the transport. If the node later loses its disk, call
   * `join` again. Rejects in the same cases
   * as {@link QuorumNode.bootstrap}.
   */
  static join(options: QuorumNodeOptions): Promise<QuorumNode> {
    return QuorumNode.start(options, 'join');
  }

  private static async start(given: QuorumNodeOptions, how: 'bootstrap' | 'join' | 'restart'): Promise<QuorumNode> {
    return new QuorumNode(await startQuorumDriver(given, how), given.clock);
  }

  private constructor(driver: Driver<QuorumTypes>, clock: Clock | undefined) {
    if (typeof driver?.propose !== 'function') {
      throw new TypeError('Use QuorumNode.bootstrap(), .join() or .restart(), not new');
    }

    super({
      driver,
      className: 'QuorumNode',
      events: ['forgot', 'ring', 'conflict', 'left'],
      renamedEvents: {
        forgot: { name: 'dataLoss' },
        ring: { name: 'ringChange' },
        conflict: { name: 'membershipConflict' },
      },
    });
    this.addDirectoryRemedy(() => LOST_DIRECTORY_REMEDY);
    logOversizedRecords(driver);
    this.clock = clock;
  }

  /**
   * Reads a key from R replicas. Concurrent writes are returned as several values (siblings).
   *
   * @throws RangeError or TypeError if an argument is invalid.
   * @throws `NodeClosed` or `NodeFailed` if the node has stopped.
   */
  async get(key: string, options: GetOptions = {}): Promise<GetResult> {
    checkKey(this.core.state, key, null);
    const answer = await this.read(key, options);
    if (answer.outcome !== 'found') return answer;
    const { values, seen } = answer;
    // Copy the values, because the node still stores and replicates the originals.
    return {
      outcome: 'found',
      values: values.map((value) => new Uint8Array(value)),
      context: encodeContext(key, seen),
    };
  }

  /**
   * Writes a value to W replicas. Rejects in the same cases as {@link QuorumNode.get}.
   *
   * @throws `DecodeError` if `context` is corrupted or belongs to another key.
   */
  async put(key: string, value: Uint8Array, options: PutOptions = {}): Promise<PutResult> {
    checkKey(this.core.state, key, null);
    if (!isUint8Array(value)) throw wrongType('value', 'a Uint8Array', value);
    return await this.write(key, new Uint8Array(value), options); // The node keeps the bytes.
  }

  /**
   * Deletes a key by writing a tombstone. Under `siblings`, only the values that a read returned are deleted.
   *
   * @throws TypeError if the key's rule is `siblings`, and `context` is missing.
   */
  async delete(key: string, options: PutOptions = {}): Promise<PutResult> {
    checkText('key', key, MAX_KEY_BYTES);
    return this.write(key, null, options);
  }

  /**
   * Returns a handle for the CRDT counter at `key`.
   *
   * @throws RangeError if the key's prefix does not have the rule `counter`.
   */
  getCounter(key: string): QuorumCounter {
    return counterOf(this.partsOf(key, 'counter'));
  }

  /**
   * Returns a handle for the CRDT set at `key`.
   *
   * @throws RangeError if the key's prefix does not have the rule `set`.
   */
  getSet(key: string): QuorumSet {
    return setOf(this.partsOf(key, 'set'));
  }

  /**
   * Returns a handle for the CRDT map at `key`.
   *
   * @throws RangeError if the key's prefix does not have the rule `map`.
   */
  getMap(key: string): QuorumMap {
    return mapOf(this.partsOf(key, 'map'));
  }

  /**
   * Iterates over the keys on this node, in no particular order, skipping tombstones. To list the whole store, use
   * {@link QuorumNode.list}. A key that is added or deleted during the iteration may or may not appear.
   */
  *keys(): Generator<string, void, undefined> {
    const { id, tables, tombstones } = this.core.state;
    for (const key of tables.get(id)!.keys()) if (!tombstones.has(key)) yield key;
  }

  /**
   * Lists one page of the keys of the whole store. Like a read with the default quorum, it includes every key whose write
   * was acknowledged before the listing started, and omits deleted keys. Rejects in the same cases as
   * {@link QuorumNode.get}.
   *
   * @example
   * ```ts
   * import type { QuorumNode } from '@dsys/quorum/driver';
   *
   * declare const node: QuorumNode;
   * let after: string | null = null;
   * do {
   *   const page = await node.list({ prefix: 'cart/', after });
   *   if (page.outcome !== 'listed') throw new Error(page.outcome);
   *   console.log(page.keys);
   *   after = page.next;
   * } while (after !== null);
   * ```
   */
  async list(options: ListOptions = {}): Promise<ListResult> {
    const checked = checkList(options);
    return (await this.driver.ask((ref) => ({ type: 'list', ref, ...checked }), asked(options))) as ListResult;
  }

  /**
   * Adds a rule for a prefix under which no key exists. It needs all nodes, and refuses writes to the prefix while they
   * verify that. The store remembers the prefix. `restart` accepts it in the `prefixes` option, and a restore requires it.
   *
   * @param config - The conflict policy, or `{ rule, n }`. `n` must not exceed the highest replication factor in use.
   * @throws RangeError if the prefix already has another rule, or if an argument is invalid.
   */
  async addPrefix(
    prefix: string,
    config: ConflictPolicy | PrefixConfig,
    options: CallOptions = {},
  ): Promise<AddPrefixResult> {
    checkOptions('QuorumNode.addPrefix', options, CALL_OPTION_NAMES);
    const range = checkPrefix(this.core.state, prefix, config);
    if (range === null) return { outcome: 'changed' };
    return (await this.driver.ask((ref) => ({ type: 'addPrefix', ref, range }), asked(options))) as AddPrefixResult;
  }

  /**
   * Changes the membership while the store keeps serving requests. Resolves to `changed` once the new replicas have
   * their keys and the removed nodes are no longer needed.
   *
   * All nodes must be up, except those listed in `lost`; `status().ring.waitingFor` names the nodes that the change
   * is waiting for. After the outcome `unknown`, it is safe to repeat the call.
   * Rejects in the same cases as {@link QuorumNode.get}.
   *
   * @param nodes - The complete new member list.
   */
  async changeMembers(nodes: readonly QuorumMember[], options: ChangeNodesOptions = {}): Promise<ChangeNodesResult> {
    const checked = checkChange(this.core.state, nodes, options);
    const answer = await this.driver.ask((ref) => ({ type: 'changeNodes', ref, ...checked }), asked(options));
    return answer as ChangeNodesResult;
  }

  /**
   * Streams this node's part of a backup. For a full backup, call this on all nodes at the same time and concatenate
   * the parts. Read the result with `openStoreBackup`, and restore it with {@link restoreStore}.
   */
  async backup(): Promise<QuorumBackupResult> {
    const { state } = this.core;
    if (!isServing(state)) return { outcome: 'unavailable' };
    return state.rings.step === REST ? { outcome: 'backed-up', bytes: backUp(state) } : { outcome: 'other-change' };
  }

  /** Returns a snapshot of the node's state and statistics. */
  status(): QuorumStatus {
    return statusOf(this.driver.status(), this.core.state);
  }

  /**
   * Reports whether the node is live and ready, and the reasons if it is not. A node whose disk was replaced or corrupted is not ready
   * until its peers have refilled it. The reason has the code `lagging` and shows the progress.
   */
  health(): Health {
    return healthOf(this.driver.health(), this.core.state);
  }

  private get core(): QuorumCore {
    return this.driver.core as QuorumCore;
  }

  private async read(key: string, options: GetOptions): Promise<Found> {
    const r = checkGet(this.core.state, key, options);
    return (await this.driver.ask((ref) => ({ type: 'get', ref, key, r }), asked(options))) as Found;
  }

  private partsOf(key: string, rule: CrdtType): Parts {
    // Every call checks the key again, because `addPrefix` can change the rule of an unused key.
    const checkedKey = (): string => {
      checkKey(this.core.state, key, rule);
      return key;
    };
    checkedKey();
    return {
      read: (options = {}) => this.read(checkedKey(), options),
      change: (change, options = {}) => this.write(checkedKey(), change, options),
      wallNow: () => this.wallNow(),
    };
  }

  private async write(key: string, value: Uint8Array | null, options: PutOptions): Promise<PutResult> {
    const { context, timeMs, w, standIns } = checkPut(this.core.state, key, value, options, () => this.wallNow());
    const { signal } = options;
    const bytes = value?.length ?? 0;
    const answer = await this.driver.ask(
      (ref) => ({ type: 'put', ref, key, value, context, timeMs, w, standIns }),
      signal === undefined ? { bytes } : { signal, bytes },
    );
    return answer as PutResult;
  }

  private wallNow(): number {
    return Math.floor(this.clock?.wallNow?.() ?? Date.now());
  }
}

const asked = ({ signal }: CallOptions): CallOptions => (signal === undefined ? {} : { signal });

const LOST_DIRECTORY_REMEDY =
  'If no other member has lost its directory, and writes use w > 1, restart this member on an empty directory. ' +
  'Otherwise, stop the clients, run "dsys quorum backup FILE --url URLS" with the admin URLs of all members, ' +
  'stop the members, and run "dsys quorum restore FILE NEW_DIR --cluster NEW_NAME --id ID".';
