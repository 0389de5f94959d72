/**
 * Clients of a store on other machines: `openStore` in the client, and `forClients` in each node's service, whose door is that of
 * `@dsys/core/clients`.
 *
 * Start reading at `client.ts`.
 *
 * @module
 */
export { openStore, RequestRefused, type StoreClient, type StoreClientOptions } from './client.js';
export { forClients } from './handler.js';
