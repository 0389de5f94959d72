import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { CoreOf, StateMachine } from '@dsys/core';
import {
  type CallOptions,
  type Clock,
  type Driver,
  type DriverEvents,
  type DriverStatus,
  type Health,
  LogNode,
  type LogNodeOptions,
  NODE_OPTION_NAMES,
  startLogDriver,
} from '@dsys/core/driver';
import { checkNodeId, type NodeId } from '@dsys/transport';
import type { CloseOptions } from '@dsys/wal';
import { backUp } from '../backup.js';
import { checkText } from '../check-text.js';
import { CLUSTER_OPTION_NAMES, checkCluster, type QuorumCluster, type QuorumMember, ringAfter } from '../cluster.js';
import { decodeContext, encodeContext } from '../codec/context.js';
import { MAX_KEY_BYTES } from '../codec/limits.js';
import type { QuorumCore } from '../core.js';
import { withOptions } from '../option-names.js';
import { QUORUM_OPTION_NAMES, type QuorumOptions, settingsOf } from '../options.js';
import { type CrdtType, checkNodesSuffice, copiesOf, isCrdt, ruleOf } from '../prefix-config.js';
import { quorumWithRefill } from '../protocol.js';
import { isDeleted, mostRecordBytes } from '../record.js';
import { describeRefill, isRefilling } from '../refill.js';
import { hintCountOf } from '../replica.js';
import { isServing, REST, type RingStep, STEPS } from '../ring-transition.js';
import { nameOf, type QuorumState } from '../state.js';
import type { QuorumEvent, QuorumTypes } from '../types.js';
import {
  counterOf,
  type Found,
  mapOf,
  type Parts,
  type QuorumCounter,
  type QuorumMap,
  type QuorumSet,
  setOf,
} from './crdt-handles.js';
import {
  type ChangeNodesOptions,
  type ChangeNodesResult,
  GET_OPTION_NAMES,
  type GetOptions,
  type GetResult,
  type PutOptions,
  type PutResult,
  type QuorumBackupResult,
  WRITE_OPTION_NAMES,
} from './requests.js';

/**
 * Options of a {@link QuorumNode}: the cluster configuration, this node's ID, transport and storage, and its settings.
 */
export interface QuorumNodeOptions
  extends QuorumCluster,
    QuorumOptions,
    Omit<LogNodeOptions<QuorumTypes>, 'stateMachine' | 'commandBytes'> {}

/** Events of a {@link QuorumNode}, including the driver's events. */
export interface QuorumNodeEvents extends Omit<DriverEvents<QuorumTypes>, 'event'> {
  /**
   * The node has lost stored writes. It uses a new actor ID, and no longer counts toward quorums for `linearizable`
   * keys.
   */
  readonly dataLoss: Omit<Extract<QuorumEvent, { type: 'forgot' }>, 'type'> & { readonly type: 'dataLoss' };
  /** @deprecated Use `dataLoss`. */
  readonly forgot: Extract<QuorumEvent, { type: 'forgot' }>;
  /** This node has reached the next step of a membership change. */
  readonly ringChange: Omit<Extract<QuorumEvent, { type: 'ring' }>, 'type'> & { readonly type: 'ringChange' };
  /** @deprecated Use `ringChange`. */
  readonly ring: Extract<QuorumEvent, { type: 'ring' }>;
  /**
   * Two different membership changes were requested, or two clusters with the same name have met. No data moves until
   * an operator calls {@link QuorumNode.changeMembers} with `replacePending`.
   */
  readonly membershipConflict: Omit<Extract<QuorumEvent, { type: 'conflict' }>, 'type'> & {
    readonly type: 'membershipConflict';
  };
  /** @deprecated Use `membershipConflict`. */
  readonly conflict: Extract<QuorumEvent, { type: 'conflict' }>;
  /** The node has left the cluster. It no longer serves requests and can be closed. */
  readonly left: Extract<QuorumEvent, { type: 'left' }>;
}

