/**
 * Property and fuzz tests for codecs, usable with any test runner. {@link codecLaws} returns them one by one, and
 * {@link checkCodec} runs them all. Runs are deterministic for a given seed, and a failure prints a call that
 * reproduces it.
 *
 * The tests cover round trips, canonical encoding, stable output, input at any offset, truncation, bit flips, overlong
 * varints, inflated lengths, trailing bytes, random input, random edits and excessive allocation.
 *
 * @module
 */

export { type CodecLaw, checkCodec, codecLaws } from './check.ts';
export type { CheckOptions, ChecksummedPart, CodecUnderTest } from './codec-under-test.ts';
export { type BrokenDetails, CodecLawBroken } from './conformance-error.ts';
export { insideEnvelope } from './inside-envelope.ts';
export { Random } from './random.ts';
export type { Tally } from './trial.ts';
