/**
 * The deprecated name of `@dsys/paxos/upgrade-testing`.
 *
 * @deprecated Use `@dsys/paxos/upgrade-testing`.
 * @module
 */
import {
  type MockCasUpgrade,
  type MockLogUpgrade,
  type MockUpgrade,
  mockCasUpgrade,
  mockLogUpgrade,
  mockUpgrade,
} from './upgrade-testing.js';

export { needsNewer } from './upgrade-testing.js';

/** @deprecated Use `mockUpgrade` from `@dsys/paxos/upgrade-testing`. */
export const twoReleases: typeof mockUpgrade = mockUpgrade;
/** @deprecated Use `MockUpgrade` from `@dsys/paxos/upgrade-testing`. */
export type TwoReleases = MockUpgrade;

/** @deprecated Use `mockLogUpgrade` from `@dsys/paxos/upgrade-testing`. */
export const twoLogReleases: typeof mockLogUpgrade = mockLogUpgrade;
/** @deprecated Use `MockLogUpgrade` from `@dsys/paxos/upgrade-testing`. */
export type TwoLogReleases = MockLogUpgrade;

/** @deprecated Use `mockCasUpgrade` from `@dsys/paxos/upgrade-testing`. */
export const twoCasReleases: typeof mockCasUpgrade = mockCasUpgrade;
/** @deprecated Use `MockCasUpgrade` from `@dsys/paxos/upgrade-testing`. */
export type TwoCasReleases = MockCasUpgrade;
