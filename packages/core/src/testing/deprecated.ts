/** Deprecated names of `@dsys/core/testing`. */
import { unwrapCore } from './intercept.js';

/** @deprecated Use {@link unwrapCore}. */
export const coreBehind: typeof unwrapCore = unwrapCore;
