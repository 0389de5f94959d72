/** The messages between an exercise's page and its check, which runs in the sandbox. */
import type { OrderExecution } from '../demos/generals/execution.ts';
import type { Failure } from '../runner/messages.ts';

export interface Cell {
  readonly text: string | number;
  /** The index of a node colour, if the cell is filled. */
  readonly colour?: number | undefined;
  readonly isMarked?: boolean;
}

export interface Row {
  readonly label?: string;
  readonly cells: readonly Cell[];
}

export type Picture = { readonly caption?: string } & (
  | { readonly type: 'cells'; readonly columns: number; readonly rows: readonly Row[] }
  | {
      readonly type: 'bars';
      readonly bars: readonly { name: string; value: number; text: string; isMarked?: boolean }[];
    }
  /** The ascending positions of the nodes A, B and so on, and the position of a key, on a ring of 100 positions. */
  | { readonly type: 'ring'; readonly points: readonly number[]; readonly key: number }
  | { readonly type: 'generals'; readonly execution: OrderExecution; readonly round: number }
);

export interface Step {
  readonly text: string;
  /** The rule of the protocol that the reader's code breaks in this step. */
  readonly brokenRule?: string | undefined;
  readonly picture?: Picture;
}

export interface Counterexample {
  /** What went wrong, in a few sentences. */
  readonly text: string;
  readonly picture?: Picture;
  /** The run that leads to it. */
  readonly steps?: readonly Step[];
}

export interface CheckRequest {
  readonly exercise: string;
  readonly code: string;
}

/** The last event of a check. */
export type Verdict = { readonly type: 'solved' } | ({ readonly type: 'counterexample' } & Counterexample) | Failure;

export type CheckEvent =
  | Verdict
  | { readonly type: 'part-started'; readonly title: string }
  | { readonly type: 'part-passed'; readonly title: string; readonly coverage: string }
  /** The reader's functions still return. */
  | { readonly type: 'heartbeat' }
  | { readonly type: 'output'; readonly text: string };
