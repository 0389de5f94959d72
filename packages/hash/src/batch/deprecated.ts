/** Deprecated names of `@dsys/hash/batch`. */
import type { HashReceiver } from './waiting.js';
import { deferKey, flushKeys } from './waiting.js';

/** @deprecated Use {@link deferKey}. */
export const waits: typeof deferKey = deferKey;

/** @deprecated Use {@link flushKeys}. */
export const settleKeys: typeof flushKeys = flushKeys;

/** @deprecated Use {@link HashReceiver}. */
export type HashTaker = HashReceiver;
