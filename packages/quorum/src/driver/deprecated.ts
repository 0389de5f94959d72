/** Deprecated names of `@dsys/quorum/driver`. */
import { type RestoreTarget, restoreStore } from './restore.js';

/** @deprecated Use {@link restoreStore}. */
export const foundStore: typeof restoreStore = restoreStore;
/** @deprecated Use {@link RestoreTarget}. */
export type StoreFounder = RestoreTarget;
