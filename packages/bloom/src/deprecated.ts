/** Deprecated names of `@dsys/bloom`. */
import type { FilterConstructor } from './core-bloom-filter.js';

/** @deprecated Use {@link FilterConstructor}. */
export type MadeOfParts<F> = FilterConstructor<F>;
