/** Types shared by the command families for replicated logs, which differ only in terminology. */
import type { OperatorStatus } from '@dsys/raft/operator';
import type { Release } from '@dsys/raft/service';
import type { Context } from '../../shared/context.ts';
import type { LogOperators, LogStatus } from '../../shared/log-nodes.ts';
import type { OperatorOptions } from '../../shared/operators.ts';
import type { Members } from './target.ts';

/** The status of a node that supports membership changes. */
export interface NodeStatus extends LogStatus, Pick<OperatorStatus, 'service'> {
  readonly cluster: string;
  readonly members: Members | null;
  readonly followers: readonly { readonly id: string; readonly matchIndex: number; readonly silentMs: number }[];
}

/** A member's report of a state check. A member that did not report has only its ID. */
export interface MemberState {
  readonly id: string;
  readonly checksum?: string;
  readonly standing?: 'independent' | 'copy' | 'suspect';
}

/** A node's response. */
export interface Answered {
  readonly httpStatus: number;
  readonly outcome: string;
  readonly message?: string;
  readonly configuration?: Members;
  readonly members?: Members | readonly string[];
  /** The reasons why members cannot catch up, as far as the leader knows. */
  readonly reasons?: Readonly<Record<string, string>>;
  /** A service's members, including the invited ones. */
  readonly roster?: readonly { readonly id: string; readonly state: string }[];
  readonly leader?: string | null;
  readonly hint?: string | null;
  readonly to?: string;
  readonly index?: number;
  readonly now?: number;
  readonly clockEpoch?: number;
  readonly active?: Release;
  readonly states?: readonly MemberState[];
  /** The latest repair, unless it was cancelled. */
  readonly repair?: { readonly index: number; readonly waitingFor: readonly string[] } | null;
}

export interface LogFamily {
  /** The name on the command line, such as `raft`. */
  readonly name: string;
  /** The protocol name used in the `kind` field of JSON output. */
  readonly kind: string;
  /** The name of the node class. */
  readonly node: string;
  /** The protocol's term for a decided entry: `committed` or `chosen`. */
  readonly decided: string;
  /** The protocol's term for a log position: `entry` or `slot`. */
  readonly place: string;
  /** What happens to a member that cannot catch up, such as `is left out`. */
  readonly late: string;
  /**
   * Returns the protocol-specific fields of a membership change request. Throws a usage error if they cannot be
   * derived.
   */
  readonly restOf?: (from: Members, target: Members) => { readonly quorums?: object };
  operators(context: Context, options: OperatorOptions): LogOperators<NodeStatus, Answered>;
}
