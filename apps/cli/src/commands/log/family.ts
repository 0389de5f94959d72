/** The families of commands for clusters whose nodes keep a log. Their commands differ in the words alone. */
import type { Context } from '../../shared/context.js';
import type { LogOperators, LogStatus } from '../../shared/log-nodes.js';
import type { OperatorOptions } from '../../shared/operators.js';
import type { Members } from './target.js';

/** The status of a node that can be asked for other members. */
export interface NodeStatus extends LogStatus {
  readonly cluster: string;
  readonly members: Members | null;
}

/** A node's answer. */
export interface Answered {
  readonly httpStatus: number;
  readonly outcome: string;
  readonly message?: string;
  readonly configuration?: Members;
  readonly members?: Members | readonly string[];
  /** Why members can't catch up, as far as the leader knows. */
  readonly reasons?: Readonly<Record<string, string>>;
  readonly leader?: string | null;
  readonly hint?: string | null;
  readonly to?: string;
  readonly index?: number;
}

export interface LogFamily {
  /** As it is called: `raft`. */
  readonly name: string;
  /** The protocol in the kinds of JSON. */
  readonly kind: string;
  /** The class of a node. */
  readonly node: string;
  /** A change takes effect once it is so: `committed`, `chosen`. */
  readonly decided: string;
  /** A place in the log: `entry`, `slot`. */
  readonly place: string;
  /** The end of a member that can't catch up: it `is left out`. */
  readonly late: string;
  /** The rest of a wish for other members, which the operator doesn't name. Throws a usage error where the operator would have to. */
  readonly restOf?: (from: Members, target: Members) => { readonly quorums?: object };
  operators(context: Context, options: OperatorOptions): LogOperators<NodeStatus, Answered>;
}
