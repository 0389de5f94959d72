/** The format levels, and PBFT's format version, of the current code. `releases.ts` has those of the latest release. */
export const FORMAT_LEVEL = 8;
export const MIN_FORMAT_LEVEL = 8;
export const PBFT_VERSION = 6;
