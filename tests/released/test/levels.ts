/** The format levels, and PBFT's format versions, of the current code. `releases.ts` has those of the latest release. */
export { FORMAT_LEVEL, MIN_FORMAT_LEVEL } from '../../../packages/core/src/replicated/format-level.js';
export { SERVICE_VERSION as PBFT_VERSION } from '../../../packages/pbft/src/codec/limits.js';