/** One node's view of the membership. */
export interface RingStatus {
  /** Version of the current ring. It starts at 1 and increases with each membership change. */
  readonly version: number;
  /** IDs of the current members. */
  readonly nodes: readonly NodeId[];
  /** The current members, in the form that `changeMembers` accepts. */
  readonly members: readonly QuorumMember[];
  /** IDs of the members after the change in progress, or null if there is none. */
  readonly next: readonly NodeId[] | null;
  /** The members after the change in progress, or null if there is none. */
  readonly nextMembers: readonly QuorumMember[] | null;
  /** The step of the membership change that this node has reached. */
  readonly step: RingStep;
  /** Number of transfer messages that this node must still deliver to the new replicas of its keys. */
  readonly pendingTransfers: number;
  /** @deprecated Use `pendingTransfers`. */
  readonly toMove: number;
  /** Member IDs of each ring that conflicts with this node's rings. An operator must choose one. */
  readonly conflicts: readonly (readonly NodeId[])[];
  /** Whether the node is waiting to join (`new`), is a `member`, or has `left`. */
  readonly membership: 'new' | 'member' | 'left';
  /** @deprecated Use `membership`. */
  readonly standing: 'new' | 'member' | 'left';
}

/** A snapshot of a node's state, including the driver's statistics. */
export interface QuorumStatus extends DriverStatus {
  /** Cluster name. */
  readonly cluster: string;
  /** Number of keys on this node, including tombstones. */
  readonly keys: number;
  /** Number of hints that this node holds for other replicas. */
  readonly hints: number;
  /** The ID under which this node's writes appear in version vectors. */
  readonly actorId: string;
  /** @deprecated Use `actorId`. */
  readonly versionName: string;
  /** Whether the node counts toward quorums for `linearizable` keys. It is false once the node has lost its data. */
  readonly countsForLinearizable: boolean;
  /** @deprecated Use `countsForLinearizable`. */
  readonly isTrusted: boolean;
  /** This node's view of the membership. */
  readonly ring: RingStatus;
}

