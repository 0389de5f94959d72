/**
 * The routes of the admin API. `@dsys/core/operator` provides the router.
 *
 *     GET  status       view, progress and health   200
 *     GET  live, ready  health probes               200, or 503 with the reasons
 *     GET  history      the reconfigurations        200
 *     POST reconfigure  { approvals }               200, 409 if rejected, 504 if unknown
 *     GET  backup       the backup file             200, 409 if there is no state, 504 if unknown
 *
 * No route signs an approval, because access to the admin API must not amount to holding the replica's key.
 */
import { wrongType } from '@dsys/codec';
import {
  type AdminOptions,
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
  type Routes,
} from '@dsys/core/operator';
import type { ServiceHealth } from '@dsys/core/service';
import type { PbftHealth, PbftStatus } from '../driver/health.ts';
import type { PbftNode } from '../driver/pbft-node.ts';
import type { Approval } from '../reconfiguration/types.ts';

/** The JSON response to `GET /status`. Later releases may add fields. */
export interface OperatorStatus
  extends Pick<
    PbftStatus,
    | 'id'
    | 'cluster'
    | 'state'
    | 'boot'
    | 'epoch'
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
    | 'warnings'
  > {
  /** Identifies the type of response. */
  readonly kind: 'dsys-pbft-status';
  /** Version of the response format. */
  readonly version: 2;
  /** The format version of a service. It is missing for a bare `PbftNode`. */
  readonly formatVersion?: number;
  /** Liveness and readiness. */
  readonly health: PbftHealth;
}

/**
 * Returns a request listener that serves the admin API: `GET /status`, `/live`, `/ready`, `/history` and `/backup`,
 * and `POST /reconfigure`. Pass it to `http.createServer` or `https.createServer`.
 *
 * @param options - `token` requires a bearer token, and `allowedHosts` lists the host names of proxies.
 * @example
 * ```ts
 * import { createServer } from 'node:http';
 * import type { PbftNode } from '@dsys/pbft/driver';
 * import { operatorListener } from '@dsys/pbft/operator';
 *
 * declare const node: PbftNode;
 * createServer(operatorListener(node)).listen(9100, '127.0.0.1');
 * ```
 */
export function operatorListener(
  node: PbftNode,
  options?: AdminOptions,
): (request: IncomingRequest, response: OutgoingReply) => void;
/** The same without options, for use as a callback: `nodes.map(operatorListener)`. */
export function operatorListener(node: PbftNode): (request: IncomingRequest, response: OutgoingReply) => void;
export function operatorListener(
  node: PbftNode,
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
 * import type { PbftNode } from '@dsys/pbft/driver';
 * import { operatorHandler } from '@dsys/pbft/operator';
 *
 * declare const node: PbftNode;
 * const token = crypto.randomUUID();
 * const request = new Request('http://localhost/status', { headers: { authorization: `Bearer ${token}` } });
 * const response = await operatorHandler(node, { token })(request);
 * console.log(await response.json());
 * ```
 */
export function operatorHandler(node: PbftNode, options: AdminOptions): (request: Request) => Promise<Response> {
  return handlerFor(routesOf(node), options);
}

/** @param service - The source of the health, if a service runs on the node. */
export function routesOf(node: PbftNode, service?: { health(): ServiceHealth }): Routes {
  const reporter = service ?? node;
  if (typeof node?.status !== 'function') throw wrongType('node', 'a PbftNode', node);

  return {
    status: {
      GET: () =>
        jsonReply(200, {
          ...statusOf(node),
          ...(service && { formatVersion: node.formatVersion }),
          health: reporter.health(),
        }),
    },
    ...probes(reporter),
    history: { GET: () => jsonReply(200, { kind: 'dsys-pbft-history', version: 1, history: node.history() }) },
    reconfigure: {
      async POST(request) {
        const { approvals } = await jsonOf(request, ['approvals']);
        const result = await node.reconfigure(approvals as Approval[], { signal: request.signal }).catch((error) => {
          throw error instanceof TypeError || error instanceof RangeError ? new BadRequest(400, error.message) : error;
        });
        return outcomeReply(result, ['reconfigured']);
      },
    },
    backup: { GET: async ({ signal }) => backupReply(await node.backup({ signal })) },
  };
}

function statusOf(node: PbftNode): Omit<OperatorStatus, 'health'> {
  const { id, cluster, state, boot, epoch, view, primary, isActive, f, quorum, ...rest } = node.status();
  const { executed, stable, waiting, isVoter, abstains, peers, warnings } = rest;
  return {
    kind: 'dsys-pbft-status',
    version: 2,
    ...{ id, cluster, state, boot, epoch, view, primary, isActive, f, quorum },
    ...{ executed, stable, waiting, isVoter, abstains, peers, warnings },
  };
}
