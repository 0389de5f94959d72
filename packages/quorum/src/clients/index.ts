/**
 * Remote access to a store. Call {@link openStore} in the client. On each node, pass {@link clientAdapter} to
 * `listenForClients` from `@dsys/core/clients`.
 *
 * @module
 */
export { openStore, type QuorumClient, RequestRefused, type StoreClientOptions } from './client.js';
export { clientAdapter } from './handler.js';
export type { ClientHandle, ClientResult } from './results.js';
