/**
 * Clients of a cluster, and the door through which a node lets them in. `openClient` finds the node that leads and has each
 * command applied once; `listenForClients` serves it over HTTP. Both work for any node that keeps a log.
 *
 * Start reading at `client.ts`, then `handler.ts`.
 *
 * @module
 */
export {
  type Client,
  type ClientOptions,
  openClient,
  type Proposed,
  type Read,
  type RequestOptions,
} from './client.js';
export { type Door, type DoorOptions, doorOf, type NodeAnswer, type NodeForClients } from './handler.js';
export { type ClientCredentials, lineOverHttp } from './http.js';
export { type ClientListener, type ClientRequest, type ListenOptions, listenForClients } from './http-server.js';
export { type Calls, type Heard, type Line, lineOver } from './transport.js';
export { decodeQuestion, decodeReply, encodeQuestion, encodeReply, type Question, type Reply } from './wire-format.js';