/**
 * A running node of a Dynamo-style store. Any node can coordinate any request. Once started, the node owns its
 * transport and storage, and closes them when it closes.
 *
 * Call {@link QuorumNode.bootstrap} or {@link QuorumNode.join} on the first start, and {@link QuorumNode.restart}
 * afterwards. The choice is explicit because a node that silently started over after losing its disk would reuse its
 * version counters, and its new writes would be mistaken for old ones.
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
export class QuorumNode {
  private readonly driver: Driver<QuorumTypes>;
  private readonly face: LogNode<QuorumTypes, never, QuorumNodeEvents>;
  private readonly clock: Clock | undefined;

  /**
   * Starts one of the initial members on empty storage. If the storage replaces a lost disk, `incarnation` must be
   * higher than before. If the call rejects, nothing was written, and the caller must close the transport and storage.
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
   * List the existing members in `nodes` and as peers of the transport. The ID must never have been used in this
   * cluster. If the node later loses its disk, call `join` again with a higher `incarnation`. Rejects in the same cases
   * as {@link QuorumNode.bootstrap}.
   */
  static join(options: QuorumNodeOptions): Promise<QuorumNode> {
    return QuorumNode.start(options, 'join');
  }

  private static async start(given: QuorumNodeOptions, how: 'bootstrap' | 'join' | 'restart'): Promise<QuorumNode> {
    const { protocol, options } = withOptions('QuorumNode', given, OPTION_NAMES, (resolved) =>
      configure(resolved, how),
    );
    const driver = await startLogDriver<QuorumTypes>(
      { ...given, stateMachine: NO_MACHINE },
      { how, protocol, options, isInitialized, className: 'QuorumNode' },
    );
    return new QuorumNode(driver, given.clock);
  }

  private constructor(driver: Driver<QuorumTypes>, clock: Clock | undefined) {
    this.driver = driver;
    this.clock = clock;
    this.face = new LogNode({ driver, stateMachine: NO_MACHINE, events: EVENT_NAMES });
  }

  /** This node's ID in the transport and the cluster. */
  get id(): NodeId {
    return this.driver.id;
  }

  /**
   * Reads a key from R replicas. Concurrent writes are returned as several values (siblings).
   *
   * @throws RangeError or TypeError if an argument is invalid.
   * @throws `NodeClosed` or `NodeFailed` if the node has stopped.
   */
  async get(key: string, options: GetOptions = {}): Promise<GetResult> {
    this.checkKey(key, null);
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
   * Writes a value to W replicas. Do not modify `value` afterwards. Rejects in the same cases as
   * {@link QuorumNode.get}.
   *
   * @throws `DecodeError` if `context` is corrupted or belongs to another key.
   */
  async put(key: string, value: Uint8Array, options: PutOptions = {}): Promise<PutResult> {
    this.checkKey(key, null);
    if (!(value instanceof Uint8Array)) throw wrongType('value', 'a Uint8Array', value);
    return this.write(key, value, options);
  }

  /**
   * Deletes a key by writing a tombstone. Under `siblings`, pass the `context` of a read: only the values that the read
   * returned are deleted.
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

  /** @deprecated Use {@link QuorumNode.getCounter}. */
  counterAt(key: string): QuorumCounter {
    return this.getCounter(key);
  }

  /** @deprecated Use {@link QuorumNode.getSet}. */
  setAt(key: string): QuorumSet {
    return this.getSet(key);
  }

  /** @deprecated Use {@link QuorumNode.getMap}. */
  mapAt(key: string): QuorumMap {
    return this.getMap(key);
  }

  /**
   * Iterates over the keys on this node, in no particular order, skipping tombstones. To list the whole store, combine
   * the keys of all nodes. A key that is added or deleted during the iteration may or may not appear.
   */
  *keys(): Generator<string, void, undefined> {
    const { id, shelves } = this.core.state;
    for (const [key, record] of shelves.get(id) ?? []) if (!isDeleted(record)) yield key;
  }

  /**
   * Changes the membership while the store keeps serving requests. Resolves to `changed` once the new replicas have
   * their keys and the removed nodes are no longer needed.
   *
   * All nodes must be up, except those listed in `lost`. After the outcome `unknown`, it is safe to repeat the call.
   * Rejects in the same cases as {@link QuorumNode.get}.
   *
   * @param nodes - The complete new member list.
   */
  async changeMembers(nodes: readonly QuorumMember[], options: ChangeNodesOptions = {}): Promise<ChangeNodesResult> {
    const { lost, instead } = withOptions(
      'QuorumNode.changeMembers',
      options,
      CHANGE_OPTION_NAMES,
      ({ lost = [], replacePending = false }) => {
        if (typeof replacePending !== 'boolean') throw wrongType('replacePending', 'true or false', replacePending);
        return { lost, instead: replacePending };
      },
    );
    const { members } = ringAfter(this.core.state.rings.now, nodes);
    if (!Array.isArray(lost)) throw wrongType('lost', 'an array of node IDs', lost);
    for (const id of lost) {
      checkNodeId('lost', id);
      if (id === this.id || members.some((member) => member.id === id))
        throw outOfRange('lost', 'IDs other than this node and the new members', id);
    }
    const answer = await this.driver.ask(
      (ref) => ({ type: 'changeNodes', ref, nodes: members, lost, instead }),
      asked(options),
    );
    return answer as ChangeNodesResult;
  }

  /** @deprecated Use {@link QuorumNode.changeMembers}. */
  changeNodes(nodes: readonly QuorumMember[], options: ChangeNodesOptions = {}): Promise<ChangeNodesResult> {
    return this.changeMembers(nodes, options);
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
    const { state } = this.core;
    const actorId = nameOf(state);
    const countsForLinearizable = state.settings.incarnation === 1 && !state.memory.hasForgotten;
    return {
      ...this.driver.status(),
      cluster: state.placement.cluster,
      keys: state.shelves.get(state.id)?.size ?? 0,
      hints: hintCountOf(state),
      actorId,
      versionName: actorId,
      countsForLinearizable,
      isTrusted: countsForLinearizable,
      ring: ringStatusOf(state),
    };
  }

  /**
   * Reports whether the node is live and ready, and the reasons if it is not. A node whose disk was replaced or corrupted is not ready
   * until it has verified its keys against every peer. The reason has the code `lagging` and shows the progress.
   */
  health(): Health {
    const health = this.driver.health();
    const { state } = this.core;
    const detail = health.live ? notReadyReason(state) : null;
    if (detail === null) return health;
    return { ...health, ready: false, reasons: [...health.reasons, { code: 'lagging', detail }] };
  }

  /**
   * Subscribes to an event, and returns a function that unsubscribes.
   *
   * @throws TypeError if the event name is unknown.
   */
  on<K extends keyof QuorumNodeEvents>(name: K, listener: (event: QuorumNodeEvents[K]) => void): () => void {
    if (typeof listener !== 'function') throw wrongType('listener', 'a function', listener);
    const output = CORE_EVENTS.get(name);
    if (output === undefined) return this.face.on(name, listener);
    return this.face.on(output, (event) => listener({ ...event, type: name } as QuorumNodeEvents[K]));
  }

  /** Resolves when the node accepts requests again after `busy` (backpressure), or when it stops. */
  waitForCapacity(): Promise<void> {
    return this.driver.waitForCapacity();
  }

  /** @deprecated Use {@link QuorumNode.waitForCapacity}. */
  room(): Promise<void> {
    return this.waitForCapacity();
  }

  /**
   * Stops the node and closes its transport and storage. Pending requests resolve to `unknown`. With `abandon`, the
   * call does not wait for the disk.
   */
  close(options: CloseOptions = {}): Promise<void> {
    // The driver rejects a value that is not an options object.
    if (typeof options === 'object' && options !== null && !Array.isArray(options))
      resolveOptions('QuorumNode.close', options, { abandon: true });
    return this.driver.close(options);
  }

  /** Calls {@link QuorumNode.close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private get core(): QuorumCore {
    return this.driver.core as QuorumCore;
  }

  private async read(key: string, options: GetOptions): Promise<Found> {
    const r = withOptions('QuorumNode.get', options, GET_OPTION_NAMES, ({ r }) => this.countOf('r', key, r));
    return (await this.driver.ask((ref) => ({ type: 'get', ref, key, r }), asked(options))) as Found;
  }

  private partsOf(key: string, rule: CrdtType): Parts {
    this.checkKey(key, rule);
    return {
      read: (options = {}) => this.read(key, options),
      change: (change, options = {}) => this.write(key, change, options),
      wallNow: () => this.wallNow(),
    };
  }

  /** Checks that the key's rule matches the method: CRDT keys need a handle, and other keys need `get` and `put`. */
  private checkKey(key: string, expected: CrdtType | null): void {
    checkText('key', key, MAX_KEY_BYTES);
    const rule = ruleOf(this.core.state.placement, key);
    if ((isCrdt(rule) ? rule : null) !== expected)
      throw outOfRange(
        'key',
        `${expected === null ? 'under a non-CRDT rule (for CRDTs, use getCounter, getSet or getMap)' : `under a prefix with the rule ${expected}`}`,
        `${key} (${rule})`,
      );
  }

  private async write(key: string, value: Uint8Array | null, options: PutOptions): Promise<PutResult> {
    const { maxValueBytes } = this.core.state.settings;
    if (value !== null && value.length > maxValueBytes)
      throw outOfRange('value', `at most ${maxValueBytes} bytes`, value.length);
    const { context, standIns, timeMs } = withOptions('QuorumNode.put', options, PUT_OPTION_NAMES, (resolved) => {
      const { context, sloppyQuorum = false, timestampMs = this.wallNow() } = resolved;
      if (typeof sloppyQuorum !== 'boolean') throw wrongType('sloppyQuorum', 'true or false', sloppyQuorum);
      if (typeof timestampMs !== 'number') throw wrongType('timestampMs', 'a number', timestampMs);
      if (!Number.isSafeInteger(timestampMs) || timestampMs < 0 || timestampMs > LAST_DATE_MS)
        throw outOfRange('timestampMs', `milliseconds since 1970, at most ${LAST_DATE_MS}`, timestampMs);
      return { context, standIns: sloppyQuorum, timeMs: timestampMs };
    });
    const w = this.countOf('w', key, options.w);
    if (context !== undefined && !(context instanceof Uint8Array)) throw wrongType('context', 'a Uint8Array', context);
    const seen = context === undefined ? [] : decodeContext(key, context);
    const answer = await this.driver.ask(
      (ref) => ({ type: 'put', ref, key, value, context: seen, timeMs, w, standIns }),
      { ...asked(options), bytes: value?.length ?? 0 },
    );
    return answer as PutResult;
  }

  /** Validates `r` or `w`. Returns 0 if it is omitted, which selects a majority. */
  private countOf(option: 'r' | 'w', key: string, count: number | undefined): number {
    const { placement } = this.core.state;
    if (count === undefined) return 0;
    if (typeof count !== 'number') throw wrongType(option, 'a number', count);
    if (ruleOf(placement, key) === 'linearizable')
      throw outOfRange(option, 'omitted for a linearizable key, which always uses a majority', count);
    const copies = copiesOf(placement, key);
    if (!Number.isInteger(count) || count < 1 || count > copies)
      throw outOfRange(option, `1..${copies} (the replication factor of the key)`, count);
    return count;
  }

  private wallNow(): number {
    return Math.floor(this.clock?.wallNow?.() ?? Date.now());
  }
}

