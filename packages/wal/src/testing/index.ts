/**
 * Conformance suite for `Storage` implementations. It works with any test runner. Start with {@link storageCases}.
 *
 * @module
 */
export { ConformanceError, type HarnessAbility, type StorageHarness } from './harness.ts';
export { type StorageCase, storageCases } from './suite.ts';
