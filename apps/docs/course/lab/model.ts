/** The results of the lab's checker, as plain data for the page and the command. */
import type { Failure } from '../../runner/messages.ts';

export type Stage = 1 | 2 | 3 | 4;

export const STAGES: readonly Stage[] = [1, 2, 3, 4];

export const STAGE_TITLES: Readonly<Record<Stage, string>> = {
  1: 'Election',
  2: 'Replication',
  3: 'Persistence',
  4: 'Key-value service',
};

export type Role = 'follower' | 'candidate' | 'leader';

export interface LogEntry {
  readonly term: string;
  /** The command's name, such as `2.1` for the first request of client 2. */
  readonly command: string;
}

/** A field of `status()`, as text. A long name or value is cut off. */
export interface Field {
  readonly name: string;
  readonly value: string;
}

export interface NodeState {
  readonly id: string;
  readonly role: Role | 'down';
  readonly term: number;
  /** The highest index that the node has applied since it started. */
  readonly applied: number;
  /** Null if `status()` returns no log. */
  readonly log: readonly LogEntry[] | null;
  /** The fields of `status()` other than `term`, `role` and `log`. */
  readonly fields: readonly Field[];
}

export interface Message {
  /** Identifies the message within its recording. */
  readonly key: number;
  readonly from: string;
  readonly to: string;
  readonly label: string;
  /** The message as JSON, with commands abbreviated. A long one is cut off. */
  readonly body: string;
}

/** One event of a counterexample, with its effects. */
export interface Step {
  /** A step of the type `folded` stands for several events that repeat earlier ones, and change nothing. */
  readonly type: 'start' | 'receive' | 'timeout' | 'request' | 'saved' | 'crash' | 'restart' | 'folded';
  /** Null for the start, which involves all nodes. */
  readonly node: string | null;
  /** The event and its effects, in a few sentences. */
  readonly text: string;
  readonly received: Message | null;
  readonly sent: readonly Message[];
  /** The state in the event's last call of `save`, in the format of a message's body. */
  readonly saved: string | null;
  /** The lines that the code printed. */
  readonly output: readonly string[];
  /** The state of all nodes after the event. */
  readonly nodes: readonly NodeState[];
}

export interface Counterexample {
  readonly type: 'counterexample';
  /** The name of the violated property, and what it demands. */
  readonly property: string;
  readonly statement: string;
  /** What happened instead. */
  readonly text: string;
  /** Where to look. Only liveness properties have a hint, because their runs show only a symptom. */
  readonly hint: string | null;
  /** The line of the code, if the checker knows it. */
  readonly line: number | null;
  /** The start of the cluster, and then each event. */
  readonly steps: readonly Step[];
}

export interface Pass {
  readonly type: 'passed';
  readonly runs: number;
  readonly events: number;
  /** One line for each rule that the node breaks without violating a property. */
  readonly advice: string | null;
}

/** A `Failure` has no run: the code does not compile, or does not return. */
export type Verdict = Pass | Counterexample | Failure;

export interface Progress {
  readonly type: 'progress';
  readonly phase: 'searching' | 'shrinking';
  /** The share of the search that is done, from 0 to 1. */
  readonly share: number;
}

export interface CheckRequest {
  readonly code: string;
  readonly stage: Stage;
}

export type CheckEvent = Progress | Verdict;

/** Maximum time between two progress events. The checker cannot itself stop a call that hangs outside a loop. */
export const TIMEOUT_MS = 10_000;

export const TIMED_OUT: Failure = {
  type: 'failure',
  text: `A call of your code did not return within ${TIMEOUT_MS / 1_000} seconds. Look for a recursion or a regular expression that does not end.`,
  line: null,
};

/** Returns the number of the event that sent the message, or 0 if that event is not shown. */
export function sentAt(steps: readonly Step[], message: Message): number {
  const event = steps.findIndex(({ sent }) => sent.some(({ key }) => key === message.key));
  return Math.max(0, event);
}

/** Returns whether a node's field has another value than in its earlier state. Without such a state, it has not. */
export const hasChanged = ({ name, value }: Field, before: NodeState | undefined): boolean =>
  before !== undefined && !before.fields.some((field) => field.name === name && field.value === value);

export const coverageOf = ({ runs, events }: Pass): string =>
  `No property was violated in ${runs.toLocaleString('en')} runs with ${events.toLocaleString('en')} events.`;