const OPTION_NAMES: OptionNames<QuorumNodeOptions> = {
  ...NODE_OPTION_NAMES,
  ...CLUSTER_OPTION_NAMES,
  ...QUORUM_OPTION_NAMES,
};
const PUT_OPTION_NAMES: OptionNames<PutOptions> = { ...WRITE_OPTION_NAMES, timestampMs: true, timeMs: 'timestampMs' };
const CHANGE_OPTION_NAMES: OptionNames<ChangeNodesOptions> = {
  lost: true,
  replacePending: true,
  instead: 'replacePending',
  signal: true,
};

/** Maps the name of a node event to the type of the core event behind it. */
const CORE_EVENTS: ReadonlyMap<string, 'forgot' | 'ring' | 'conflict'> = /* @__PURE__ */ new Map([
  ['dataLoss', 'forgot'],
  ['ringChange', 'ring'],
  ['membershipConflict', 'conflict'],
] as const);

/** Includes the node's own event names, so that the error for an unknown name lists them. */
const EVENT_NAMES = [
  'dataLoss',
  'ringChange',
  'membershipConflict',
  'left',
  'forgot',
  'ring',
  'conflict',
] as QuorumEvent['type'][];

/** Validates the options of a node, and returns its protocol and settings. */
function configure(given: QuorumNodeOptions, how: 'bootstrap' | 'join' | 'restart') {
  const protocol = quorumWithRefill(given);
  const isListed = given.nodes.some(({ id }) => id === given.id);
  if (how === 'bootstrap' && !isListed) throw outOfRange('id', `a node of ${JSON.stringify(given.cluster)}`, given.id);
  if (how === 'bootstrap') checkNodesSuffice(given);
  if (how === 'join' && isListed) throw outOfRange('nodes', 'the existing members, without the joining node', given.id);
  const maxValueBytes = valueBytesFor(given);
  return { protocol, options: { ...settingsOf(given), maxValueBytes } };
}

