/** Deprecated names of `@dsys/bloom`. */
import type { FilterConstructor } from './filter/core-bloom-filter.js';

/** @deprecated Use {@link FilterConstructor}. */
export type MadeOfParts<F> = FilterConstructor<F>;
