/** The public object of a running member. */
import { resolveOptions } from '@dsys/codec';
import type {
  HealthIssue,
  MemberInfo,
  Members,
  RepairOptions,
  ServiceEvents,
  ServiceHealth,
  ServiceStatus,
} from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { RaftNode } from '@dsys/raft/driver';
import type { NodeId } from '@dsys/transport';
import type { Credentials } from '@dsys/transport/tcp';
import { Kv } from '../api/kv.ts';
import type { CallOptions } from '../backend.ts';
import { CALL_NAMES } from '../backend-options.ts';
import { backUp, type KvBackup } from './backup/backup.ts';
import { adoptRevisions } from './backup/backup-revisions.ts';
import type { Embedded } from './embedded.ts';
import type { LocalBackend, StoreStatus } from './local-backend.ts';
import { numericClusterId, numericMemberId, transferLeadership } from './maintenance/members.ts';
import { StatusReports } from './maintenance/status-reports.ts';
import { observeStore } from './telemetry/metrics.ts';

/** A member's role, and the size and position of its copy of the store. */
export interface KvStatus extends StoreStatus {
  /** The cluster name. */
  readonly name: string;
  /** This member's ID. */
  readonly id: NodeId;
  /** This member's role. A candidate counts as a follower. */
  readonly role: 'leader' | 'follower' | 'learner';
  /** The leader, or `null` if none is known. */
  readonly leader: NodeId | null;
  /** The Raft term. */
  readonly term: number;
  /** The index of the last log entry that this member knows to be committed. */
  readonly commitIndex: number;
  /** The index of the last log entry that this member has applied. */
  readonly appliedIndex: number;
  /** The cluster's format level, and the members that hold the next one back. */
  readonly formatLevel: ServiceStatus['formatLevel'];
}

/** Creates the public object of a member that has caught up. On failure, it closes the member. */
export async function kvMemberOf(embedded: Embedded): Promise<KvMember> {
  try {
    await adoptRevisions(embedded.backend, embedded.replica, embedded.settings);
    return new KvMember(embedded);
  } catch (error) {
    await embedded.backend.close().catch(() => undefined);
    throw error;
  }
}

/**
 * A member of the store that runs in this process: a {@link Kv} with the operations of a cluster. Create it with `openKv`.
 *
 * @example
 * ```ts
 * import { openKv } from '@dsys/kv';
 *
 * const kv = await openKv();
 * const { role, keys, usedBytes } = kv.status();
 * console.log(role, keys, usedBytes, kv.health().warnings);
 * await kv.close();
 * ```
 */
export class KvMember extends Kv {
  declare readonly backend: LocalBackend;
  /** This member's ID. */
  readonly id: NodeId;
  /** The number by which etcd's API refers to this member. It survives restarts and disk replacements. */
  readonly memberId: bigint;
  /** The number by which etcd's API refers to the cluster. A restored cluster has a new one. */
  readonly clusterId: bigint;
  /** The underlying Raft node. Do not call its `propose`. */
  readonly node: RaftNode;
  /** The membership. */
  readonly members: Members;
  /** Maximum size of the keys and values in one request, in bytes. */
  readonly maxRequestBytes: number;
  /** Maximum number of conditions, and of operations per branch, in a transaction. */
  readonly maxTxnOperations: number;
  /** @internal */
  readonly statusReports: StatusReports;
  readonly #embedded: Embedded;

  /** @internal */
  constructor(embedded: Embedded) {
    const { backend, clock, service, replica, settings } = embedded;
    super(backend, clock, {
      ...settings,
      instance: service.id,
      metrics: replica.metrics,
      admission: replica.admission,
    });

    this.#embedded = embedded;
    this.id = service.id;
    this.memberId = this.memberIdOf(replica.registry().members.find(({ id }) => id === service.id) ?? service);
    this.clusterId = numericClusterId(embedded);
    this.node = service.node;
    this.members = service.members;
    this.maxRequestBytes = settings.maxRequestBytes;
    this.maxTxnOperations = settings.maxTxnOperations;
    this.statusReports = new StatusReports(replica, embedded.nonce, () => ({ ...this.status(), ...this.health() }));
    observeStore(replica.metrics, () => this.status());
  }

  /** The leader, or `null` if none is known. */
  get leader(): NodeId | null {
    return this.#embedded.service.leader;
  }

  /** Subscribes to an event, and returns a function that unsubscribes. */
  on<K extends 'leader' | 'members' | 'diverged' | 'closed'>(
    name: K,
    listener: (event: ServiceEvents[K]) => void,
  ): () => void {
    return this.#embedded.service.on(name, listener);
  }

