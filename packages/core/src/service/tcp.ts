/**
 * Runs a member or a client on Node.js, with TCP, TLS and a log on disk. Applications use it through `replicate` and
 * `connect` from `@dsys/raft/service` or `@dsys/paxos/service`.
 *
 * @module
 */
export type { ClientIoOptions, IoOptions, WithIo } from './custom-io.js';
export type { AdminServerOptions, ConnectOptions, ReplicateOptions, SecurityOptions } from './tcp-options.js';
export { connect } from './tcp-start.js';
export type { Replay } from './testing/replay.js';
export type { ReplayOptions } from './testing/replay-files.js';

// Internal exports, which are not a stable API.

export { countCallEntries } from '../replicated/logged-calls.js';
export { startOverTcp } from './tcp-start.js';
export { replayFiles } from './testing/replay-files.js';