function notReadyReason(state: QuorumState): string | null {
  if (state.rings.standing === 'left') return 'the node has left the cluster';
  if (!isServing(state)) return 'the node is waiting to join the cluster';
  return isRefilling(state) ? describeRefill(state) : null;
}

const ringStatusOf = ({ rings, moving, conflicts }: QuorumState): RingStatus => ({
  version: rings.now.version,
  nodes: rings.now.ids,
  members: rings.now.members,
  next: rings.next?.ids ?? null,
  nextMembers: rings.next?.members ?? null,
  step: STEPS[rings.step]!,
  pendingTransfers: transfersOf(moving),
  toMove: transfersOf(moving),
  conflicts: [...conflicts.values()],
  membership: rings.standing,
  standing: rings.standing,
});

const transfersOf = (moving: QuorumState['moving']): number =>
  moving === null ? 0 : moving.tasks.length + moving.sent.size;

/** The maximum value of a `Date`. Retried writes can still increment a timestamp beyond it. */
const LAST_DATE_MS = 8_640_000_000_000_000;

/** Space reserved for a record's key and the frame header. */
const HEAD_BYTES = 2_048;

/**
 * Returns `maxValueBytes`, checked against the limits of the transport and storage. A record merged from all replicas
 * can be N times that size, and 2N times after a disk loss. It must still fit in one frame and one log record, and four
 * records must fit in one append; otherwise the node would fail.
 */
function valueBytesFor(given: QuorumNodeOptions): number {
  const { maxValueBytes, transport, storage } = given;
  const n = checkCluster(given).mostCopies;
  const largest = Math.min(transport?.maxFrameBytes, storage?.maxRecordBytes, Math.floor(storage?.maxAppendBytes / 4));
  const most = Math.floor((largest - HEAD_BYTES - mostRecordBytes(1, 0)) / (2 * n));
  if (Number.isNaN(most)) return maxValueBytes ?? 0; // the driver reports the missing transport or storage
  if (most < 1)
    throw outOfRange(
      'transport and storage',
      'configured for frames and records of at least 128 KiB',
      `${largest} bytes`,
    );
  if (maxValueBytes === undefined) return Math.max(0, Math.min(most, settingsOf({}).maxValueBytes));
  if (maxValueBytes > most)
    throw outOfRange(
      'maxValueBytes',
      `at most ${most}, because 2n values must fit in one frame and one log record`,
      maxValueBytes,
    );
  return maxValueBytes;
}

/** The driver requires a state machine, but the store has no replicated log to apply. */
const NO_MACHINE: StateMachine = {
  apply: (entries) => entries.map(() => new Uint8Array(0)),
  async *snapshot() {
    yield* [];
  },
  restore: () => Promise.resolve(),
};

/** Whether the disk had the node's identity before this start. */
const isInitialized = (core: CoreOf<QuorumTypes>): boolean => (core as QuorumCore).state.hadBegun;

const asked = ({ signal }: CallOptions): CallOptions => (signal === undefined ? {} : { signal });
