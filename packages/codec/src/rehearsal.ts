/**
 * The deprecated name of `@dsys/codec/upgrade-testing`.
 *
 * @deprecated Use `@dsys/codec/upgrade-testing`.
 * @module
 */
import { toVersion, toVersion1 } from './upgrade-testing.js';

export { NEXT_VERSION, needsNewer } from './upgrade-testing.js';

/** @deprecated Use `toVersion` from `@dsys/codec/upgrade-testing`. */
export const inVersion: typeof toVersion = toVersion;

/** @deprecated Use `toVersion1` from `@dsys/codec/upgrade-testing`. */
export const asFirst: typeof toVersion1 = toVersion1;
