import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { CoreOf, StateMachine } from '@dsys/core';
import {
  type AskOptions,
  beginLog,
  type Clock,
  type Driver,
  type DriverEvents,
  type DriverStatus,
  type Health,
  LogNode,
  type LogNodeOptions,
  NODE_OPTION_NAMES,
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
import { type CrdtType, checkNodesSuffice, copiesOf, isMerging, ruleOf } from '../prefix-config.js';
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

/** The cluster, the same on all nodes; this node's id, transport and storage; and its settings. */
export interface QuorumNodeOptions
  extends QuorumCluster,
    QuorumOptions,
    Omit<LogNodeOptions<QuorumTypes>, 'stateMachine' | 'commandBytes'> {}

/** The events of a node: those of the store, and those of the driver. */
export interface QuorumNodeEvents extends Omit<DriverEvents<QuorumTypes>, 'event'> {
  /** The node has forgotten writes. It has a new name in versions, and doesn't count in linearizable ranges any more. */
  readonly dataLoss: Omit<Extract<QuorumEvent, { type: 'forgot' }>, 'type'> & { readonly type: 'dataLoss' };
  /** @deprecated Use `dataLoss`. */
  readonly forgot: Extract<QuorumEvent, { type: 'forgot' }>;
  /** The store's nodes change, and this node has taken a step. */
  readonly ringChange: Omit<Extract<QuorumEvent, { type: 'ring' }>, 'type'> & { readonly type: 'ringChange' };
  /** @deprecated Use `ringChange`. */
  readonly ring: Extract<QuorumEvent, { type: 'ring' }>;
  /** Two rings are to follow, or two stores of one name have met. No data moves until an operator has chosen: see `changeMembers`. */
  readonly membershipConflict: Omit<Extract<QuorumEvent, { type: 'conflict' }>, 'type'> & {
    readonly type: 'membershipConflict';
  };
  /** @deprecated Use `membershipConflict`. */
  readonly conflict: Extract<QuorumEvent, { type: 'conflict' }>;
  /** The node has left the store, and can be closed. It answers nobody any more. */
  readonly left: Extract<QuorumEvent, { type: 'left' }>;
}

/** The nodes of the store, as one of them knows them. */
export interface RingStatus {
  /** 1, and one more for each change. */
  readonly version: number;
  readonly nodes: readonly NodeId[];
  /** The same with all that `changeMembers` needs of them. */
  readonly members: readonly QuorumMember[];
  /** The nodes that are to follow; null where there is no change under way. */
  readonly next: readonly NodeId[] | null;
  /** The same as `members` has them. */
  readonly nextMembers: readonly QuorumMember[] | null;
  readonly step: RingStep;
  /** How many messages this node has still to send before the new homes have its keys. */
  readonly pendingTransfers: number;
  /** @deprecated Use `pendingTransfers`. */
  readonly toMove: number;
  /** The nodes of each ring that contradicts these. An operator must choose. */
  readonly conflicts: readonly (readonly NodeId[])[];
  /** Whether the node waits to join, is one of the store, or has left it. */
  readonly membership: 'new' | 'member' | 'left';
  /** @deprecated Use `membership`. */
  readonly standing: 'new' | 'member' | 'left';
}

/** Figures as of now: the driver's, and those of the store. */
export interface QuorumStatus extends DriverStatus {
  readonly cluster: string;
  /** How many keys the node has, deleted ones included, and how many it keeps for others. */
  readonly keys: number;
  readonly hints: number;
  /** The node's name in the versions that it gives out. */
  readonly actorId: string;
  /** @deprecated Use `actorId`. */
  readonly versionName: string;
  /** Whether the node counts in linearizable ranges. */
  readonly countsForLinearizable: boolean;
  /** @deprecated Use `countsForLinearizable`. */
  readonly isTrusted: boolean;
  readonly ring: RingStatus;
}

/**
 * One node of a store that runs. From the start on, transport and storage are the node's, and closed with it.
 *
 * `bootstrap` begins on an empty disk and `restart` goes on from one that has been used, and neither guesses: a node that lost its
 * disk and quietly began anew would count its writes from 1 again, and new ones would pass for old.
 */
export class QuorumNode {
  private readonly driver: Driver<QuorumTypes>;
  private readonly face: LogNode<QuorumTypes, never, QuorumNodeEvents>;
  private readonly clock: Clock | undefined;

  /**
   * Begins on an empty disk. If it takes the place of one that was lost, `incarnation` must be higher than that one's.
   * Rejects with `AlreadyBegun` on a disk where this node has begun, and with `RangeError` or `TypeError` naming a bad option.
   * Then nothing was written, and transport and storage are the caller's to close.
   */
  static bootstrap(options: QuorumNodeOptions): Promise<QuorumNode> {
    return QuorumNode.start(options, 'bootstrap');
  }

  /**
   * Goes on from the disk. Rejects with `NotBegun` on an empty one, with `WrongDisk` or `ClusterConfigMismatch` on one of others, with `NewerDisk` on one
   * that a newer release has written, else as `bootstrap`.
   */
  static restart(options: QuorumNodeOptions): Promise<QuorumNode> {
    return QuorumNode.start(options, 'restart');
  }

  /**
   * Begins on an empty disk as a node that the store doesn't have yet. Give it the nodes that the store has, as `nodes` and as peers of
   * its transport. It takes part once one of them is told to `changeMembers`. Its id must be one that the store never had; if its disk is lost, it
   * joins again with a higher `incarnation`. Rejects as `bootstrap`.
   */
  static join(options: QuorumNodeOptions): Promise<QuorumNode> {
    return QuorumNode.start(options, 'join');
  }

  private static async start(given: QuorumNodeOptions, how: 'bootstrap' | 'join' | 'restart'): Promise<QuorumNode> {
    const { protocol, options } = withOptions('QuorumNode', given, OPTION_NAMES, (resolved) =>
      configure(resolved, how),
    );
    const driver = await beginLog<QuorumTypes>(
      { ...given, stateMachine: NO_MACHINE },
      { how, protocol, options, hasBegun, face: 'QuorumNode' },
    );
    return new QuorumNode(driver, given.clock);
  }

  private constructor(driver: Driver<QuorumTypes>, clock: Clock | undefined) {
    this.driver = driver;
    this.clock = clock;
    this.face = new LogNode({ driver, stateMachine: NO_MACHINE, events: EVENT_NAMES });
  }

  /** As the transport and the cluster know it. */
  get id(): NodeId {
    return this.driver.id;
  }

  /** Reads a key. Any node can be asked. Rejects only on misuse, and with `NodeClosed` or `NodeFailed` when the node has ended before. */
  async get(key: string, options: GetOptions = {}): Promise<GetResult> {
    this.checkKey(key, null);
    const answer = await this.read(key, options);
    if (answer.outcome !== 'found') return answer;
    const { values, seen } = answer;
    // The node goes on telling others its own bytes.
    return {
      outcome: 'found',
      values: values.map((value) => new Uint8Array(value)),
      context: encodeContext(key, seen),
    };
  }

  /** Writes a key; the bytes must not change any more. Any node can be asked. Rejects as `get`, and with a `DecodeError` for a context of another key. */
  async put(key: string, value: Uint8Array, options: PutOptions = {}): Promise<PutResult> {
    this.checkKey(key, null);
    if (!(value instanceof Uint8Array)) throw wrongType('value', 'a Uint8Array', value);
    return this.write(key, value, options);
  }

  /** Deletes a key, as `put` would write it: with the context of a read, or nothing is deleted that others have written. */
  async delete(key: string, options: PutOptions = {}): Promise<PutResult> {
    checkText('key', key, MAX_KEY_BYTES);
    return this.write(key, null, options);
  }

  /** The counter under this key, in a range of the rule `counter`. Throws `RangeError` for a key of another. */
  getCounter(key: string): QuorumCounter {
    return counterOf(this.partsOf(key, 'counter'));
  }

  /** The set under this key, in a range of the rule `set`. Throws as `getCounter`. */
  getSet(key: string): QuorumSet {
    return setOf(this.partsOf(key, 'set'));
  }

  /** The map under this key, in a range of the rule `map`. Throws as `getCounter`. */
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
   * The keys that this node has, in no order and without deleted ones. Each key of the store is on `n` nodes, so all nodes together have
   * every one. A key that comes or goes meanwhile may be among them or not.
   */
  *keys(): Generator<string, void, undefined> {
    const { id, shelves } = this.core.state;
    for (const [key, record] of shelves.get(id) ?? []) if (!isDeleted(record)) yield key;
  }

  /**
   * Makes these the store's nodes, while clients go on. Resolves with `changed` once the new ones have all their keys, and nobody needs
   * those that left. All nodes must be up for that, but for those in `lost`. A call that was answered `unknown` can be repeated.
   * Rejects with `RangeError` or `TypeError` naming a bad option, else as `get`.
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
    if (!Array.isArray(lost)) throw wrongType('lost', 'an array of ids', lost);
    for (const id of lost) {
      checkNodeId('lost', id);
      if (id === this.id || members.some((member) => member.id === id))
        throw outOfRange('lost', 'ids of other nodes, which are to be in the store no more', id);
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
   * This node's part of a backup. The backup of a store has the parts of all its nodes, one behind the other, asked for at the same time:
   * `openStoreBackup` reads it, and `restoreStore` makes a new store of it.
   */
  async backup(): Promise<QuorumBackupResult> {
    const { state } = this.core;
    if (!isServing(state)) return { outcome: 'unavailable' };
    return state.rings.step === REST ? { outcome: 'backed-up', bytes: backUp(state) } : { outcome: 'other-change' };
  }

  /** Figures as of now. */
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

  /** Calls `listener` at each event of this name, and returns the way to stop. Throws `TypeError` for a name that there is not. */
  on<K extends keyof QuorumNodeEvents>(name: K, listener: (event: QuorumNodeEvents[K]) => void): () => void {
    if (typeof listener !== 'function') throw wrongType('listener', 'a function', listener);
    const output = CORE_EVENTS.get(name);
    if (output === undefined) return this.face.on(name, listener);
    return this.face.on(output, (event) => listener({ ...event, type: name } as QuorumNodeEvents[K]));
  }

  /** Resolves once the node takes more requests after it was `busy`, or has ended. */
  waitForCapacity(): Promise<void> {
    return this.driver.room();
  }

  /** @deprecated Use {@link QuorumNode.waitForCapacity}. */
  room(): Promise<void> {
    return this.waitForCapacity();
  }

  /** Ends the node, with its transport and storage. Calls that wait are answered `unknown`. `abandon` waits for no disk. */
  close(options: CloseOptions = {}): Promise<void> {
    // The driver rejects a value that is not an options object.
    if (typeof options === 'object' && options !== null && !Array.isArray(options))
      resolveOptions('QuorumNode.close', options, { abandon: true });
    return this.driver.close(options);
  }

  /** As `close()`, for `await using`. */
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

  /** Values that merge by themselves are read and changed by their parts. */
  private checkKey(key: string, expected: CrdtType | null): void {
    checkText('key', key, MAX_KEY_BYTES);
    const rule = ruleOf(this.core.state.placement, key);
    if ((isMerging(rule) ? rule : null) !== expected)
      throw outOfRange('key', `one of a range of ${expected ?? 'whole values'}`, `${key} (${rule})`);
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

  /** The number of replicas that must answer, or 0 for a majority. */
  private countOf(option: 'r' | 'w', key: string, count: number | undefined): number {
    const { placement } = this.core.state;
    if (count === undefined) return 0;
    if (typeof count !== 'number') throw wrongType(option, 'a number', count);
    if (ruleOf(placement, key) === 'linearizable')
      throw outOfRange(option, 'left out for a linearizable key: a majority answers', count);
    const copies = copiesOf(placement, key);
    if (!Number.isInteger(count) || count < 1 || count > copies)
      throw outOfRange(option, `1..${copies}, the copies of a key`, count);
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
  if (state.rings.standing === 'left') return 'the node has left the store';
  if (!isServing(state)) return 'the node waits to join the store';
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

/** The last day of a `Date`. Stamps count on from there. */
const LAST_DATE_MS = 8_640_000_000_000_000;

/** The key of a record, and the head of a frame. */
const HEAD_BYTES = 2_048;

/**
 * Merged from all replicas, a record may be as large as all of them together, and more after a disk was lost. It must fit a frame
 * and a record of the log all the same, and four of them one write: one that doesn't would end the node.
 */
function valueBytesFor(given: QuorumNodeOptions): number {
  const { maxValueBytes, transport, storage } = given;
  const n = checkCluster(given).mostCopies;
  const largest = Math.min(transport?.maxFrameBytes, storage?.maxRecordBytes, Math.floor(storage?.maxAppendBytes / 4));
  const most = Math.floor((largest - HEAD_BYTES - mostRecordBytes(1, 0)) / (2 * n));
  if (Number.isNaN(most)) return maxValueBytes ?? 0; // the driver says what is missing
  if (most < 1) throw outOfRange('transport and storage', 'frames and records of 128 KiB', `${largest} bytes`);
  if (maxValueBytes === undefined) return Math.max(0, Math.min(most, settingsOf({}).maxValueBytes));
  if (maxValueBytes > most)
    throw outOfRange(
      'maxValueBytes',
      `at most ${most}: 2n of them must fit a frame and a record of the log`,
      maxValueBytes,
    );
  return maxValueBytes;
}

/** A store of keys is no log: there is nothing to apply. */
const NO_MACHINE: StateMachine = {
  apply: (entries) => entries.map(() => new Uint8Array(0)),
  async *snapshot() {
    yield* [];
  },
  restore: () => Promise.resolve(),
};

/** Whether the disk had the node's identity before this start. */
const hasBegun = (core: CoreOf<QuorumTypes>): boolean => (core as QuorumCore).state.hadBegun;

const asked = ({ signal }: AskOptions): AskOptions => (signal === undefined ? {} : { signal });
