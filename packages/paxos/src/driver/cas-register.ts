import {
  ByteReader,
  ByteWriter,
  type OptionNames,
  outOfRange,
  resolveOptions,
  unreachable,
  writeString,
  wrongType,
} from '@dsys/codec';
import type { Applied, CoreOf, Protocol, Ref, Unknown } from '@dsys/core';
import {
  type Busy,
  type CallOptions,
  type Driver,
  type DriverEvents,
  type DriverStatus,
  type Health,
  type HealthReason,
  LogNode,
  type LogNodeOptions,
  NODE_OPTION_NAMES,
  startLogDriver,
} from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import type { CloseOptions } from '@dsys/wal';
import { backUp } from '../cas/backup.js';
import { pairOf } from '../cas/change.js';
import { MAX_KEY_BYTES, OVERHEAD_BYTES } from '../cas/codec/limits.js';
import type { CasPaxosCore } from '../cas/core.js';
import { CAS_GROUP_NAMES, type CasGroup, checkGroup } from '../cas/group.js';
import type { CasMembers, CasTarget } from '../cas/members.js';
import { MEMBERS_KEY } from '../cas/message.js';
import { CAS_OPTION_NAMES, CAS_SUGGESTIONS, type CasOptions, withDefaults } from '../cas/options.js';
import { casPaxos } from '../cas/protocol.js';
import { encodeRequest } from '../cas/request.js';
import { mayVote } from '../cas/state.js';
import type { CasAnswer, CasChangeAnswer, CasEvent, CasTypes } from '../cas/types.js';
import { pickOptions } from '../option-checks.js';
import { callOptions, closeOptions } from './call-options.js';
import { NO_MACHINE } from './no-machine.js';
import { checkTarget } from './targets.js';
import { onVotingDisabled, type VotingDisabledEvent } from './voting-disabled.js';

/**
 * Options for {@link CasRegister.restart} and {@link CasRegister.join}. The node learns the current members from its
 * storage or from a peer. If `members` is set, it must list the initial members.
 */
export interface CasRegisterRestartOptions
  extends CasGroup,
    CasOptions,
    Omit<LogNodeOptions<CasTypes>, 'stateMachine' | 'commandBytes'> {}

/** Options for {@link CasRegister.bootstrap}. */
export interface CasRegisterOptions extends CasRegisterRestartOptions {
  /** The initial members, 1 to 100, including this node. Must be the same on all of them. */
  readonly members: NonNullable<CasGroup['members']>;
}

const OPTION_NAMES: OptionNames<CasRegisterRestartOptions> = {
  ...NODE_OPTION_NAMES,
  ...CAS_GROUP_NAMES,
  ...CAS_OPTION_NAMES,
};

/** Reports unknown options and conflicting names. Returns the options as given, so that errors can name them. */
function checkNames<T extends CasRegisterRestartOptions>(options: T): T {
  resolveOptions<CasRegisterRestartOptions>('CasRegister', options, OPTION_NAMES, {
    suggestions: { ...CAS_SUGGESTIONS, name: 'cluster', nodes: 'members' },
  });
  return options;
}

/** Result of a membership change. After `unknown`, it is safe to repeat the call with the same target. */
export type CasChangeResult = CasChangeAnswer | { readonly outcome: 'unknown' } | Busy;

/**
 * Result of a register request. Unless the outcome is `applied` or `unknown`, the request did not change the register
 * and never will.
 */
export type CasResult =
  /** The request succeeded. `value` is the resulting value, or `null` if the register is empty. */
  | { readonly outcome: 'applied'; readonly value: Uint8Array | null }
  /** The condition did not hold. `value` is the current value. */
  | { readonly outcome: 'refused'; readonly value: Uint8Array | null }
  /**
   * The change may have been applied, or may still be: the node stopped, `signal` aborted, or too few acceptors
   * responded in phase 2.
   */
  | { readonly outcome: 'unknown' }
  /** No majority responded within `requestTimeoutMs`, or this node is not a member. */
  | { readonly outcome: 'unavailable' }
  /** Too many requests are pending. Retry later, or await `waitForCapacity()`. */
  | Busy
  /** A new key would exceed `maxKeys`. */
  | { readonly outcome: 'too-many-keys' };

