/** A name that must keep working, because the demo of release 0.11.10 generated programs with it. */

import { exploreAll } from './adversary/exhaustive-search.js';

/** @deprecated Use {@link exploreAll}. */
export const every: typeof exploreAll = exploreAll;
