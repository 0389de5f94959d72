/**
 * A small HTTP framework for a node's admin API. It routes requests, limits and validates their bodies, and formats
 * responses. Each protocol supplies its routes, as `@dsys/raft/operator` does.
 *
 * Beyond loopback, a request needs the `token` or a client certificate, unless `insecure` is set.
 *
 * @module
 */

export { type AdminOptions, withAllowedHosts } from './access.js';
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

// Internal exports, which are not a stable API.

/** @internal */
export { isFromWebPage } from './cross-site.js';
/** @internal */
export { createHostCheck } from './host-check.js';
export { logRoutes } from './log-routes.js';
export { metricsRoute } from './metrics-route.js';
export { statusEnvelope } from './status-envelope.js';
