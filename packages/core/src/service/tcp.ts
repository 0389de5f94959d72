/**
 * Runs a member or a client on Node.js, with TCP, TLS and a log on disk. Applications use it through `replicate` and
 * `connect` from `@dsys/raft/service` or `@dsys/paxos/service`.
 *
 * @module
 */
export type { ClientIoOptions, IoOptions, WithIo } from './custom-io.js';
export type { AdminServerOptions, ConnectOptions, ReplicateOptions, SecurityOptions } from './tcp-options.js';
/**
 * @deprecated Import from `@dsys/core/service-tcp/internal`.
 * @internal
 */
export * as sharedTcp from './tcp-shared.js';
export { connect, startOverTcp } from './tcp-start.js';
export type { Replay } from './testing/replay.js';
export { type ReplayOptions, replayFiles } from './testing/replay-files.js';
