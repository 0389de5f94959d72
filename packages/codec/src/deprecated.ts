/** Deprecated names of the main entry point. */

import { requireOptions } from './bad-option.js';
import type { RetainedBytes } from './kept-bytes.js';
import { writerPool } from './writers.js';

/** @deprecated Use {@link requireOptions}. */
export const optionsOf: typeof requireOptions = requireOptions;

/** @deprecated Use {@link writerPool}. */
export const writers: typeof writerPool = writerPool;

/** @deprecated Use {@link RetainedBytes}. */
export type Kept = RetainedBytes;
