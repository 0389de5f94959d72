/**
 * The routes of a replica; `@dsys/core/operator` has the frame round them.
 *
 *     GET  status       the view, how far the replica is, and health   200
 *     GET  live, ready  for probes                                     200, or 503 with the reasons
 */
import { wrongType } from '@dsys/codec';
import {
  handlerFor,
  type IncomingRequest,
  jsonReply,
  listenerFor,
  type OutgoingReply,
  probes,
  type Routes,
} from '@dsys/core/operator';
import type { PbftHealth, PbftStatus } from '../driver/health.js';
import type { PbftNode } from '../driver/pbft-node.js';

/** The answer to `GET status`: plain data, to which later releases may add. */
export interface OperatorStatus
  extends Pick<
    PbftStatus,
    | 'id'
    | 'cluster'
    | 'state'
    | 'boot'
    | 'view'
    | 'primary'
    | 'isActive'
    | 'f'
    | 'quorum'
    | 'executed'
    | 'stable'
    | 'waiting'
    | 'isVoter'
    | 'abstains'
    | 'peers'
    | 'troubles'
  > {
  readonly kind: 'dsys-pbft-status';
  readonly version: 1;
  readonly health: PbftHealth;
}

/** The face for `createServer` of `node:http` and `node:https`: `(request, response) => …`. Imports nothing of Node's. */
export function operatorListener(node: PbftNode): (request: IncomingRequest, response: OutgoingReply) => void {
  return listenerFor(routesOf(node));
}

/** The face for servers that speak `Request` and `Response`: Deno, Bun, workers, and frameworks of Node. Never rejects. */
export function operatorHandler(node: PbftNode): (request: Request) => Promise<Response> {
  return handlerFor(routesOf(node));
}

function routesOf(node: PbftNode): Routes {
  if (typeof node?.status !== 'function') throw wrongType('node', 'a PbftNode', node);
  return { status: { GET: () => jsonReply(200, statusOf(node)) }, ...probes(node) };
}

function statusOf(node: PbftNode): OperatorStatus {
  const { id, cluster, state, boot, view, primary, isActive, f, quorum, ...rest } = node.status();
  const { executed, stable, waiting, isVoter, abstains, peers, troubles } = rest;
  return {
    kind: 'dsys-pbft-status',
    version: 1,
    ...{ id, cluster, state, boot, view, primary, isActive, f, quorum },
    ...{ executed, stable, waiting, isVoter, abstains, peers, troubles },
    health: node.health(),
  };
}
