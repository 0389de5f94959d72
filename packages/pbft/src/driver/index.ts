/**
 * PBFT in a service: `PbftNode` is one replica, over any transport and storage, and `serveClients` its door.
 *
 * Start reading at `pbft-node.ts`, then `authenticator.ts` for what is signed and verified, and `verifiers.ts` for where.
 *
 * @module
 */

export type { Clients } from './client-keys.js';
export { type ServeClientsOptions, serveClients } from './client-server.js';
export { type AnswerOptions, answerClients } from './deprecated.js';
export type { PbftHealth, PbftHealthReason, PbftStatus } from './health.js';
export { PbftNode, type PbftNodeEvents, type PbftNodeOptions, type RequestResult, WrongKey } from './pbft-node.js';
