/**
 * A smaller `Ring` without inspection, serialization or migration plans. It places keys on the same nodes as the full version.
 *
 *     import { Ring } from '@dsys/hashring/lean';
 */

export { RingError, type RingErrorCode } from '../errors.ts';
export type { Member, RingNode, RingNodeObject } from '../node.ts';
export type { Capabilities, OwnersOptions, Placement, Ranked, Removable, Skip, Weighted } from '../placement.ts';
export type { RingChange } from './change.ts';
export { CoreRing as Ring, type RingOptions } from './core-ring.ts';
export type { Bounds, Key, RingDialect, Search, Ties } from './dialect.ts';

// Internal exports, which are not a stable API.

export type { BadOption } from '../errors.ts';