  /** Returns this member's own view. It needs no majority. */
  status(): KvStatus {
    const { id } = this;
    const { cluster: name, leader, term, commitIndex, appliedIndex, members } = this.node.status();
    const isLearner = members.learners.some((learner) => learner.id === id);
    const role = leader === id ? 'leader' : isLearner ? 'learner' : 'follower';
    const { formatLevel } = this.#embedded.service.status();
    return { name, id, role, leader, term, commitIndex, appliedIndex, formatLevel, ...this.backend.status() };
  }

  /**
   * Returns liveness, readiness and warnings. The store adds the warnings `quota-nearly-reached` and `quota-exceeded`. A
   * full store stays ready, because it still serves reads and deletes.
   */
  health(): ServiceHealth {
    return this.#embedded.service.health();
  }

  /**
   * Makes another voter the leader. Call it on the leader. `close` transfers leadership by itself.
   *
   * @throws NotApplied if this member is not the leader, or `to` is not a voter.
   * @throws OutcomeUnknown if `to` has not become the leader in time.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').KvMember;
   * if (kv.leader === kv.id) await kv.transferLeadership('n2');
   * ```
   */
  async transferLeadership(to: NodeId, options: CallOptions = {}): Promise<void> {
    return transferLeadership(this.#embedded, to, this.#deadline('transferLeadership', options));
  }

  /**
   * Gives all members the store of the member `from`, if no store has a majority. A member with another store keeps that
   * store in a file, and refuses requests while it copies. Its watches then end with `Compacted`.
   *
   * @throws NotApplied if `from` is not a running voter, or during a repair from another member.
   * @throws OutcomeUnknown if the repair is cancelled, or at the timeout. After a timeout, the repair continues.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').KvMember;
   * await kv.repair({ from: 'n1' });
   * ```
   */
  repair(options: RepairOptions): Promise<void> {
    return this.#embedded.service.repair(options);
  }

  /** Ends the repair that is in progress, if any. Members that have already copied the chosen store keep it. */
  cancelRepair(options: Omit<RepairOptions, 'from'> = {}): Promise<void> {
    return this.#embedded.service.cancelRepair(options);
  }

  /**
   * Backs up every write that completed before the call, while the store stays available. It works on any member, and
   * costs that member one snapshot. The options apply until the first chunk is ready. `restoreKv` reads the file.
   *
   * @throws NotApplied if no majority is available, or the snapshot cannot be written.
   * @example
   * ```ts
   * import { createWriteStream } from 'node:fs';
   * import { pipeline } from 'node:stream/promises';
   *
   * declare const kv: import('@dsys/kv').KvMember;
   * await pipeline(await kv.backup(), createWriteStream('monday.backup', { mode: 0o600, flush: true }));
   * ```
   */
  async backup(options: CallOptions = {}): Promise<KvBackup> {
    return backUp(this.#embedded, this.#deadline('backup', options));
  }

  /**
   * Replaces the `tls` option for connections to and from other members. It closes those that the new `ca` and `crl` would
   * refuse, and no others.
   *
   * @throws RangeError or TypeError if the credentials are invalid, or the member has no `tls` option. Nothing changes.
   */
  setCredentials(credentials: Credentials): void {
    this.#embedded.service.setCredentials(credentials);
  }

  /** Returns the number by which etcd's API refers to an item of `members.list()`. */
  memberIdOf(member: Pick<MemberInfo, 'id' | 'invitedAs'>): bigint {
    return numericMemberId(this.#embedded, member);
  }

  /** Returns the store's metrics in Prometheus's text format. */
  metricsText(): string {
    return this.#embedded.service.metricsText();
  }

  /** @internal */
  get log(): shared.CommonSettings['log'] {
    return this.#embedded.settings.log;
  }

  /** @internal */
  get metricSet(): shared.MetricSet {
    return this.#embedded.replica.metrics;
  }

  /**
   * Adds warnings to `health()`, and returns a function that removes them.
   *
   * @internal
   */
  addWarnings(source: () => HealthIssue[]): () => void {
    this.#embedded.warningSources.add(source);
    return () => void this.#embedded.warningSources.delete(source);
  }

  #deadline(method: string, options: CallOptions): shared.Deadline {
    const { clock, settings } = this.#embedded;
    const { timeoutMs = settings.timeoutMs, signal } = resolveOptions(method, options, CALL_NAMES);
    shared.checkSignal(signal);
    return shared.deadlineIn(clock, shared.timeoutOf(timeoutMs), signal);
  }
}