/** One node's part of a backup, or the reason why it is unavailable. */
export type RegisterBackupResult =
  | {
      readonly outcome: 'backed-up';
      /** The votes that were on this node's disk at the time of the call. */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** A membership change is in progress. Retry after it completes. */
  | { readonly outcome: 'change-under-way' }
  /** This node is not a voter or has stopped. Use another node. */
  | { readonly outcome: 'unavailable' };

/** Events of a {@link CasRegister}, including the driver's events. */
export interface CasRegisterEvents extends Omit<DriverEvents<CasTypes>, 'event'> {
  /**
   * The node does not vote. Corrupted storage never votes again. Replacement storage votes once a membership change
   * lists its incarnation.
   */
  readonly votingDisabled: VotingDisabledEvent;
  /** @deprecated Use `votingDisabled`. */
  readonly abstains: Extract<CasEvent, { type: 'abstains' }>;
  /** The membership changed. During a change, the configuration has both the old and the new voters. */
  readonly configuration: Extract<CasEvent, { type: 'configuration' }>;
}

/** Health of a {@link CasRegister}. A node that is not a member is live but not ready. */
export interface CasRegisterHealth extends Omit<Health, 'reasons'> {
  /** Reasons why the node is not live or not ready. */
  readonly reasons: readonly { readonly code: HealthReason['code'] | 'not-a-member'; readonly detail: string }[];
}

/** Current state of a {@link CasRegister} and its driver. */
export interface CasRegisterStatus extends DriverStatus {
  /** The cluster name. */
  readonly cluster: string;
  /** The latest configuration that this node knows, or `null` on a joining node that has not received one. */
  readonly members: CasMembers | null;
  /** Configuration epoch of `members`. It starts at 1 and grows with membership changes; 0 if no members are known. */
  readonly configEpoch: number;
  /** Configuration epoch in which this node became a member, or `null` if it is not a member. */
  readonly memberSince: number | null;
  /** Generation number of this node's storage. */
  readonly incarnation: number;
  /** Number of keys on this node, including tombstones. */
  readonly keys: number;
  /** Number of keys without a value that await garbage collection. */
  readonly deletedKeys: number;
  /** Number of keys with pending requests on this node. */
  readonly busyKeys: number;
  /** Whether this node is running and may vote. */
  readonly isVoter: boolean;
  /** @deprecated Use `isVoter`. */
  readonly votes: boolean;
}

/** A change function threw or returned an invalid value. The register is unchanged. */
export class ChangeFailed extends Error {
  override readonly name: string = 'ChangeFailed';
  readonly code = 'change-failed';
}

/**
 * A CASPaxos node: a leaderless key-value store in which every key is a linearizable register. Any member accepts any
 * request. Once started, the node owns its transport and storage and closes them when it stops.
 *
 * Use `bootstrap` on empty storage and `restart` on existing storage. The choice is explicit because a node that
 * silently started over after losing its disk could vote twice, which could lose changes.
 *
 * @example
 * ```ts
 * import { CasRegister } from '@dsys/paxos/driver';
 * import { memoryNetwork } from '@dsys/transport';
 * import { openMemory } from '@dsys/wal';
 *
 * const node = await CasRegister.bootstrap({
 *   cluster: 'locks',
 *   members: [{ id: 'n1' }],
 *   id: 'n1',
 *   transport: memoryNetwork().join('n1'),
 *   storage: openMemory(),
 * });
 * const { outcome } = await node.compareAndSet('lock', null, new TextEncoder().encode('alice'));
 * console.log(outcome); // applied
 * await node.close();
 * ```
 */
export class CasRegister {
  private readonly driver: Driver<CasTypes>;
  private readonly logNode: LogNode<CasTypes, never, CasRegisterEvents>;

  /**
   * Starts one of the initial members on empty storage. If the storage replaces a lost disk, `incarnation` must be
   * higher than before.
   *
   * If the call rejects with one of the errors below, nothing was written and the caller must close the transport and
   * storage.
   *
   * @throws `AlreadyInitialized` if the storage is already initialized.
   * @throws `RangeError` or `TypeError` if an option is invalid.
   */
  static async bootstrap(options: CasRegisterOptions): Promise<CasRegister> {
    const { id, cluster, members } = checkNames(options);
    if (!Array.isArray(members)) throw wrongType('members', 'an array of { id }', members);
    if (!members.some((each) => each?.id === id)) {
      checkGroup(options);
      throw outOfRange('id', `a member of ${JSON.stringify(cluster)}`, id);
    }
    return CasRegister.start(options, 'bootstrap');
  }

  /**
   * Starts a new node on empty storage. It waits until {@link CasRegister.changeMembers} adds it. Open its transport
   * with the current members as peers. If the storage replaces a lost disk of the same node, `incarnation` must be
   * higher than before. Rejects like {@link CasRegister.bootstrap}.
   */
  static async join(options: Omit<CasRegisterRestartOptions, 'members'>): Promise<CasRegister> {
    return CasRegister.start({ ...checkNames(options), members: undefined } as never, 'join');
  }

  /**
   * Starts a node from its existing storage.
   *
   * @throws `NotInitialized` if the storage is empty.
   * @throws `WrongDisk` if the storage belongs to another node or cluster.
   * @throws `RangeError` or `TypeError` if an option is invalid.
   */
  static async restart(options: CasRegisterRestartOptions): Promise<CasRegister> {
    return CasRegister.start(checkNames(options), 'restart');
  }

  private static async start(
    given: CasRegisterRestartOptions,
    how: 'bootstrap' | 'join' | 'restart',
  ): Promise<CasRegister> {
    const most = Math.min(given.transport?.maxFrameBytes, given.storage?.maxRecordBytes);
    const protocol = withRecordLimit(casPaxos(pickOptions(given, CAS_GROUP_NAMES)), given.storage?.maxRecordBytes);
    const checked = withDefaults(pickOptions(given, CAS_OPTION_NAMES));
    // The driver reports a missing transport or storage.
    const room = Number.isNaN(most) ? Number.POSITIVE_INFINITY : Math.max(1, most - OVERHEAD_BYTES);
    const options = {
      ...checked,
      valueBytes: Math.min(checked.valueBytes, room),
      batchBytes: Math.min(checked.batchBytes, room),
    };
    const commandBytes = Math.min(2 * options.valueBytes + OVERHEAD_BYTES, Number.isNaN(most) ? 1 : most);
    const driver = await startLogDriver<CasTypes>(
      { ...given, limits: { commandBytes, ...given.limits }, stateMachine: NO_MACHINE },
      { how, protocol, options, isInitialized, className: 'CasRegister' },
    );
    return new CasRegister(driver);
  }

  private constructor(driver: Driver<CasTypes>) {
    this.driver = driver;
    this.logNode = new LogNode({ driver, stateMachine: NO_MACHINE, events: ['abstains', 'configuration'] });
  }

  /** This node's ID. */
  get id(): NodeId {
    return this.driver.id;
  }

  /**
   * Reads a register. Like every request, it rejects with `RangeError` or `TypeError` for invalid arguments, and with
   * `NodeClosed` or `NodeFailed` if the node has already stopped.
   */
  get(key: string, options: CallOptions = {}): Promise<CasResult> {
    return this.change(key, 'get', NOTHING, options);
  }

  /** Writes a value unconditionally. The result contains the same array, not a copy. */
  set(key: string, value: Uint8Array, options: CallOptions = {}): Promise<CasResult> {
    const { valueBytes } = this.core.state.settings;
    // This is the hot path, so the method is not `async` and allocates no extra promise.
    if (value instanceof Uint8Array && value.length <= valueBytes) return this.change(key, 'set', value, options);
    return Promise.reject(valueFault('value', value, valueBytes));
  }

  /** Deletes a register. Its tombstone is garbage-collected once all members have accepted the delete. */
  delete(key: string, options: CallOptions = {}): Promise<CasResult> {
    return this.change(key, 'delete', NOTHING, options);
  }

  /**
   * Writes `next` if the current value equals `expected` byte for byte. Otherwise the outcome is `refused`. `null`
   * means no value.
   */
  async compareAndSet(
    key: string,
    expected: Uint8Array | null,
    next: Uint8Array | null,
    options: CallOptions = {},
  ): Promise<CasResult> {
    if (expected !== null) this.checkValue('expected', expected);
    if (next !== null) this.checkValue('next', next);
    return this.change(key, 'compareAndSet', pairOf(expected, next), options);
  }

  /**
   * Adds `amount` to an integer that the register stores as decimal text. An empty register counts as 0. The outcome is
   * `refused` if the register holds anything else or the sum is outside ±(2^53 − 1).
   */
  async add(key: string, amount: number, options: CallOptions = {}): Promise<CasResult> {
    if (typeof amount !== 'number') throw wrongType('amount', 'a number', amount);
    if (!Number.isSafeInteger(amount)) throw outOfRange('amount', 'an integer within ±(2^53 − 1)', amount);
    return this.change(key, 'add', new TextEncoder().encode(`${amount}`), options);
  }

  /**
   * Applies the change function `name` from the `changes` option.
   *
   * @throws {@link ChangeFailed} if the function throws or returns an invalid value.
   */
  async change(
    key: string,
    name: string,
    argument: Uint8Array = new Uint8Array(0), // Not shared: `set` returns it, and the caller may transfer it.
    options: CallOptions = {},
  ): Promise<CasResult> {
    checkKey(key);
    const { changes } = this.core.state.group;
    if (typeof name !== 'string') throw wrongType('name', 'a string', name);
    if (!changes.has(name)) throw outOfRange('name', `one of ${[...changes.keys()].join(', ')}`, name);
    if (!(argument instanceof Uint8Array)) throw wrongType('argument', 'a Uint8Array', argument);
    const command = encodeRequest({ key, change: name, argument });
    const room = this.driver.commandBytes - command.length + argument.length;
    if (argument.length > room) {
      const both = name === 'compareAndSet' ? ' (both values together)' : '';
      throw outOfRange('argument', `at most ${room} bytes${both} on this node`, argument.length);
    }
    const answer = (await this.driver.propose(command, callOptions('CasRegister', options))) as
      | CasAnswer
      | Applied
      | Unknown;
    switch (answer.outcome) {
      case 'decided':
        return {
          outcome: answer.isApplied ? 'applied' : 'refused',
          // The node keeps sending its own array to peers, so return a copy. `set` returns the caller's array.
          value: name === 'set' ? argument : (answer.value?.slice() ?? null),
        };
      case 'faulty':
        throw new ChangeFailed(answer.fault);
      case 'applied':
        throw new Error('registers have no state machine');
      case 'unknown':
      case 'unavailable':
      case 'busy':
      case 'too-many-keys':
        return answer;
      default:
        return unreachable(answer);
    }
  }

  /**
   * Changes the membership to `target`. Start new nodes with {@link CasRegister.join} first.
   *
   * The outcome is `changed` once a majority of the new members has all keys and decides without the old members, which
   * can then be stopped. Requests are served throughout, as long as majorities of both the old and the new members are
   * running. Aborting the call does not cancel the change.
   */
  async changeMembers(target: CasTarget, options: CallOptions = {}): Promise<CasChangeResult> {
    const checked = checkTarget(target);
    const make = (ref: Ref) => ({ type: 'changeMembers', ref, target: checked }) as const;
    return (await this.driver.ask(make, callOptions('CasRegister.changeMembers', options))) as CasChangeResult;
  }

  /**
   * Streams this node's part of a backup. For a complete backup, request the parts of a majority at the same time and
   * concatenate them. Read it with `openRegisterBackup` and restore it with {@link restoreRegisters}.
   */
  async backup(): Promise<RegisterBackupResult> {
    const { state } = this.core;
    if (!this.status().isVoter) return { outcome: 'unavailable' };
    return state.members.next === null
      ? { outcome: 'backed-up', bytes: backUp(state) }
      : { outcome: 'change-under-way' };
  }

  /** Returns the node's current state. */
  status(): CasRegisterStatus {
    const driver = this.driver.status();
    const { state } = this.core;
    const isVoter = driver.state === 'running' && mayVote(state);
    const { era, voters, next } = state.members;
    const self = [...voters, ...(next ?? [])].find(
      ({ id, incarnation }) => id === state.id && incarnation === state.settings.incarnation,
    );
    return {
      ...driver,
      cluster: state.group.cluster,
      members: era === 0 ? null : state.members,
      configEpoch: era,
      memberSince: self?.since ?? null,
      incarnation: state.settings.incarnation,
      keys: state.slots.size - (state.slots.has(MEMBERS_KEY) ? 1 : 0),
      deletedKeys: state.deleted.size,
      busyKeys: state.works.size,
      isVoter,
      votes: isVoter,
    };
  }

  /** Reports liveness and readiness, with reasons. A node that is not a member is live but not ready. */
  health(): CasRegisterHealth {
    const health = this.driver.health();
    const { nodes, id } = this.core.state;
    if (!health.live || nodes.includes(id)) return health;
    const detail = 'not a member: this node is waiting to be added by a membership change, or was removed by one';
    return { ...health, ready: false, reasons: [...health.reasons, { code: 'not-a-member', detail }] };
  }

  /** Resolves when at most half of every limit that causes `busy` is in use, or when the node has stopped. */
  waitForCapacity(): Promise<void> {
    const { state } = this.core;
    return this.driver.waitForCapacity(() => state.waitingCount * 2 <= state.settings.maxPendingRequests);
  }

  /** @deprecated Use {@link CasRegister.waitForCapacity}. */
  room(): Promise<void> {
    return this.waitForCapacity();
  }

  /** Subscribes to an event and returns a function that unsubscribes. Throws `TypeError` for an unknown event name. */
  on<K extends keyof CasRegisterEvents>(name: K, listener: (event: CasRegisterEvents[K]) => void): () => void {
    if (name === 'votingDisabled')
      return onVotingDisabled(this.logNode, listener as (event: VotingDisabledEvent) => void);
    return this.logNode.on(name, listener);
  }

  /**
   * Stops the node and closes its transport and storage. Pending requests resolve with `unknown`. With `abandon`, it
   * does not wait for disk writes.
   */
  close(options: CloseOptions = {}): Promise<void> {
    return this.driver.close(closeOptions('CasRegister.close', options));
  }

  /** Calls `close()`. Supports `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private get core(): CasPaxosCore {
    return this.driver.core as CasPaxosCore;
  }

  private checkValue(name: string, value: Uint8Array): void {
    const { valueBytes } = this.core.state.settings;
    if (!(value instanceof Uint8Array && value.length <= valueBytes)) throw valueFault(name, value, valueBytes);
  }
}

const NOTHING = new Uint8Array(0);

const valueFault = (name: string, value: Uint8Array, valueBytes: number): Error =>
  value instanceof Uint8Array
    ? outOfRange(name, `at most ${valueBytes} bytes`, value.length)
    : wrongType(name, 'a Uint8Array', value);

function checkKey(key: string): void {
  if (typeof key !== 'string') throw wrongType('key', 'a string', key);
  const expected = `1 to ${MAX_KEY_BYTES} bytes of UTF-8`;
  if (key === '' || key.length > MAX_KEY_BYTES) throw outOfRange('key', expected, key);
  // Fast path: a key this short always fits, and it cannot contain a lone surrogate.
  if (key.length * 3 <= MAX_KEY_BYTES && !/[\ud800-\udfff]/.test(key)) return;
  try {
    writeString(new ByteWriter(), key, MAX_KEY_BYTES);
  } catch {
    throw outOfRange('key', expected, key);
  }
}

/**
 * Rejects incoming values that exceed the record limit. A peer may have a higher limit, and writing such a value would
 * stop this node.
 */
function withRecordLimit(protocol: Protocol<CasTypes>, maxRecordBytes = Number.POSITIVE_INFINITY): Protocol<CasTypes> {
  return {
    ...protocol,
    decodeMessage(bytes) {
      const message = protocol.decodeMessage(bytes);
      for (const part of message.parts) {
        const length = part.type === 'accept' ? (part.vote.value?.length ?? 0) : 0;
        if (length + OVERHEAD_BYTES > maxRecordBytes)
          throw new ByteReader(bytes).invalid(
            'value',
            `at most ${maxRecordBytes - OVERHEAD_BYTES} bytes to fit storage.maxRecordBytes`,
            length,
          );
      }
      return message;
    },
  };
}

/** Whether the storage was already initialized before this start. */
function isInitialized(core: CoreOf<CasTypes>): boolean {
  const { inFlight, hasForgotten } = (core as CasPaxosCore).state;
  return hasForgotten || !inFlight.some(({ hasIdentity }) => hasIdentity);
}
