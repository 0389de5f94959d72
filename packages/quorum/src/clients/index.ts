/**
 * Remote access to a store. Call {@link openStore} in the client. On each node, pass {@link clientAdapter} to
 * `listenForClients` from `@dsys/core/clients`.
 *
 * @module
 */
export { openStore, RequestRefused, type StoreClient, type StoreClientOptions } from './client.js';
export { forClients } from './deprecated.js';
export { clientAdapter } from './handler.js';
