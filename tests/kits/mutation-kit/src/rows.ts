import type { Mutant } from './mutation-tests.ts';

/** A mutant, and the regression test that must fail with it, among others or alone. */
export interface Row extends Mutant {
  /** The title of a test in one of the `killedBy` files. It contains the mutant's ID. */
  readonly regression: string;
  /** Why no schedule can show it, where that is so. */
  readonly unshowable?: string;
  /** The systems of `sim/` that can show it, the likeliest first. */
  readonly systems?: readonly string[];
}
