/** A sketch's answers for the reader's list, beside the exact ones. */

export interface ComparisonRow {
  readonly question: string;
  readonly estimate: string;
  readonly exact: string;
  /** The error that the package states for this answer. */
  readonly statedError: string;
}

export interface Comparison {
  /** A sentence on the sketch's parameters and size. */
  readonly sketch: string;
  readonly rows: readonly ComparisonRow[];
  /** Absent if the sketch knows nothing about single keys. */
  readonly lookUp?: (key: string) => ComparisonRow;
}

/** Yields undefined after each piece of work, so that the page stays responsive, and then the result. */
export type ComparisonSteps = Generator<Comparison | undefined, void>;

const BATCH_SIZE = 5_000;

/** Visits the keys in batches, and yields after each. */
export function* inBatches(keys: readonly string[], visit: (batch: string[]) => void): Generator<undefined, void> {
  for (let from = 0; from < keys.length; from += BATCH_SIZE) {
    visit(keys.slice(from, from + BATCH_SIZE));
    yield;
  }
}
