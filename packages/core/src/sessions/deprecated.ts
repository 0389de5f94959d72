/** Deprecated names of `@dsys/core/sessions`. */
import { prependSessionTable, readSessionTable } from './snapshot-prefix.js';

/** @deprecated Use {@link prependSessionTable}. */
export const joinTable: typeof prependSessionTable = prependSessionTable;

/** @deprecated Use {@link readSessionTable}. */
export const splitTable: typeof readSessionTable = readSessionTable;
