/** The rows of the growth table, and helpers for their setup. */
import type { VirtualClock } from './virtual-clock.ts';

/** An operation that is ready to be measured. */
export interface Subject {
  /** Does the work. It is called many times, and must cost the same each time. */
  run(): unknown;
  close?(): Promise<void>;
}

export type SetUp = (n: number, clock: VirtualClock) => Subject | Promise<Subject>;

export interface Row {
  readonly operation: string;
  /** What `n` counts. */
  readonly quantity: string;
  /** The usual size of the quantity. */
  readonly n: number;
  readonly setUp: SetUp;
  /** How the cost may grow from n to 10 n. If the risk is a large constant, it is compared with a simpler call at n. */
  readonly expected: 'flat' | 'linear' | { readonly atMost: number; readonly times: string; readonly setUp: SetUp };
  /** The reason why a cost may grow with a quantity that the operation does not need. */
  readonly accepted?: string;
}

export const times = <T>(count: number, each: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => each(i));

export const KEYS: readonly string[] = times(1_000, (i) => `user:${i}`);

/** Returns a subject that calls a function for each of a thousand keys. */
export const forEachKey = (call: (key: string) => unknown): Subject => ({ run: () => KEYS.forEach(call) });

/** Makes `count` calls, at most `width` at a time. */
export async function inBatches(count: number, width: number, call: (i: number) => unknown): Promise<void> {
  for (let from = 0; from < count; from += width) {
    await Promise.all(times(Math.min(width, count - from), (i) => call(from + i)));
  }
}

/** Reads an iterable to its end. */
export async function drain(items: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of items);
}
