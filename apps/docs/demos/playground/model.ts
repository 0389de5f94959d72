/** The messages between the playground's page and its sandbox. The page asks for one step at a time, and draws the result. */

/** The virtual time that every message takes. */
export const LATENCY_MS = 5;
export const CLIENT = 'client';

export const PROTOCOLS = {
  Raft: { members: ['n1', 'n2', 'n3'], quorum: 2, leaderTitle: 'leader', tolerates: '1 crash' },
  'Multi-Paxos': { members: ['n1', 'n2', 'n3'], quorum: 2, leaderTitle: 'leader', tolerates: '1 crash' },
  PBFT: { members: ['n1', 'n2', 'n3', 'n4'], quorum: 3, leaderTitle: 'primary', tolerates: '1 crash or liar' },
};
export type ProtocolName = keyof typeof PROTOCOLS;

/** The name of the link between two members, in both directions. */
export const linkOf = (a: string, b: string): string => [a, b].sort().join('–');

export type Action =
  /** `args` is the source code between the call's parentheses. */
  | { readonly type: 'call'; readonly name: string; readonly isQuery: boolean; readonly args: string }
  | { readonly type: 'crash' | 'restart' | 'toggle-lying'; readonly id: string }
  | { readonly type: 'toggle-link'; readonly link: string };

export type Request =
  | { readonly type: 'start'; readonly code: string; readonly protocol: ProtocolName }
  | { readonly type: 'step'; readonly actions: readonly Action[] };

/** A command or query of the definition. */
export interface Operation {
  readonly name: string;
  readonly isQuery: boolean;
  /** The parameters after the state, as written. */
  readonly parameters: string;
  /** The arguments that a `// Try: name(…)` comment suggests. */
  readonly example: string;
}

export interface Message {
  readonly from: string;
  readonly to: string;
  readonly name: string;
  readonly bytes: number;
  /** Whether an idle cluster sends it too, like a heartbeat. */
  readonly isRoutine: boolean;
  readonly isLost: boolean;
}

export interface Member {
  readonly id: string;
  /** A member that has `failed` has stopped by itself. */
  readonly status: 'up' | 'starting' | 'crashed' | 'failed';
  readonly isLeader: boolean;
  readonly isLying: boolean;
  /** The latest state that the member had, as text. */
  readonly state: string;
  /** Its state `differs` from that of a member at the same log position, or it is `behind` a member with another state. */
  readonly agreement: 'agrees' | 'behind' | 'differs';
}

/** The traffic and the virtual time between a call and its result. */
export interface Cost {
  readonly messages: number;
  readonly bytes: number;
  readonly ms: number;
  /** Whether the cluster has had a fault, so that the cost may include a failover, retries or catching up. */
  readonly isAfterFault: boolean;
}

export interface Call {
  readonly text: string;
  readonly outcome: 'pending' | 'returned' | 'failed';
  readonly result: string;
  readonly cost: Cost | null;
}

export interface View {
  readonly type: 'view';
  readonly timeMs: number;
  /** Whether further steps would show only routine messages. */
  readonly isIdle: boolean;
  readonly operations: readonly Operation[];
  readonly members: readonly Member[];
  readonly cutLinks: readonly string[];
  /** The messages in flight. */
  readonly messages: readonly Message[];
  /** The latest calls, oldest first. */
  readonly calls: readonly Call[];
  /** The latest output of the code, and the members' warnings. */
  readonly log: readonly string[];
  /** A mistake in the code that the latest action has revealed. */
  readonly warning: string | null;
  /** The members that have replied to the client since the latest action. */
  readonly repliers: readonly string[];
}
