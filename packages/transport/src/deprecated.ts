/** Deprecated names of `@dsys/transport`. */
import type { FrameFilter } from './memory/network.js';
import { TransportStats } from './stats.js';
import type { DuplicateNodeId, TransportWarning } from './warning.js';

/** @deprecated Use {@link TransportStats}. */
export const Ledger: typeof TransportStats = TransportStats;
/** @deprecated Use {@link TransportStats}. */
export type Ledger = TransportStats;

/** @deprecated Use {@link TransportWarning}. */
export type Trouble = TransportWarning;

/** @deprecated Use {@link DuplicateNodeId}. */
export type IdClaimedTwice = DuplicateNodeId;

/** @deprecated Use {@link FrameFilter}. */
export type WhichFrames = FrameFilter;
