/**
 * Runs a member or a client on Node.js, with TCP, TLS and a log on disk. Applications use it through `replicate` and
 * `connect` from `@dsys/raft/service` or `@dsys/paxos/service`.
 *
 * @module
 */
export type { ClientIoOptions, IoOptions, WithIo } from './custom-io.ts';
export type { AdminServerOptions, ConnectOptions, ReplicateOptions, SecurityOptions } from './tcp-options.ts';
export { connect } from './tcp-start.ts';
export type { Replay } from './testing/replay.ts';
export type { ReplayOptions } from './testing/replay-files.ts';

// Internal exports, which are not a stable API.

export { countCallEntries } from '../replicated/logged-calls.ts';
export { startOverTcp } from './tcp-start.ts';
export { replayFiles } from './testing/replay-files.ts';
