/**
 * The routes of a node of any kind; `@dsys/core/operator` has the frame round them.
 *
 *     GET  status       figures and health                      200
 *     GET  live, ready  for probes                              200, or 503 with the reasons
 *
 * A node that keeps a log has four more:
 *
 *     GET  backup       the file of `MultiPaxosNode.backup`      200
 *     POST members      { voters, learners, quorums?, from? }   200 when the new members decide
 *     POST cancel       {}                                      gives up a change of members
 *     POST transfer     { to }                                  200 when the other one leads
 *
 * A node that keeps registers has two more: `GET backup`, its part of a backup, and `POST members { voters, from? }`.
 *
 * A refusal by the node is 409, 503 or 504, with `outcome` as `MultiPaxosNode` or `CasRegister` has it. A bad target is 409 on both.
 */
import { wrongType } from '@dsys/codec';
import type { Health } from '@dsys/core/driver';
import {
  handlerFor,
  type IncomingRequest,
  jsonReply,
  listenerFor,
  type OutgoingReply,
  probes,
  type Routes,
} from '@dsys/core/operator';
import type { CasRegister } from '../driver/cas-register.js';
import type { MultiPaxosNode } from '../driver/multi-paxos-node.js';
import type { PaxosNode, PaxosStatus } from '../driver/paxos-node.js';
import { casRoutes } from './cas-routes.js';
import { logRoutes } from './log-routes.js';

/** The answer of a `PaxosNode` to `GET status`: plain data, to which later releases may add. */
export interface OperatorStatus
  extends Pick<
    PaxosStatus,
    'id' | 'name' | 'state' | 'boot' | 'ballot' | 'promised' | 'isVoter' | 'votes' | 'peers' | 'troubles'
  > {
  readonly kind: 'dsys-paxos-status';
  readonly version: 1;
  /** The bytes of the decision in hexadecimal digits; null while the node doesn't know it. */
  readonly decision: string | null;
  readonly health: Health;
}

/** The face for `createServer` of `node:http` and `node:https`: `(request, response) => …`. Imports nothing of Node's. */
export function operatorListener(
  node: PaxosNode | MultiPaxosNode | CasRegister,
): (request: IncomingRequest, response: OutgoingReply) => void {
  return listenerFor(routesOf(node));
}

/** The face for servers that speak `Request` and `Response`: Deno, Bun, workers, and frameworks of Node. Never rejects. */
export function operatorHandler(
  node: PaxosNode | MultiPaxosNode | CasRegister,
): (request: Request) => Promise<Response> {
  return handlerFor(routesOf(node));
}

function routesOf(node: PaxosNode | MultiPaxosNode | CasRegister): Routes {
  if (typeof node?.status !== 'function')
    throw wrongType('node', 'a PaxosNode, a MultiPaxosNode or a CasRegister', node);
  if ('takeSnapshot' in node) return logRoutes(node);
  if ('compareAndSet' in node) return casRoutes(node);
  return { status: { GET: () => jsonReply(200, statusOf(node)) }, ...probes(node) };
}

function statusOf(node: PaxosNode): OperatorStatus {
  const { id, name, state, boot, ballot, promised, isVoter, peers, troubles, decision } = node.status();
  return {
    kind: 'dsys-paxos-status',
    version: 1,
    id,
    name,
    state,
    boot,
    decision: decision && hexOf(decision),
    ballot,
    promised,
    isVoter,
    votes: isVoter,
    peers,
    troubles,
    health: node.health(),
  };
}

const DIGITS = new TextEncoder().encode('0123456789abcdef');

/** Two digits a byte. Joining as many strings would hold the node up for 25 seconds at 16 MiB. */
function hexOf(bytes: Uint8Array): string {
  const digits = new Uint8Array(2 * bytes.length);
  for (let i = 0; i < bytes.length; i++) {
    digits[2 * i] = DIGITS[bytes[i]! >> 4]!;
    digits[2 * i + 1] = DIGITS[bytes[i]! & 15]!;
  }
  return new TextDecoder().decode(digits);
}
