/** Selects the admin API routes for a node. `@dsys/core/operator` provides the router. */
import { wrongType } from '@dsys/codec';
import type { Health } from '@dsys/core/driver';
import {
  type AdminOptions,
  handlerFor,
  type IncomingRequest,
  jsonReply,
  listenerFor,
  type OutgoingReply,
  probes,
  type Routes,
} from '@dsys/core/operator';
import type { CasRegister } from '../driver/cas-register.ts';
import type { MultiPaxosNode } from '../driver/multi-paxos-node.ts';
import type { PaxosNode, PaxosStatus } from '../driver/paxos-node.ts';
import { casRoutes } from './cas-routes.ts';
import { multiPaxosRoutes } from './log-routes.ts';

/** Response of a `PaxosNode` to `GET status`. Later releases may add fields. */
export interface OperatorStatus
  extends Pick<
    PaxosStatus,
    'id' | 'name' | 'state' | 'boot' | 'ballot' | 'promised' | 'isVoter' | 'peers' | 'warnings'
  > {
  readonly kind: 'dsys-paxos-status';
  readonly version: 2;
  /** The decision in hexadecimal, or `null` if the node has not learned it. */
  readonly decision: string | null;
  readonly health: Health;
}

/**
 * Returns a request listener that serves the admin API. Pass it to `http.createServer` or `https.createServer`.
 *
 * | Route | Nodes | Description |
 * | --- | --- | --- |
 * | `GET status` | all | Status and health. |
 * | `GET live`, `GET ready` | all | Probes: 200, or 503 with reasons. |
 * | `GET backup` | Multi-Paxos, CASPaxos | A backup, or this CASPaxos node's part of one. |
 * | `GET rescue` | Multi-Paxos | A rescue backup, from this node's memory. |
 * | `POST members` | Multi-Paxos | Changes the membership: `{ voters, learners, quorums?, from? }`. |
 * | `POST members` | CASPaxos | Changes the membership: `{ voters, from? }`. |
 * | `POST cancel` | Multi-Paxos | Cancels a membership change: `{}`. |
 * | `POST transfer` | Multi-Paxos | Transfers leadership: `{ to }`. |
 *
 * A membership change or transfer returns 200 once it is complete. If the node rejects a request, the status is 409,
 * 503 or 504 and the body has the node's `outcome`. An invalid target returns 409.
 *
 * @param options - `token` requires a bearer token, and `allowedHosts` lists the host names of proxies.
 * @example
 * ```ts
 * import { createServer } from 'node:http';
 * import type { PaxosNode } from '@dsys/paxos/driver';
 * import { operatorListener } from '@dsys/paxos/operator';
 *
 * declare const node: PaxosNode;
 *
 * createServer(operatorListener(node)).listen(8080, '127.0.0.1');
 * ```
 */
export function operatorListener(
  node: PaxosNode | MultiPaxosNode | CasRegister,
  options?: AdminOptions,
): (request: IncomingRequest, response: OutgoingReply) => void;
/** The same without options, for use as a callback: `nodes.map(operatorListener)`. */
export function operatorListener(
  node: PaxosNode | MultiPaxosNode | CasRegister,
): (request: IncomingRequest, response: OutgoingReply) => void;
export function operatorListener(
  node: PaxosNode | MultiPaxosNode | CasRegister,
  options: AdminOptions = {},
): (request: IncomingRequest, response: OutgoingReply) => void {
  return listenerFor(routesOf(node), options);
}

/**
 * Returns a Fetch API handler with the same routes as {@link operatorListener}, for Deno, Bun, workers and Node.js
 * frameworks. The handler never rejects.
 *
 * @param options - It must have `token`, or `insecure` if strangers cannot reach the server.
 * @example
 * ```ts
 * import type { PaxosNode } from '@dsys/paxos/driver';
 * import { operatorHandler } from '@dsys/paxos/operator';
 *
 * declare const node: PaxosNode;
 *
 * const token = crypto.randomUUID();
 * const request = new Request('http://localhost/status', { headers: { authorization: `Bearer ${token}` } });
 * const response = await operatorHandler(node, { token })(request);
 * ```
 */
export function operatorHandler(
  node: PaxosNode | MultiPaxosNode | CasRegister,
  options: AdminOptions,
): (request: Request) => Promise<Response> {
  return handlerFor(routesOf(node), options);
}

function routesOf(node: PaxosNode | MultiPaxosNode | CasRegister): Routes {
  if (typeof node?.status !== 'function') {
    throw wrongType('node', 'a PaxosNode, a MultiPaxosNode or a CasRegister', node);
  }
  if ('takeSnapshot' in node) return multiPaxosRoutes(node);
  if ('compareAndSet' in node) return casRoutes(node);
  return { status: { GET: () => jsonReply(200, statusOf(node)) }, ...probes(node) };
}

function statusOf(node: PaxosNode): OperatorStatus {
  const { id, name, state, boot, ballot, promised, isVoter, peers, warnings, decision } = node.status();
  return {
    kind: 'dsys-paxos-status',
    version: 2,
    id,
    name,
    state,
    boot,
    decision: decision?.toHex() ?? null,
    ballot,
    promised,
    isVoter,
    peers,
    warnings,
    health: node.health(),
  };
}
