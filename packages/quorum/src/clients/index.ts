/**
 * Clients of a store on other machines: `openStore` in the client, and `clientAdapter` in each node's service, whose door is that of
 * `@dsys/core/clients`.
 *
 * Start reading at `client.ts`.
 *
 * @module
 */
export { openStore, RequestRefused, type StoreClient, type StoreClientOptions } from './client.js';
export { forClients } from './deprecated.js';
export { clientAdapter } from './handler.js';
