/**
 * The routes of a Raft node; `@dsys/core/operator` has the frame round them.
 *
 *     GET  status       figures and health                      200
 *     GET  live, ready  for probes                              200, or 503 with the reasons
 *     GET  backup       the file of `RaftNode.backup`            200
 *     POST members      { voters, learners, from? }             200 when it is done and committed
 *     POST cancel       {}                                      gives up a change of members
 *     POST transfer     { to }                                  200 when the other one leads
 *
 * A refusal by the cluster is 409, 503 or 504, with `outcome` as `RaftNode` has it.
 */
import { wrongType } from '@dsys/codec';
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
import type { RaftNode } from '../driver/raft-node.js';
import type { Target } from '../membership-plan.js';
import { operatorStatus } from './status.js';

/** The face for `createServer` of `node:http` and `node:https`: `(request, response) => …`. Imports nothing of Node's. */
export function operatorListener(node: RaftNode): (request: IncomingRequest, response: OutgoingReply) => void {
  return listenerFor(routesOf(node));
}

/**
 * The face for servers that speak `Request` and `Response`: Deno, Bun, workers, and frameworks of Node. It answers
 * every request, and never rejects.
 */
export function operatorHandler(node: RaftNode): (request: Request) => Promise<Response> {
  return handlerFor(routesOf(node));
}

/** Refuses a node that answers none of these requests. A stand-in for a node may answer only some. */
function routesOf(node: RaftNode): Routes {
  const answering = [node?.status, node?.health, node?.backup, node?.changeMembers, node?.transferLeadership];
  if (!answering.some((method) => typeof method === 'function')) throw wrongType('node', 'a RaftNode', node);
  return {
    status: { GET: () => jsonReply(200, operatorStatus(node)) },
    ...probes({ health: () => node.health() }),
    backup: { GET: async ({ signal }) => backupReply(await node.backup({ signal })) },
    members: { POST: (question) => changeMembers(node, question) },
    cancel: {
      POST: async (question) =>
        (await jsonOf(question)) && answer(await node.cancelChange({ signal: question.signal })),
    },
    transfer: { POST: (question) => transfer(node, question) },
  };
}

async function changeMembers(node: RaftNode, question: Question): Promise<Reply> {
  const { voters, learners, from } = await jsonOf(question);
  const { members } = node.status();
  // An operator has worked out this target from the members that they saw. It must not undo a change that somebody else
  // has made since.
  if (from !== undefined && shown(from) !== shown(members))
    return jsonReply(409, { outcome: 'members-changed', members });
  return answer(await node.changeMembers({ voters, learners } as Target, { signal: question.signal }));
}

/** The same text for the same members, in whatever order a program writes their fields, and whether or not it writes null. */
const shown = (members: unknown): string =>
  JSON.stringify({ outgoing: null, ...(members as object) }, [
    'voters',
    'outgoing',
    'learners',
    'id',
    'incarnation',
    'address',
  ]);

async function transfer(node: RaftNode, question: Question): Promise<Reply> {
  const { to } = await jsonOf(question);
  if (typeof to !== 'string') throw new BadRequest(400, 'to must be the id of a voter');
  return answer(await node.transferLeadership(to, { signal: question.signal }));
}

const answer = (result: { readonly outcome: string }): Reply => outcomeReply(result, ['changed', 'transferred']);
