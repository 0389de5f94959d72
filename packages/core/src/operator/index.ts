/**
 * The frame of an operators' face over HTTP, for any node: it finds the route, bounds and checks what comes in, and
 * answers in one shape. A protocol writes its routes, and `@dsys/raft/operator` is an example. It authenticates nobody:
 * bind the server to localhost, or put it behind TLS that demands a certificate.
 *
 * Start reading at `routes.ts`.
 *
 * @module
 */

export { type Question } from './deprecated.js';
export { type AdminOptions, withAllowedHosts } from './host-check.js';
export { type IncomingRequest, listenerFor, type OutgoingReply } from './listener.js';
export {
  type AdminRequest,
  BadRequest,
  backupReply,
  jsonOf,
  jsonReply,
  outcomeReply,
  type ProbedNode,
  probes,
  type Reply,
  type Route,
  type Routes,
} from './routes.js';
export { handlerFor } from './web.js';
