/** What a service provides to the life-cycle simulation. */
import type { Random } from '@dsys/core';
import type { Members, ServiceEvents, ServiceHealth, ServiceNode } from '@dsys/core/service';
import type { ServiceEnv, ServiceRun, ServiceWorkload } from '@dsys/sim';
import type { Storage } from '@dsys/wal';
import type { Allowances, Endpoint } from '../recovery/index.ts';
import type { Cluster } from './cluster.ts';
import type { Operator } from './operator.ts';
import type { Process } from './process.ts';

/** The parts of a running member that the operator uses. */
export interface Member {
  readonly id: string;
  readonly leader: string | null;
  readonly members: Members;
  readonly node: ServiceNode;
  health(): ServiceHealth;
  on(name: 'closed', listener: (event: ServiceEvents['closed']) => void): unknown;
  close(): Promise<void>;
}

/** The configuration with which a machine starts its member or client. */
export interface Deployment {
  /** The cluster name. */
  readonly name: string;
  /** The `members` option. The operator does not update it after a membership change. */
  readonly members: readonly string[];
  /** The release of the application, from 0. */
  readonly release: number;
  readonly activation: 'automatic' | 'manual';
  /** If it is set, the member acts like one of an older release, which also serves below today's floor. */
  readonly maxFormatLevel?: number | undefined;
  readonly allowReplayMismatch?: boolean;
}

/** The first member of a restored cluster. */
export interface RestoreTarget {
  readonly cluster: string;
  readonly member: { readonly id: string; readonly incarnation: number; readonly address: string };
}

/** The means by which a workload reports its findings. */
export interface Checks {
  /** Fails the run with the workload's invariant. */
  violated(detail: string): void;
  /** Counts a hit of one of the workload's `cases`. */
  covered(name: string): void;
}

/** The behaviour of a workload in one run. `M` is a member, and `C` a remote client. */
export interface Activity<M extends Member, C> {
  /** Called whenever a member has become ready. Start background work with `process.repeat`. */
  onMember?(member: M, process: Process): void;
  /** Called whenever the remote client has connected. */
  onClient?(client: C, process: Process): void;
  /** Liveness check. While a healthy majority is connected, it must resolve in time on every healthy machine. */
  probe?(handle: M | C, options: { readonly timeoutMs: number }, process: Process): Promise<unknown>;
}

/** Background work with one invariant. */
export interface Workload<M extends Member, C = never> {
  /** The guarantee, as a sentence. */
  readonly invariant: string;
  /** Coverage assertions: situations that some seed must reach. */
  readonly cases: readonly string[];
  /** The fraction of seeds that run the workload. By default, all do. */
  readonly share?: number;
  /** Called once per run. Its local variables survive crashes, and all machines share them. */
  create(checks: Checks, cluster: Cluster<M, C>): Activity<M, C>;
}

/** A procedure of the operator. It starts and ends with three ready members. */
export interface Episode<M extends Member = Member, C = unknown> {
  /** Coverage assertions, which `operator.covered` counts. */
  readonly cases: readonly string[];
  run(operator: Operator<M, C>): Promise<void>;
}

/** A service under test. */
export interface Application<M extends Member, C = never, Op = unknown> {
  /** Chooses the parts of the first configuration that differ between seeds. */
  configure?(random: Random): Partial<Deployment>;
  open(env: ServiceEnv, deployment: Deployment, run: ServiceRun): Promise<M>;
  /** Starts a remote client. Without it, all calls go through members. */
  connect?(env: ServiceEnv, deployment: Deployment, run: ServiceRun): Promise<C>;
  /** Returns a backup with every write that completed before the call. Only `commonEpisodes` need backups. */
  backUp?(member: M): Promise<AsyncIterable<Uint8Array>>;
  restore?(storage: Storage, backup: AsyncGenerator<Uint8Array>, target: RestoreTarget): Promise<unknown>;
  /** Whether a correct service may reject a call with this error, besides `NotApplied` and `OutcomeUnknown`. */
  isRefusal?(error: unknown): boolean;
  /** The error codes with which a machine in `mayBeRefused` may fail to start. The default is `unsupported-version`. */
  readonly refusals?: readonly string[];
  /** The operations of the history that is checked for linearizability. */
  readonly operations: {
    readonly cases?: readonly string[];
    next(random: Random, client: number, count: number): Op;
    describe: ServiceWorkload<unknown, Op>['describe'];
    run(handle: M | C, op: Op, covered: Checks['covered']): Promise<unknown>;
  };
  /** Enables the recovery probes, and returns their calls. They must not touch the keys of the history. */
  probeCalls?(handle: M | C, id: string): Required<Pick<Endpoint, 'read' | 'write'>>;
  /** Returns what the recovery probes must allow for in this run, if the service is slower by design. */
  allowances?(run: ServiceRun): Omit<Allowances, 'isSettling'>;
  /** Whether a member's warning has a cause that is specific to this service, and that outlasts the faults. */
  isExpectedWarning?(id: string, code: string, run: ServiceRun): boolean;
  readonly workloads: readonly Workload<M, C>[];
  /** Each seed runs one or two of them. List an episode several times to make it more likely. */
  readonly episodes: readonly Episode<M, C>[];
}
