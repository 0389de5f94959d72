/**
 * The admin API routes. `@dsys/core/operator` provides the router.
 *
 *     GET  status       status and health               200
 *     GET  live, ready  probes                          200, or 503 with the reasons
 *     GET  backup       the file from RaftNode.backup   200
 *     POST members      { voters, learners, from? }     200 once the change is committed
 *     POST cancel       {}                              cancels a membership change
 *     POST transfer     { to }                          200 once the target is leader
 *
 * If the cluster rejects a request, the status is 409, 503 or 504, and the body has the `outcome` from `RaftNode`.
 */
import { wrongType } from '@dsys/codec';
import {
  type AdminRequest,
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
  type Reply,
  type Routes,
} from '@dsys/core/operator';
import type { RaftNode } from '../driver/raft-node.js';
import type { Target } from '../membership-plan.js';
import { operatorStatus } from './status.js';

/**
 * Returns a request listener that serves the admin API. Pass it to `http.createServer` or `https.createServer`.
 *
 * @example
 * ```ts
 * import { createServer } from 'node:http';
 * import type { RaftNode } from '@dsys/raft/driver';
 * import { operatorListener } from '@dsys/raft/operator';
 *
 * declare const node: RaftNode;
 * createServer(operatorListener(node)).listen(9001, '127.0.0.1');
 * ```
 */
export function operatorListener(node: RaftNode): (request: IncomingRequest, response: OutgoingReply) => void {
  return listenerFor(routesOf(node));
}

/**
 * Returns a Fetch API handler that serves the admin API, for Deno, Bun, workers and Node.js frameworks. The handler
 * never rejects.
 *
 * @example
 * ```ts
 * import type { RaftNode } from '@dsys/raft/driver';
 * import { operatorHandler } from '@dsys/raft/operator';
 *
 * declare const node: RaftNode;
 * const response = await operatorHandler(node)(new Request('http://localhost/status'));
 * console.log(await response.json());
 * ```
 */
export function operatorHandler(node: RaftNode): (request: Request) => Promise<Response> {
  return handlerFor(routesOf(node));
}

/** Rejects an object that has none of the required methods. A test double may implement only some of them. */
function routesOf(node: RaftNode): Routes {
  const answering = [node?.status, node?.health, node?.backup, node?.changeMembers, node?.transferLeadership];
  if (!answering.some((method) => typeof method === 'function')) throw wrongType('node', 'a RaftNode', node);
  return {
    status: { GET: () => jsonReply(200, operatorStatus(node)) },
    ...probes({ health: () => node.health() }),
    backup: { GET: async ({ signal }) => backupReply(await node.backup({ signal })) },
    members: { POST: (request) => changeMembers(node, request) },
    cancel: {
      POST: async (request) => (await jsonOf(request)) && answer(await node.cancelChange({ signal: request.signal })),
    },
    transfer: { POST: (request) => transfer(node, request) },
  };
}

async function changeMembers(node: RaftNode, request: AdminRequest): Promise<Reply> {
  const { voters, learners, from } = await jsonOf(request);
  const { members } = node.status();
  // The operator computed the target from the membership in `from`. Reject it if the membership has changed since, so
  // that it does not undo that change.
  if (from !== undefined && shown(from) !== shown(members))
    return jsonReply(409, { outcome: 'members-changed', members });
  return answer(await node.changeMembers({ voters, learners } as Target, { signal: request.signal }));
}

/** Serializes a configuration canonically, regardless of field order and of whether `outgoing: null` is present. */
const shown = (members: unknown): string =>
  JSON.stringify({ outgoing: null, ...(members as object) }, [
    'voters',
    'outgoing',
    'learners',
    'id',
    'incarnation',
    'address',
  ]);

async function transfer(node: RaftNode, request: AdminRequest): Promise<Reply> {
  const { to } = await jsonOf(request);
  if (typeof to !== 'string') throw new BadRequest(400, 'to must be the id of a voter');
  return answer(await node.transferLeadership(to, { signal: request.signal }));
}

const answer = (result: { readonly outcome: string }): Reply => outcomeReply(result, ['changed', 'transferred']);
