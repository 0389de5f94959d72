/** Deprecated names of `@dsys/wal`. */
import type { MarkPayload } from './format/record.js';

/** @deprecated Use {@link MarkPayload}. */
export type Claims = MarkPayload;
