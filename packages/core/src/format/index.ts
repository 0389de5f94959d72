/**
 * What the protocol packages share for their formats and compatibility: log replay, version negotiation and a mock
 * next release. It is not a stable API.
 *
 * @internal
 * @module
 */
export { type Codec, IDENTITY, snapshotNameField } from './codec.js';
export { ignoringNextVersion, mockNextCodec } from './mock-upgrade.js';
export { checkRecords, type LogFormat, readLog } from './replay.js';
export { commonVersion, FIRST_VERSION, stampOutputs } from './versions.js';
