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
  type ProposeResult,
  type QueryResult,
  type RequestOptions,
} from './client.js';
export {
  type Calls,
  type Door,
  type DoorOptions,
  decodeQuestion,
  doorOf,
  encodeQuestion,
  type Heard,
  lineOver,
  lineOverHttp,
  type Proposed,
  type Question,
  type Read,
} from './deprecated.js';
export {
  type ClientHandler,
  type ClientHandlerOptions,
  createClientHandler,
  type NodeAnswer,
  type NodeForClients,
} from './handler.js';
export { type ClientCredentials, httpTransport } from './http.js';
export { type ClientListener, type ClientRequest, type ListenOptions, listenForClients } from './http-server.js';
export {
  type AttemptResult,
  type ClientTransport,
  customTransport,
  type Line,
  type RpcClient,
  rpcTransport,
} from './transport.js';
export { decodeReply, decodeRequest, encodeReply, encodeRequest, type Reply, type WireRequest } from './wire-format.js';
