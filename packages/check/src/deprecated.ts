/** Deprecated names of exports, kept for compatibility. */
import type { SessionViolation } from './sessions.js';
import { canonicalUnder } from './system.js';

/** @deprecated Use {@link canonicalUnder}. */
export const leastUnder: typeof canonicalUnder = canonicalUnder;

/** @deprecated Use {@link SessionViolation}. */
export type SessionBreach = SessionViolation;
