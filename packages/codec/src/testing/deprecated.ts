/** Deprecated names of `@dsys/codec/testing`. */
import type { ChecksummedPart } from './codec-under-test.js';

/** @deprecated Use {@link ChecksummedPart}. */
export type Inside = ChecksummedPart;
