/**
 * What the protocol packages share for their formats and compatibility: log replay, version negotiation and a mock
 * next release. It is not a stable API.
 *
 * @internal
 * @module
 */
export { type Codec, IDENTITY, snapshotNameField } from './codec.ts';
export { ignoringNextVersion, mockNextCodec } from './mock-upgrade.ts';
export { checkRecords, type LogFormat, readLog } from './replay.ts';
export { commonVersion, FIRST_VERSION, stampOutputs } from './versions.ts';
