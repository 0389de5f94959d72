import { isUint8Array, maskArgument, outOfRange, unreachable, wrongType } from '@dsys/codec';
import type { Applied, Ref, Unknown } from '@dsys/core';
import {
  type CallOptions,
  callOptions,
  type Driver,
  type DriverEvents,
  maskedAddressProblem,
  maskReport,
  ProtocolNode,
  unmaskTarget,
} from '@dsys/core/driver';
import { backUp } from '../cas/backup.ts';
import { pairOf } from '../cas/change.ts';
import type { CasPaxosCore } from '../cas/core.ts';
import { checkGroup } from '../cas/group.ts';
import type { CasTarget } from '../cas/members.ts';
import { encodeRequest } from '../cas/request.ts';
import type { CasAnswer, CasEvent, CasTypes } from '../cas/types.ts';
import { QuorumContact } from './cas-contact.ts';
import {
  type CasChangeResult,
  type CasResult,
  ChangeFailed,
  checkKey,
  type RegisterBackupResult,
  valueFault,
} from './cas-requests.ts';
import { type CasRegisterOptions, type CasRegisterRestartOptions, checkNames, startCasDriver } from './cas-startup.ts';
import { type CasRegisterHealth, type CasRegisterStatus, healthOf, statusOf } from './cas-status.ts';
import { checkTarget } from './targets.ts';
import type { VotingDisabledEvent } from './voting-disabled.ts';

/** Events of a {@link CasRegister}, including the driver's events. */
export interface CasRegisterEvents extends Omit<DriverEvents<CasTypes>, 'event'> {
  /**
   * The node does not vote. Corrupted storage never votes again. Replacement storage votes once a membership change
   * lists its incarnation.
   */
  readonly votingDisabled: VotingDisabledEvent;
  /** The membership changed. During a change, the configuration has both the old and the new voters. */
  readonly configuration: Extract<CasEvent, { type: 'configuration' }>;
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
export class CasRegister extends ProtocolNode<CasTypes, CasRegisterEvents> {
  private readonly contact = new QuorumContact();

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
    if (!Array.isArray(members)) throw wrongType('members', 'an array of { id }', maskArgument(members));
    if (!members.some((each) => each?.id === id)) {
      checkGroup(options);
      throw outOfRange('id', `a member of ${JSON.stringify(cluster)}`, id);
    }
    return new CasRegister(await startCasDriver(options, 'bootstrap'));
  }

  /**
   * Starts a new node on empty storage. It waits until {@link CasRegister.changeMembers} adds it. Open its transport
   * with the current members as peers. If the storage replaces a lost disk of the same node, `incarnation` must be
   * higher than before. Rejects like {@link CasRegister.bootstrap}.
   */
  static async join(options: Omit<CasRegisterRestartOptions, 'members'>): Promise<CasRegister> {
    return new CasRegister(await startCasDriver({ ...checkNames(options), members: undefined } as never, 'join'));
  }

  /**
   * Starts a node from its existing storage.
   *
   * @throws `NotInitialized` if the storage is empty.
   * @throws `WrongDisk` if the storage belongs to another node or cluster.
   * @throws `RangeError` or `TypeError` if an option is invalid.
   */
  static async restart(options: CasRegisterRestartOptions): Promise<CasRegister> {
    return new CasRegister(await startCasDriver(checkNames(options), 'restart'));
  }

  private constructor(driver: Driver<CasTypes>) {
    if (typeof driver?.propose !== 'function') {
      throw new TypeError('Use CasRegister.bootstrap(), .join() or .restart(), not new');
    }

    super({
      driver,
      className: 'CasRegister',
      events: ['abstains', 'configuration'],
      renamedEvents: { abstains: { name: 'votingDisabled' } },
      hasRoom: () => this.core.state.pendingRequestCount * 2 <= this.core.state.settings.maxPendingRequests,
    });
    this.addDirectoryRemedy(() => LOST_DIRECTORY_REMEDY);
    driver.onStep((step) => this.contact.stepped(step, this.core.state));
  }

  /**
   * Reads the value of a key's register. Like every request, it rejects with `RangeError` or `TypeError` for invalid
   * arguments, and with `NodeClosed` or `NodeFailed` if the node has already stopped.
   *
   * @example
   * ```ts
   * import type { CasRegister } from '@dsys/paxos/driver';
   *
   * declare const node: CasRegister;
   * const result = await node.get('owner');
   * ```
   */
  get(key: string, options: CallOptions = {}): Promise<CasResult> {
    return this.change(key, 'get', NOTHING, options);
  }

