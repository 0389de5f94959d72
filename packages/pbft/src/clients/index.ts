/**
 * A client of a PBFT cluster, for services and browsers: it signs its requests, and believes what f + 1 replicas say.
 *
 * Start reading at `client.ts`.
 *
 * @module
 */
export type { Proposed, RequestOptions } from '@dsys/core/clients';
export { type ClientCredentials, clientCredentials } from './auth-token.js';
export { PbftClient, type PbftClientOptions } from './client.js';
export { type Introduction, introduction } from './deprecated.js';
