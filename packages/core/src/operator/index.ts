/**
 * A small HTTP framework for a node's admin API. It routes requests, limits and validates their bodies, and formats
 * responses. Each protocol supplies its routes, as `@dsys/raft/operator` does.
 *
 * Beyond loopback, a request needs the `token` or a client certificate, unless `insecure` is set.
 *
 * @module
 */

export { type AdminOptions, withAllowedHosts } from './access.ts';
export { type IncomingRequest, listenerFor, type OutgoingReply } from './listener.ts';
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
} from './routes.ts';
export { handlerFor } from './web.ts';

// Internal exports, which are not a stable API.

/** @internal */
export { isFromWebPage } from './cross-site.ts';
/** @internal */
export { createHostCheck } from './host-check.ts';
export { logRoutes } from './log-routes.ts';
export { metricsRoute } from './metrics-route.ts';
export { statusEnvelope } from './status-envelope.ts';
