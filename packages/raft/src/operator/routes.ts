/** The admin API of a Raft node. `@dsys/core/operator` provides the routes, which Multi-Paxos shares. */
import { wrongType } from '@dsys/codec';
import {
  type AdminOptions,
  BadRequest,
  handlerFor,
  type IncomingRequest,
  listenerFor,
  logRoutes,
  type OutgoingReply,
  type Routes,
} from '@dsys/core/operator';
import { checkTargetNames } from '../driver/options.ts';
import type { RaftNode } from '../driver/raft-node.ts';
import type { Target } from '../membership/membership-plan.ts';
import { operatorStatus } from './status.ts';

/**
 * Returns a request listener that serves the admin API. Pass it to `http.createServer` or `https.createServer`.
 *
 * The routes are `GET status`, `live`, `ready`, `backup` and `rescue`, and `POST members`, `cancel` and `transfer`.
 *
 * @param options - `token` requires a bearer token, and `allowedHosts` lists the host names of proxies.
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
export function operatorListener(
  node: RaftNode,
  options?: AdminOptions,
): (request: IncomingRequest, response: OutgoingReply) => void;
/** The same without options, for use as a callback: `nodes.map(operatorListener)`. */
export function operatorListener(node: RaftNode): (request: IncomingRequest, response: OutgoingReply) => void;
export function operatorListener(
  node: RaftNode,
  options: AdminOptions = {},
): (request: IncomingRequest, response: OutgoingReply) => void {
  return listenerFor(routesOf(node), options);
}

/**
 * Returns a Fetch API handler that serves the admin API, for Deno, Bun, workers and Node.js frameworks. The handler
 * never rejects.
 *
 * @param options - It must have `token`, or `insecure` if strangers cannot reach the server.
 * @example
 * ```ts
 * import type { RaftNode } from '@dsys/raft/driver';
 * import { operatorHandler } from '@dsys/raft/operator';
 *
 * declare const node: RaftNode;
 * const token = crypto.randomUUID();
 * const request = new Request('http://localhost/status', { headers: { authorization: `Bearer ${token}` } });
 * const response = await operatorHandler(node, { token })(request);
 * console.log(await response.json());
 * ```
 */
export function operatorHandler(node: RaftNode, options: AdminOptions): (request: Request) => Promise<Response> {
  return handlerFor(routesOf(node), options);
}

/** Rejects an object that has none of the required methods. A test double may implement only some of them. */
function routesOf(node: RaftNode): Routes {
  const methods = [node?.status, node?.health, node?.backup, node?.changeMembers, node?.transferLeadership];
  if (!methods.some((method) => typeof method === 'function')) throw wrongType('node', 'a RaftNode', node);
  return logRoutes(node, {
    status: () => operatorStatus(node),
    furtherFields: ['outgoing'],
    targetOf: ({ voters, learners }) => checkedTarget({ voters, learners } as Target),
    isSameMembers: (from, members) => canonical(from) === canonical(members),
  });
}

/** An unknown name in a member is the client's mistake, so it must not become an internal server error. */
function checkedTarget(target: Target): Target {
  try {
    checkTargetNames(target);
  } catch (error) {
    throw new BadRequest(400, (error as Error).message);
  }
  return target;
}

/** Serializes a configuration canonically, regardless of field order and of whether `outgoing: null` is present. */
const canonical = (members: unknown): string =>
  JSON.stringify({ outgoing: null, ...(members as object) }, [
    'voters',
    'outgoing',
    'learners',
    'id',
    'incarnation',
    'address',
  ]);
