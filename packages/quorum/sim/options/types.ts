/** The interface through which one workload and one operator use both `QuorumNode` and the service. */
import type { OptionTable } from '@dsys/scenario-kit/option-table';
import type { OptionDraws } from '@dsys/scenario-kit/options';
import type { ServiceEnv, ServiceRun } from '@dsys/sim';
import type { QuorumNode } from '../../src/driver/index.ts';
import type { PrefixConfig, QuorumCluster } from '../../src/index.ts';

export const RULES = ['siblings', 'last-write-wins', 'linearizable', 'counter', 'set', 'map'] as const;
export type Rule = (typeof RULES)[number];

/** With four members and the default of three replicas, every key has a fallback node. */
export const INITIAL_MEMBERS = ['n1', 'n2', 'n3', 'n4'];
export const JOINING_MEMBER = 'n5';

/** Returns the options for one call. `label` names them in reports. */
export type Draw = <T>(label: string, table: OptionTable<T>) => Partial<T>;

/** A failed call rejects with `NotApplied` or `OutcomeUnknown`. Any other error fails the run. */
export interface Calls {
  /** Returns the siblings, the elements or the values of the fields. For a counter above 0, it returns the count. */
  read(key: string, rule: Rule): Promise<string[]>;
  /** Writes a register, adds an element or a field, or increments a counter. */
  add(key: string, rule: Rule, value: string): Promise<unknown>;
  /** Deletes a register, or removes an element or a field. */
  remove(key: string, rule: Rule, value: string): Promise<unknown>;
  /** Reads the siblings, passes them to `onRead`, and replaces them with a value, or deletes them if it is null. */
  replace(key: string, value: string | null, onRead: (siblings: string[]) => void): Promise<unknown>;
  list(): Promise<{ prefix: string; keys: string[] }>;
  addPrefix(prefix: string, config: PrefixConfig): Promise<unknown>;
  addMember(): Promise<unknown>;
  removeMember(): Promise<unknown>;
}

export interface Member {
  readonly node: QuorumNode;
  calls(draw: Draw): Calls;
  close(): Promise<void>;
}

export interface StartContext {
  readonly env: ServiceEnv;
  readonly draws: OptionDraws;
  /** The label under which the member draws its options. It changes when the operator restarts the member. */
  readonly label: string;
  readonly replication: Pick<QuorumCluster, 'n' | 'prefixes'>;
  onFailed(error: unknown): void;
}

export interface Process extends Member {
  readonly env: ServiceEnv;
  /** The clients' calls that have not ended. */
  readonly pending: Set<object>;
}

/** A write that a client has started. Its outcome stays `info` if the process crashes. */
export interface Write {
  readonly key: string;
  /** The value that it adds, which no other write has. Null for a removal. */
  readonly value: string | null;
  outcome: 'ok' | 'fail' | 'info';
  /** Whether it needs a majority of the key's own replicas. */
  isStrict: boolean;
  /** The values that it removes. */
  removes: readonly string[];
  /** Whether it has certainly observed those values, so that its success rules out their survival. */
  hasObserved: boolean;
}

export interface Step {
  readonly type: 'restart' | 'addPrefix' | 'addMember' | 'removeMember' | 'awaitRecovery' | 'verify';
  /** The member that performs the step. */
  readonly id: string;
}

/** The state of a run, which survives crashes. */
export interface Cluster {
  readonly run: ServiceRun<Process>;
  readonly draws: OptionDraws;
  readonly replication: StartContext['replication'];
  readonly addedRule: Rule;
  /** The operator's remaining steps. */
  readonly steps: Step[];
  readonly restarted: Set<string>;
  readonly processes: Map<string, Process>;
  readonly writes: Write[];
  /** The reason why the current step has not ended. */
  obstacle: string;
}
