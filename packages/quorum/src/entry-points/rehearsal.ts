/**
 * The deprecated name of `@dsys/quorum/upgrade-testing`.
 *
 * @deprecated Use `@dsys/quorum/upgrade-testing`.
 * @module
 */
import { type MockUpgrade, mockUpgrade } from './upgrade-testing.js';

export { needsNewer } from './upgrade-testing.js';

/** @deprecated Use `mockUpgrade` from `@dsys/quorum/upgrade-testing`. */
export const twoReleases: typeof mockUpgrade = mockUpgrade;
/** @deprecated Use `MockUpgrade` from `@dsys/quorum/upgrade-testing`. */
export type TwoReleases = MockUpgrade;
