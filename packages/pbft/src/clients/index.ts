/**
 * The PBFT client, for services and browsers. It signs its requests and accepts a result when f + 1 replicas agree on
 * it.
 *
 * @module
 */
export type { ProposeResult, RequestOptions } from '@dsys/core/clients';
export type { Approval, ReconfigureResult, Transition } from '../reconfiguration/types.ts';
export { type ClientCredentials, clientCredentials } from './auth-token.ts';
export { PbftClient, type PbftClientOptions } from './client.ts';
