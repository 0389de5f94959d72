/** What the membership simulation needs from a protocol's node class. */
import type { ServiceEnv, ServiceOutcome } from '@dsys/sim';

export type StartMethod = 'bootstrap' | 'join' | 'restart';

export interface Voter {
  readonly id: string;
  readonly incarnation: number;
  readonly address: string;
}

/** The options that every node class takes. Only `bootstrap` gets `members`. */
export interface NodeOptions extends Pick<ServiceEnv, 'id' | 'transport' | 'storage' | 'clock'> {
  readonly cluster: string;
  readonly incarnation: number;
  readonly seed: number;
  readonly members?: readonly Voter[];
}

export interface Call {
  readonly signal: AbortSignal;
}

interface Issue {
  readonly code: string;
}

export interface ClusterNode {
  health(): { readonly reasons: readonly Issue[]; readonly warnings: readonly Issue[] };
  on(name: 'failed', listener: (error: unknown) => void): unknown;
}

/** A running node that stores strings by key. */
export interface Member {
  readonly node: ClusterNode;
  /** A linearizable read, which every voter can serve. */
  get(key: string, call: Call): Promise<ServiceOutcome>;
  /** A write, which may need the leader. */
  put(key: string, value: string, call: Call): Promise<ServiceOutcome>;
  changeVoters(voters: readonly Voter[], call: Call): Promise<{ readonly outcome: string }>;
  /** Resolves with whether `to` leads afterward. Absent if the protocol has no leader. */
  transferLeadership?(to: string, call: Call): Promise<boolean>;
}

/** Starts a node. */
export type Protocol = (how: StartMethod, options: NodeOptions) => Promise<Member>;
