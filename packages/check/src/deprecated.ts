/** Deprecated names of exports, kept for compatibility. */
import { canonicalUnder } from './system.js';

/** @deprecated Use {@link canonicalUnder}. */
export const leastUnder: typeof canonicalUnder = canonicalUnder;
