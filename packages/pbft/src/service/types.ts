/** The public types of a service's members and clients. */
import type { Calls, MemberOptions, ServiceCallOptions, ServiceEvents, ServiceHealth } from '@dsys/core/service';
import type { NodeId } from '@dsys/transport';
import type { PbftNode, PbftNodeOptions } from '../driver/pbft-node.ts';
import type { Accept } from './replicated/types.ts';

/** The options of a member that do not depend on its disk and network. */
export interface PbftMemberOptions extends Pick<MemberOptions, 'log' | 'metrics'> {
  /** The check of every call's client and arguments. */
  readonly accept: Accept;
  /**
   * The highest format version to which this member consents. The cluster switches once all members consent, and cannot
   * switch back. The only valid value is 6. Set it to keep a rollback possible when you upgrade to a release that adds a
   * version.
   *
   * @defaultValue 6
   */
  readonly maxFormatVersion?: number;
  /**
   * Further options of the underlying node. They may differ between members.
   *
   * @defaultValue the node's defaults
   */
  readonly nodeOptions?: Pick<
    PbftNodeOptions,
    | 'viewChangeTimeoutMs'
    | 'resendMs'
    | 'pipeline'
    | 'batchDelayMs'
    | 'maxPendingRequests'
    | 'maxPendingBytes'
    | 'threads'
  >;
}

/** A renewed certificate. */
export interface PinnedCredentials {
  /** A certificate for the directory's signing key, as PEM. Its issuer and names do not matter. */
  readonly cert: string | Uint8Array;
  /**
   * The signing key, as PEM. Any other key is refused.
   *
   * @defaultValue the directory's signing key
   */
  readonly key?: string | Uint8Array;
}

/** The methods that members and clients share. */
export interface PbftEndpoint {
  /**
   * Checks whether this member or client is healthy, and returns its liveness, readiness and warnings.
   *
   * @example
   * ```ts
   * import type { PbftMember } from '@dsys/pbft/service';
   *
   * declare const member: PbftMember;
   * const { reasons, warnings } = member.health();
   * for (const { code, detail } of [...reasons, ...warnings]) console.warn(code, detail);
   * ```
   */
  health(): ServiceHealth;
  /** Returns the metrics in Prometheus's text format. */
  metricsText(): string;
  /**
   * Replaces the certificate for new connections. Others need no change, because they pin its key. The next start reads
   * `certificate.pem` again.
   *
   * @throws RangeError or TypeError if the certificate is not valid now, or is for another key. Nothing changes.
   */
  setCredentials(credentials: PinnedCredentials): void;
  /** Closes all connections and files. A client's pending calls are rejected. */
  close(): Promise<void>;
  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** A running member. It has no calls, because every call needs a client's signature and f + 1 equal replies. */
export interface PbftMember extends PbftEndpoint {
  /** This member's ID. */
  readonly id: NodeId;
  /** The primary, or `null` during a view change. */
  readonly leader: NodeId | null;
  /** The cluster's format version, as far as this member has executed the log. */
  readonly formatVersion: number;
  /** The underlying node, for backups, reconfiguration, proofs of equivocation and detailed status. */
  readonly node: PbftNode;
  /** Subscribes to the end of the member, and returns a function that unsubscribes. */
  on(name: 'closed', listener: (event: ServiceEvents['closed']) => void): () => void;
}

/** The typed calls of a service. A result is the one on which f + 1 members agree. */
export interface PbftCalls<C, Q> {
  /**
   * The commands, which write to the replicated state. Each call is applied exactly once, or rejects with `NotApplied`,
   * `OutcomeUnknown` or `CommandFailed`.
   *
   * @example
   * ```ts
   * import type { PbftServiceClient } from '@dsys/pbft/service';
   *
   * declare const db: PbftServiceClient<{ add(state: object, n: number): number }, object>;
   * const total = await db.call.add(2);
   * ```
   */
  readonly call: Calls<C>;
  /**
   * The queries, which read the replicated state. They are ordered like commands, so they are linearizable and cost as
   * much.
   *
   * @example
   * ```ts
   * import type { PbftServiceClient } from '@dsys/pbft/service';
   *
   * declare const db: PbftServiceClient<object, { count(state: object): number }>;
   * const count = await db.query.count();
   * ```
   */
  readonly query: Calls<Q>;
  /** Returns the same calls with a timeout or a signal. */
  with(options: Omit<ServiceCallOptions, 'stale'>): PbftCalls<C, Q>;
}

/** A connection to a service. */
export interface PbftServiceClient<C, Q> extends PbftCalls<C, Q>, PbftEndpoint {
  /** The name that commands see as `this.caller`. */
  readonly name: string;
}
