/** Deprecated names of `@dsys/sim/vitest`. */
import type { MatcherResult, SimMatchers } from './matchers.js';

/** @deprecated Use {@link SimMatchers}. */
export type HoldUpMatchers<R> = Pick<SimMatchers<R>, 'toHoldUp'>;

/** @deprecated Use {@link MatcherResult}. */
export type HoldUpVerdict = MatcherResult;
