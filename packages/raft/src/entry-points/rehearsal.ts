/**
 * The deprecated name of `@dsys/raft/upgrade-testing`.
 *
 * @deprecated Use `@dsys/raft/upgrade-testing`.
 * @module
 */
import { type MockUpgrade, mockUpgrade } from './upgrade-testing.js';

export { needsNewer } from './upgrade-testing.js';

/** @deprecated Use `mockUpgrade` from `@dsys/raft/upgrade-testing`. */
export const twoReleases: typeof mockUpgrade = mockUpgrade;
/** @deprecated Use `MockUpgrade` from `@dsys/raft/upgrade-testing`. */
export type TwoReleases = MockUpgrade;
