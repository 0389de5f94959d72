/** Deprecated names of `@dsys/hash/batch`. */
import type { HashReceiver } from './deferred-hashing.js';
import { deferKey, flushKeys } from './deferred-hashing.js';

/** @deprecated Use {@link deferKey}. */
export const waits: typeof deferKey = deferKey;

/** @deprecated Use {@link flushKeys}. */
export const settleKeys: typeof flushKeys = flushKeys;

/** @deprecated Use {@link HashReceiver}. */
export type HashTaker = HashReceiver;
