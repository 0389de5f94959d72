/**
 * Conformance tests for your own protocol, for any test runner. Each test from {@link protocolCases} simulates a few
 * small clusters with message loss, crashes and restarts, and checks one property. Runs are deterministic, and a
 * failure prints how to replay it.
 *
 * @module
 */
export { type ProtocolCase, type ProtocolCaseOptions, protocolCases } from './cases.ts';
export { ProtocolLawBroken } from './conformance-error.ts';
export { type Interception, intercept, unwrapCore } from './intercept.ts';
export type { ProtocolUnderTest } from './protocol-under-test.ts';
