/**
 * Conformance suite for `Storage` implementations. It works with any test runner. Start with {@link storageCases}.
 *
 * @module
 */
export { ConformanceError, type HarnessAbility, type StorageHarness } from './harness.js';
export { type StorageCase, storageCases } from './suite.js';
