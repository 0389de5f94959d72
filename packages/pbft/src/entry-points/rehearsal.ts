/**
 * The deprecated name of `@dsys/pbft/upgrade-testing`.
 *
 * @deprecated Use `@dsys/pbft/upgrade-testing`.
 * @module
 */
import { type MockUpgrade, mockUpgrade, mockUpgradeAuthenticator } from './upgrade-testing.js';

export { type FrameGuard, needsNewer } from './upgrade-testing.js';

/** @deprecated Use `mockUpgrade` from `@dsys/pbft/upgrade-testing`. */
export const twoReleases: typeof mockUpgrade = mockUpgrade;
/** @deprecated Use `MockUpgrade` from `@dsys/pbft/upgrade-testing`. */
export type TwoReleases = MockUpgrade;
/** @deprecated Use `mockUpgradeAuthenticator` from `@dsys/pbft/upgrade-testing`. */
export const guardOfBoth: typeof mockUpgradeAuthenticator = mockUpgradeAuthenticator;