  /**
   * Writes a value unconditionally. The result contains the same array, not a copy.
   *
   * @example
   * ```ts
   * import type { CasRegister } from '@dsys/paxos/driver';
   *
   * declare const node: CasRegister;
   * const { outcome } = await node.set('owner', new TextEncoder().encode('alice'));
   * ```
   */
  set(key: string, value: Uint8Array, options: CallOptions = {}): Promise<CasResult> {
    const { valueBytes } = this.core.state.settings;
    // This is the hot path, so the method is not `async` and allocates no extra promise.
    if (isUint8Array(value) && value.length <= valueBytes) return this.change(key, 'set', value, options);
    return Promise.reject(valueFault('value', value, valueBytes));
  }

  /** Deletes a register. Its tombstone is garbage-collected once all members have accepted the delete. */
  delete(key: string, options: CallOptions = {}): Promise<CasResult> {
    return this.change(key, 'delete', NOTHING, options);
  }

  /**
   * Writes `next` if the current value equals `expected` byte for byte. Otherwise the outcome is `refused`. `null`
   * means no value.
   *
   * @example
   * ```ts
   * import type { CasRegister } from '@dsys/paxos/driver';
   *
   * declare const node: CasRegister;
   * const { outcome } = await node.compareAndSet('owner', null, new TextEncoder().encode('alice'));
   * const wasTaken = outcome === 'refused';
   * ```
   */
  async compareAndSet(
    key: string,
    expected: Uint8Array | null,
    next: Uint8Array | null,
    options: CallOptions = {},
  ): Promise<CasResult> {
    if (expected !== null && !isUint8Array(expected)) throw wrongType('expected', 'a Uint8Array', expected);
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
    if (!isUint8Array(argument)) throw wrongType('argument', 'a Uint8Array', argument);

    const command = encodeRequest({ key, change: name, argument });
    const maxArgumentBytes = this.driver.commandBytes - command.length + argument.length;
    if (argument.length > maxArgumentBytes) {
      const both = name === 'compareAndSet' ? ' (both values together)' : '';
      throw outOfRange('argument', `at most ${maxArgumentBytes} bytes${both} on this node`, argument.length);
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
        throw new Error('internal error: CASPaxos returned the unexpected outcome "applied"; please report this bug');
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
   *
   * A voter is removed only after a majority of the target has shown that it can write. Otherwise the outcome is
   * `not-caught-up`, which names the voters that are down or cannot write, and the cluster keeps running.
   *
   * The outcome is `unknown` if no quorum responds to this node for `requestTimeoutMs`, which can also happen after the
   * node has removed itself. The change may still complete. Repeat the call on a node that is in `target`.
   */
  async changeMembers(target: CasTarget, options: CallOptions = {}): Promise<CasChangeResult> {
    const checked = unmaskTarget(checkTarget(target), this.core.state.members);
    const message = maskedAddressProblem(checked);
    if (message !== null) return { outcome: 'refused', reason: 'bad-member', message };

    const make = (ref: Ref) => ({ type: 'changeMembers', ref, target: checked }) as const;
    return maskReport(
      (await this.driver.ask(make, callOptions('CasRegister.changeMembers', options))) as CasChangeResult,
    );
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
    return statusOf(this.driver.status(), this.core.state);
  }

  /** Reports liveness and readiness, with reasons. A node that is not a member is live but not ready. */
  health(): CasRegisterHealth {
    const { driver } = this;
    const health = healthOf(driver.health(), this.core.state);
    // A stopped or suspended node has no quorum either, but has another remedy.
    if (!health.live || health.reasons.some(({ code }) => code === 'directory-missing')) return health;

    const warnings = this.contact.warnings(this.core.state, driver.status().warnings, driver.now());
    return { ...health, warnings: [...health.warnings, ...warnings] };
  }

  private get core(): CasPaxosCore {
    return this.driver.core as CasPaxosCore;
  }

  private checkValue(name: string, value: Uint8Array): void {
    const { valueBytes } = this.core.state.settings;
    if (!(isUint8Array(value) && value.length <= valueBytes)) throw valueFault(name, value, valueBytes);
  }
}

const NOTHING = new Uint8Array(0);

const LOST_DIRECTORY_REMEDY =
  'If a majority of the voters still have their directories, let this node join on an empty directory with a higher incarnation. ' +
  'Otherwise, run "dsys paxos backup FILE --url URLS" with the admin URLs of all running nodes, and then "dsys paxos restore".';
