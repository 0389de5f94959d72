/**
 * Remote access to a store. Call {@link openStore} in the client. On each node, pass {@link clientAdapter} to
 * `listenForClients` from `@dsys/core/clients`.
 *
 * @module
 */
export { openStore, type QuorumClient, RequestRefused, type StoreClientOptions } from './client.ts';
export { clientAdapter } from './handler.ts';
export type { ClientHandle, ClientResult } from './results.ts';
