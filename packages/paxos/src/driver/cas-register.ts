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
  type AskOptions,
  type Busy,
  beginLog,
  type Driver,
  type DriverEvents,
  type DriverStatus,
  type Health,
  type HealthReason,
  LogNode,
  type LogNodeOptions,
  NODE_OPTION_NAMES,
} from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import type { CloseOptions } from '@dsys/wal';
import { backUp } from '../cas/backup.js';
import { pairOf } from '../cas/change.js';
import { BESIDE_BYTES, MAX_KEY_BYTES } from '../cas/codec/limits.js';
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
 * The name of the cluster; this node's id, transport and storage; and its settings. The members are on its disk, or another node names them. Where
 * `members` is given, it has to be the first ones.
 */
export interface CasRegisterRestartOptions
  extends CasGroup,
    CasOptions,
    Omit<LogNodeOptions<CasTypes>, 'stateMachine' | 'commandBytes'> {}

/** The options of a node of a new group: `members` is the same on all of them. */
export interface CasRegisterOptions extends CasRegisterRestartOptions {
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

/** The outcome of a change of members. After `unknown` ask again for the same: that does no harm. */
export type CasChangeResult = CasChangeAnswer | { readonly outcome: 'unknown' } | Busy;

/** The outcome of a request. After all but `applied` and `unknown`, the register was not changed by it, and never will be. */
export type CasResult =
  /** The change was made, or the value read. `value` is that of the register with it; null where it has none. */
  | { readonly outcome: 'applied'; readonly value: Uint8Array | null }
  /** The condition did not hold. `value` is the one that was found. */
  | { readonly outcome: 'refused'; readonly value: Uint8Array | null }
  /** The change may have been made, may be yet, or never: the node has ended, `signal` has aborted, or votes were asked for and too few came. */
  | { readonly outcome: 'unknown' }
  /** No majority has answered within `requestTimeoutMs`, or this node is no member. */
  | { readonly outcome: 'unavailable' }
  /** Too much waits. Ask again later, or wait for `waitForCapacity()`. */
  | Busy
  /** The register would be one more than `maxKeys` allows. */
  | { readonly outcome: 'too-many-keys' };

/** A node's part of a backup, or why there is none. */
export type RegisterBackupResult =
  | {
      readonly outcome: 'backed-up';
      /** All that the node had on disk when it was asked. */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** The members change: ask again once they have. */
  | { readonly outcome: 'change-under-way' }
  /** This node has no vote, or has ended: ask others. */
  | { readonly outcome: 'unavailable' };

/** The events of a node: those of its registers, and those of the driver. */
export interface CasRegisterEvents extends Omit<DriverEvents<CasTypes>, 'event'> {
  /** This disk has lost records, and never votes again; or it took the place of another, and has no vote until the members name it. */
  readonly votingDisabled: VotingDisabledEvent;
  /** @deprecated Use `votingDisabled`. */
  readonly abstains: Extract<CasEvent, { type: 'abstains' }>;
  /** Other members decide from now on; during a change both those of before and the next ones. */
  readonly configuration: Extract<CasEvent, { type: 'configuration' }>;
}

/** The driver's health, or that this node is no member: it is live then, and not ready. */
export interface CasRegisterHealth extends Omit<Health, 'reasons'> {
  readonly reasons: readonly { readonly code: HealthReason['code'] | 'not-a-member'; readonly detail: string }[];
}

/** Figures as of now: the driver's, and those of the registers. */
export interface CasRegisterStatus extends DriverStatus {
  readonly cluster: string;
  /** The newest members that this node knows. Null on one that joins, until another node has told it. */
  readonly members: CasMembers | null;
  /** Configuration epoch of `members`. It starts at 1 and grows with membership changes; 0 if no members are known. */
  readonly configEpoch: number;
  /** Configuration epoch in which this node became a member, or `null` if it is not a member. */
  readonly memberSince: number | null;
  readonly incarnation: number;
  /** Keys that this node keeps, deleted ones among them until all nodes have dropped them. */
  readonly keys: number;
  readonly deletedKeys: number;
  /** Keys for which requests wait here. */
  readonly busyKeys: number;
  /** Whether this node runs, has its memory, and votes. */
  readonly isVoter: boolean;
  /** @deprecated Use `isVoter`. */
  readonly votes: boolean;
}

/** A change function has thrown, or has returned what is no value. The register stays as it was. */
export class ChangeFailed extends Error {
  override readonly name: string = 'ChangeFailed';
  readonly code = 'change-failed';
}

/**
 * One node of a group that keeps registers: values under keys, each changed by functions that are given to the protocol. Every node takes
 * every request, and all that are answered are linearizable, key by key. From the start on, transport and storage are the
 * node's, and closed with it.
 *
 * `bootstrap` begins on an empty disk and `restart` goes on from one that has been used, and neither guesses: a node that lost
 * its disk and quietly began anew could vote a second time, and changes would be lost.
 */
export class CasRegister {
  private readonly driver: Driver<CasTypes>;
  private readonly face: LogNode<CasTypes, never, CasRegisterEvents>;

  /**
   * Begins on an empty disk. If it takes the place of one that was lost, `incarnation` must be higher than that one's.
   * Rejects with `AlreadyBegun` on a disk where this node has begun, and with `RangeError` or `TypeError` naming a bad option. Then
   * nothing was written, and transport and storage are the caller's to close.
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
   * Starts a node for registers that run. Its disk is empty, and it waits until a member is asked for a change with it. Open its transport with
   * the present members as peers. Where the disk takes the place of another of this id, `incarnation` is higher than that one's. Rejects as
   * `bootstrap`.
   */
  static async join(options: Omit<CasRegisterRestartOptions, 'members'>): Promise<CasRegister> {
    return CasRegister.start({ ...checkNames(options), members: undefined } as never, 'join');
  }

  /** Goes on from the disk. Rejects with `NotBegun` on an empty one, with `WrongDisk` on one of another node or cluster, else as `bootstrap`. */
  static async restart(options: CasRegisterRestartOptions): Promise<CasRegister> {
    return CasRegister.start(checkNames(options), 'restart');
  }

  private static async start(
    given: CasRegisterRestartOptions,
    how: 'bootstrap' | 'join' | 'restart',
  ): Promise<CasRegister> {
    const most = Math.min(given.transport?.maxFrameBytes, given.storage?.maxRecordBytes);
    const protocol = fitting(casPaxos(pickOptions(given, CAS_GROUP_NAMES)), given.storage?.maxRecordBytes);
    const checked = withDefaults(pickOptions(given, CAS_OPTION_NAMES));
    // Without a transport or a storage, the driver says what is missing.
    const room = Number.isNaN(most) ? Number.POSITIVE_INFINITY : Math.max(1, most - BESIDE_BYTES);
    const options = {
      ...checked,
      valueBytes: Math.min(checked.valueBytes, room),
      batchBytes: Math.min(checked.batchBytes, room),
    };
    const commandBytes = Math.min(2 * options.valueBytes + BESIDE_BYTES, Number.isNaN(most) ? 1 : most);
    const driver = await beginLog<CasTypes>(
      { ...given, limits: { commandBytes, ...given.limits }, stateMachine: NO_MACHINE },
      { how, protocol, options, hasBegun, face: 'CasRegister' },
    );
    return new CasRegister(driver);
  }

  private constructor(driver: Driver<CasTypes>) {
    this.driver = driver;
    this.face = new LogNode({ driver, stateMachine: NO_MACHINE, events: ['abstains', 'configuration'] });
  }

  /** As the transport and the group know it. */
  get id(): NodeId {
    return this.driver.id;
  }

  /** Reads a register. As every request, it rejects with `RangeError` or `TypeError` on misuse, and with `NodeClosed` or `NodeFailed` when the node has ended before. */
  get(key: string, options: AskOptions = {}): Promise<CasResult> {
    return this.change(key, 'get', NOTHING, options);
  }

  /** Gives a register this value, whatever it had. The result has the same array, not a copy. */
  set(key: string, value: Uint8Array, options: AskOptions = {}): Promise<CasResult> {
    const { valueBytes } = this.core.state.settings;
    // Without a fault there is no second promise, since this call is the commonest.
    if (value instanceof Uint8Array && value.length <= valueBytes) return this.change(key, 'set', value, options);
    return Promise.reject(valueFault('value', value, valueBytes));
  }

  /** Deletes a register. Once all nodes have voted for that, none keeps anything of it. */
  delete(key: string, options: AskOptions = {}): Promise<CasResult> {
    return this.change(key, 'delete', NOTHING, options);
  }

  /** Gives a register the value `next` if it has `expected`, byte for byte; else it is `refused`. Null stands for no value. */
  async compareAndSet(
    key: string,
    expected: Uint8Array | null,
    next: Uint8Array | null,
    options: AskOptions = {},
  ): Promise<CasResult> {
    if (expected !== null) this.checkValue('expected', expected);
    if (next !== null) this.checkValue('next', next);
    return this.change(key, 'compareAndSet', pairOf(expected, next), options);
  }

  /**
   * Adds to a number, an integer within ±(2^53 − 1) that the register has as decimal digits; no value counts as 0. `refused` where the register has
   * something else, or the sum would be out of range.
   */
  async add(key: string, amount: number, options: AskOptions = {}): Promise<CasResult> {
    if (typeof amount !== 'number') throw wrongType('amount', 'a number', amount);
    if (!Number.isSafeInteger(amount)) throw outOfRange('amount', 'an integer within ±(2^53 − 1)', amount);
    return this.change(key, 'add', new TextEncoder().encode(`${amount}`), options);
  }

  /** Changes a register by the function of this name, one of `changes`. Rejects with `ChangeFailed` if that throws, or returns no value. */
  async change(
    key: string,
    name: string,
    argument: Uint8Array = new Uint8Array(0), // `set` gives it back, and the caller may transfer it
    options: AskOptions = {},
  ): Promise<CasResult> {
    checkKey(key);
    const { changes } = this.core.state.group;
    if (typeof name !== 'string') throw wrongType('name', 'a string', name);
    if (!changes.has(name)) throw outOfRange('name', `one of ${[...changes.keys()].join(', ')}`, name);
    if (!(argument instanceof Uint8Array)) throw wrongType('argument', 'a Uint8Array', argument);
    const command = encodeRequest({ key, change: name, argument });
    const room = this.driver.commandBytes - command.length + argument.length;
    if (argument.length > room) {
      const both = name === 'compareAndSet' ? ', which are both values,' : '';
      throw outOfRange('argument', `at most ${room} bytes${both} here`, argument.length);
    }
    const answer = (await this.driver.propose(command, callOptions('CasRegister', options))) as
      | CasAnswer
      | Applied
      | Unknown;
    switch (answer.outcome) {
      case 'decided':
        return {
          outcome: answer.isApplied ? 'applied' : 'refused',
          // The node goes on telling others its own bytes, so others than `set` get a copy.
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
   * Asks for these members, by way of this one. New nodes have to run already: see `join`. Resolves once a majority of the target has all keys and
   * decides by itself, so that the others can be stopped; or with why not. Requests are answered all the while, as long as majorities of the members of before
   * and of the target run. After an abort the change goes on.
   */
  async changeMembers(target: CasTarget, options: AskOptions = {}): Promise<CasChangeResult> {
    const checked = checkTarget(target);
    const make = (ref: Ref) => ({ type: 'changeMembers', ref, target: checked }) as const;
    return (await this.driver.ask(make, callOptions('CasRegister.changeMembers', options))) as CasChangeResult;
  }

  /**
   * This node's part of a backup. The backup of a group has the parts of a majority, one behind the other, asked for at the same time:
   * `openRegisterBackup` reads it, and `restoreRegisters` makes a new group of it.
   */
  async backup(): Promise<RegisterBackupResult> {
    const { state } = this.core;
    if (!this.status().isVoter) return { outcome: 'unavailable' };
    return state.members.next === null
      ? { outcome: 'backed-up', bytes: backUp(state) }
      : { outcome: 'change-under-way' };
  }

  /** Figures as of now. */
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

  /** Whether the node is of use, and if not, why. One that is no member yet, or no longer, is live and not ready. */
  health(): CasRegisterHealth {
    const health = this.driver.health();
    const { nodes, id } = this.core.state;
    if (!health.live || nodes.includes(id)) return health;
    const detail = 'no member: it waits until a change of members lets it in, or was left out by one';
    return { ...health, ready: false, reasons: [...health.reasons, { code: 'not-a-member', detail }] };
  }

  /** Resolves once half of every limit that makes requests `busy` is free, or when the node has ended. */
  waitForCapacity(): Promise<void> {
    const { state } = this.core;
    return this.driver.room(() => state.waitingCount * 2 <= state.settings.maxPendingRequests);
  }

  /** @deprecated Use {@link CasRegister.waitForCapacity}. */
  room(): Promise<void> {
    return this.waitForCapacity();
  }

  /** Calls `listener` at each event of this name, and returns the way to stop. Throws `TypeError` for a name that there is not. */
  on<K extends keyof CasRegisterEvents>(name: K, listener: (event: CasRegisterEvents[K]) => void): () => void {
    if (name === 'votingDisabled') return onVotingDisabled(this.face, listener as (event: VotingDisabledEvent) => void);
    return this.face.on(name, listener);
  }

  /** Ends the node, with its transport and storage. Requests that wait are answered `unknown`. `abandon` waits for no disk. */
  close(options: CloseOptions = {}): Promise<void> {
    return this.driver.close(closeOptions('CasRegister.close', options));
  }

  /** As `close()`, for `await using`. */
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
  // So few units fit, and without surrogates none stands alone.
  if (key.length * 3 <= MAX_KEY_BYTES && !/[\ud800-\udfff]/.test(key)) return;
  try {
    writeString(new ByteWriter(), key, MAX_KEY_BYTES);
  } catch {
    throw outOfRange('key', expected, key);
  }
}

/** Refuses values that the disk can't keep. A peer may be set up for larger ones; writing one of them would end this node. */
function fitting(protocol: Protocol<CasTypes>, maxRecordBytes = Number.POSITIVE_INFINITY): Protocol<CasTypes> {
  return {
    ...protocol,
    decodeMessage(bytes) {
      const message = protocol.decodeMessage(bytes);
      for (const part of message.parts) {
        const length = part.type === 'accept' ? (part.vote.value?.length ?? 0) : 0;
        if (length + BESIDE_BYTES > maxRecordBytes)
          throw new ByteReader(bytes).invalid('value', `at most ${maxRecordBytes - BESIDE_BYTES} bytes here`, length);
      }
      return message;
    },
  };
}

/** Whether the disk had the node's identity before this start. */
function hasBegun(core: CoreOf<CasTypes>): boolean {
  const { inFlight, hasForgotten } = (core as CasPaxosCore).state;
  return hasForgotten || !inFlight.some(({ hasIdentity }) => hasIdentity);
}
