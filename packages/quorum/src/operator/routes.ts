/**
 * The routes of a node of the store; `@dsys/core/operator` has the frame round them.
 *
 *     GET  status       keys, hints, peers and health           200
 *     GET  live, ready  for probes                              200, or 503 with the reasons
 *     GET  backup       the node's part of a backup             200
 *     POST nodes        { nodes, lost?, instead? }              200 when they are the store's nodes, and have their keys
 *
 * A refusal by the store is 409, 503 or 504, with `outcome` as `changeMembers` and `backup` have it.
 */
import { wrongType } from '@dsys/codec';
import type { Health } from '@dsys/core/driver';
import {
  BadRequest,
  backupReply,
  handlerFor,
  type IncomingRequest,
  jsonOf,
  jsonReply,
  listenerFor,
  type OutgoingReply,
  outcomeReply,
  probes,
  type Question,
  type Reply,
  type Routes,
} from '@dsys/core/operator';
import type { QuorumMember } from '../cluster.js';
import type { QuorumNode, QuorumStatus } from '../driver/quorum-node.js';
import type { ChangeNodesOptions } from '../driver/requests.js';

/** The answer to `GET status`: plain data, to which later releases may add. */
export interface OperatorStatus
  extends Pick<
    QuorumStatus,
    | 'id'
    | 'cluster'
    | 'state'
    | 'boot'
    | 'keys'
    | 'hints'
    | 'actorId'
    | 'countsForLinearizable'
    | 'versionName'
    | 'isTrusted'
    | 'ring'
    | 'outstanding'
    | 'peers'
    | 'troubles'
  > {
  readonly kind: 'dsys-quorum-status';
  readonly version: 1;
  readonly health: Health;
}

/** The face for `createServer` of `node:http` and `node:https`: `(request, response) => …`. Imports nothing of Node's. */
export function operatorListener(node: QuorumNode): (request: IncomingRequest, response: OutgoingReply) => void {
  return listenerFor(routesOf(node));
}

/** The face for servers that speak `Request` and `Response`: Deno, Bun, workers, and frameworks of Node. Never rejects. */
export function operatorHandler(node: QuorumNode): (request: Request) => Promise<Response> {
  return handlerFor(routesOf(node));
}

function routesOf(node: QuorumNode): Routes {
  if (typeof node?.status !== 'function') throw wrongType('node', 'a QuorumNode', node);
  return {
    status: { GET: () => jsonReply(200, statusOf(node)) },
    ...probes(node),
    backup: { GET: async () => backupReply(await node.backup()) },
    nodes: { POST: (question) => changeNodes(node, question) },
  };
}

async function changeNodes(node: QuorumNode, question: Question): Promise<Reply> {
  const { nodes, lost, replacePending, instead } = await jsonOf(question);
  try {
    const options = { lost, replacePending, instead, signal: question.signal } as ChangeNodesOptions;
    return outcomeReply(await node.changeMembers(nodes as readonly QuorumMember[], options), ['changed']);
  } catch (error) {
    if (error instanceof Error && (error as { code?: unknown }).code === 'bad-option')
      throw new BadRequest(400, error.message);
    throw error;
  }
}

function statusOf(node: QuorumNode): OperatorStatus {
  const { id, cluster, state, boot, keys, hints, actorId, countsForLinearizable, ring, outstanding, peers, troubles } =
    node.status();
  return {
    kind: 'dsys-quorum-status',
    version: 1,
    id,
    cluster,
    state,
    boot,
    keys,
    hints,
    actorId,
    versionName: actorId,
    countsForLinearizable,
    isTrusted: countsForLinearizable,
    ring,
    outstanding,
    peers,
    troubles,
    health: node.health(),
  };
}
