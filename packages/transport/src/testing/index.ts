/**
 * Conformance suite for `Transport` implementations. It works with any test runner. Start with {@link transportCases}.
 *
 * @module
 */
export { ConformanceError, type HarnessAbility, type TransportHarness } from './harness.ts';
export { type TransportCapabilities, type TransportCase, type TransportUnderTest, transportCases } from './suite.ts';
