/**
 * Routes of the admin API. `@dsys/core/operator` provides the router.
 *
 *     GET  status       keys, hints, peers and health          200
 *     GET  live, ready  health probes                          200, or 503 with the reasons
 *     GET  backup       the node's part of a backup            200
 *     POST nodes        { nodes, lost?, replacePending? }      200 when the membership change has finished
 *     POST prefixes     { prefix, rule, n? }                   200 when all nodes have accepted the prefix
 *
 * If the store rejects a request, the status is 409, 503 or 504, and the body has the `outcome` of `changeMembers`,
 * `addPrefix` or `backup`.
 */
import { isError, maskArgument, wrongType } from '@dsys/codec';
import type { Health } from '@dsys/core/driver';
import {
  type AdminOptions,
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
import type { QuorumMember } from '../configuration/cluster.ts';
import type { PrefixConfig } from '../configuration/prefix-config.ts';
import type { QuorumNode } from '../driver/quorum-node.ts';
import type { AddPrefixResult, ChangeNodesOptions, ChangeNodesResult } from '../driver/requests.ts';
import type { QuorumStatus } from '../driver/status.ts';
import { storeIdOf } from '../topology/store-id.ts';

/** The JSON response of `GET status`. Later releases may add fields. */
export interface OperatorStatus
  extends Pick<
    QuorumStatus,
    | 'id'
    | 'cluster'
    | 'state'
    | 'boot'
    | 'keys'
    | 'hints'
    | 'replicationFactor'
    | 'down'
    | 'heapBytes'
    | 'quotaBytes'
    | 'actorId'
    | 'countsForLinearizable'
    | 'ring'
    | 'outstanding'
    | 'peers'
    | 'warnings'
  > {
  /** Identifies this document type. */
  readonly kind: 'dsys-quorum-status';
  /** Format version of this document. */
  readonly version: 2;
  /**
   * A random ID that distinguishes stores of the same name, or `null` while the node does not know it. A store that has
   * never had a second node gets a new one at each start.
   */
  readonly storeId: string | null;
  /** The prefixes that were added after bootstrap, in the form of the `prefixes` option. */
  readonly addedPrefixes: Readonly<Record<string, Required<PrefixConfig>>>;
  /** Liveness and readiness. */
  readonly health: Health;
}

/**
 * Returns a request listener that serves the admin API. Pass it to `http.createServer` or `https.createServer`.
 *
 * The routes are `GET status`, `GET live`, `GET ready`, `GET backup`, `POST nodes` with the body `{ nodes, lost?,
 * replacePending? }`, and `POST prefixes` with the body `{ prefix, rule, n? }`.
 *
 * @param options - `token` requires a bearer token, and `allowedHosts` lists the host names of proxies.
 * @example
 * ```ts
 * import { createServer } from 'node:http';
 * import type { QuorumNode } from '@dsys/quorum/driver';
 * import { operatorListener } from '@dsys/quorum/operator';
 *
 * declare const node: QuorumNode;
 * createServer(operatorListener(node)).listen(9001, '127.0.0.1');
 * ```
 */
export function operatorListener(
  node: QuorumNode,
  options?: AdminOptions,
): (request: IncomingRequest, response: OutgoingReply) => void;
/** The same without options, for use as a callback: `nodes.map(operatorListener)`. */
export function operatorListener(node: QuorumNode): (request: IncomingRequest, response: OutgoingReply) => void;
export function operatorListener(
  node: QuorumNode,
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
 * import type { QuorumNode } from '@dsys/quorum/driver';
 * import { operatorHandler } from '@dsys/quorum/operator';
 *
 * declare const node: QuorumNode;
 * const token = crypto.randomUUID();
 * const request = new Request('http://localhost/status', { headers: { authorization: `Bearer ${token}` } });
 * const response = await operatorHandler(node, { token })(request);
 * console.log(await response.json());
 * ```
 */
export function operatorHandler(node: QuorumNode, options: AdminOptions): (request: Request) => Promise<Response> {
  return handlerFor(routesOf(node), options);
}

/** @param checkAddress - Throws if the network cannot use an address. */
export function routesOf(
  node: QuorumNode,
  health: () => Health = () => node.health(),
  checkAddress?: (address: string) => void,
): Routes {
  if (typeof node?.status !== 'function') throw wrongType('node', 'a QuorumNode', node);
  return {
    status: { GET: () => jsonReply(200, statusOf(node, health())) },
    ...probes({ health }),
    backup: { GET: async () => backupReply(await node.backup()) },
    nodes: { POST: (request) => changeReply(changeMembers(node, request, checkAddress)) },
    prefixes: { POST: (request) => changeReply(addPrefix(node, request)) },
  };
}

async function changeMembers(
  node: QuorumNode,
  request: AdminRequest,
  checkAddress?: (address: string) => void,
): Promise<ChangeNodesResult> {
  const { nodes, lost, replacePending } = await jsonOf(request, ['nodes', 'lost', 'replacePending']);
  const options = { lost, replacePending, signal: request.signal } as ChangeNodesOptions;
  if (checkAddress !== undefined && Array.isArray(nodes)) {
    for (const member of nodes) if (hasNewAddress(node, member)) checkAddress(member.address);
  }
  return node.changeMembers(nodes as readonly QuorumMember[], options);
}

/** An address that the store already has is not checked again, because an invalid one would block every change. */
function hasNewAddress(node: QuorumNode, member: QuorumMember | null): boolean {
  if (typeof member?.id !== 'string') return false; // `changeMembers` refuses it.
  const { members, nextMembers, targetMembers } = node.status().ring;
  const address = maskArgument(member.address);
  return ![...members, ...(nextMembers ?? []), ...targetMembers].some(
    (each) => each.id === member.id && (address === undefined || each.address === address),
  );
}

async function addPrefix(node: QuorumNode, request: AdminRequest): Promise<AddPrefixResult> {
  const { prefix, rule, n } = await jsonOf(request, ['prefix', 'rule', 'n']);
  if (typeof prefix !== 'string') throw wrongType('prefix', 'a string', prefix);
  // A prefix cannot be changed later, so its rule has no default here.
  if (rule === undefined) throw wrongType('rule', 'a conflict policy', rule);
  return node.addPrefix(prefix, { rule, n } as PrefixConfig, { signal: request.signal });
}

/** Responds with the result of a change, or with the status 400 if an argument is invalid. */
async function changeReply(result: Promise<{ readonly outcome: string }>): Promise<Reply> {
  try {
    return outcomeReply(await result, ['changed']);
  } catch (error) {
    if (isError(error) && (error as { code?: unknown }).code === 'bad-option') throw new BadRequest(400, error.message);
    throw error;
  }
}

function statusOf(node: QuorumNode, health: Health): OperatorStatus {
  const status = node.status();
  const { id, cluster, state, boot, keys, hints, actorId, countsForLinearizable, ring, outstanding, peers, warnings } =
    status;
  const { replicationFactor, down, heapBytes, quotaBytes } = status;
  return {
    kind: 'dsys-quorum-status',
    version: 2,
    id,
    cluster,
    storeId: storeIdOf(node['core'].state),
    state,
    boot,
    keys,
    hints,
    replicationFactor,
    down,
    heapBytes,
    quotaBytes,
    actorId,
    countsForLinearizable,
    ring,
    outstanding,
    peers,
    warnings,
    addedPrefixes: addedPrefixesOf(node),
    health,
  };
}

function addedPrefixesOf(node: QuorumNode): OperatorStatus['addedPrefixes'] {
  const { rings, placement } = node['core'].state;
  return Object.fromEntries(
    (rings.topology?.prefixes ?? []).map(([prefix, rule, n = placement.copies]) => [
      prefix,
      { rule: rule === 'newest' ? 'last-write-wins' : rule, n },
    ]),
  );
}
