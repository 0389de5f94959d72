/**
 * A replica's client endpoint. It serves requests over a separate transport and limits the requests in flight per
 * client.
 */
import { isDecodeError, type OptionNames, outOfRange, resolveOptions, unreachable, wrongType } from '@dsys/codec';
import { type RequestReply, requestReply, type WatchedTransport } from '@dsys/transport';
import { requestDigest } from '../authentication/digest.ts';
import { PROBE_TIMESTAMP } from '../clients/probe.ts';
import {
  encodeReply,
  encodeResults,
  MAX_RESULTS_BYTES,
  RESULTS_TOO_LARGE,
  type Reply,
  watchedEpoch,
} from '../clients/wire-format.ts';
import type { Cluster } from '../cluster.ts';
import { decodeRequests } from '../codec/bundles.ts';
import { encodeAs, TRANSITION } from '../codec/reconfiguration.ts';
import { isReconfiguration, type Request } from '../message.ts';
import type { BundleApplied } from '../ordering/callers.ts';
import { LargeResults } from './large-results.ts';
import type { PbftNode, RequestResult } from './pbft-node.ts';

/** Options of {@link serveClients}. */
export interface ServeClientsOptions {
  /**
   * Maximum number of requests in flight per client. The default is twice the limit of `PbftClient`, because this
   * replica may lag behind the ones that have already replied.
   *
   * @defaultValue 128
   */
  readonly maxRequestsPerClient?: number;
  /**
   * Maximum size of one client's requests in flight, in bytes. A single request may exceed it.
   *
   * @defaultValue 8 MiB
   */
  readonly maxBytesPerClient?: number;
  /**
   * Called for each request of a client. Unless it returns null, the request is not submitted.
   *
   * @internal
   */
  readonly rejectionOf?: (isProbe: boolean) => Rejection | null;
}

/**
 * The reply to a request that a replica does not submit.
 *
 * @internal
 */
export interface Rejection {
  readonly type: 'later' | 'refused';
  readonly reason: string;
}

const OPTION_NAMES: OptionNames<ServeClientsOptions> = {
  maxRequestsPerClient: true,
  maxBytesPerClient: true,
  rejectionOf: true,
};

/** Maximum number and size of the requests in flight of all clients. Beyond these, clients must retry later. */
const OPEN = 65_536;
const OPEN_BYTES = 256 << 20;
/** Maximum number of watches per client. Each process that uses the key has one. */
const MAX_WATCHES = 8;

/**
 * Serves client requests that arrive over `transport`. If clients send more than the cluster can execute in time, the
 * excess waits, and clients take turns.
 *
 * @param transport - A transport for clients only. Do not pass the transport between replicas.
 * @returns A function that stops serving. It leaves the transport open.
 * @example
 * ```ts
 * import { type PbftNode, serveClients } from '@dsys/pbft/driver';
 * import { openWebSocket } from '@dsys/transport/websocket';
 *
 * declare const node: PbftNode;
 * // Pass each incoming WebSocket to hub.accept.
 * const hub = openWebSocket({ self: node.id, authorize: node.authorize });
 * const stop = serveClients(node, hub);
 * await stop();
 * ```
 */
export function serveClients(
  node: PbftNode,
  transport: WatchedTransport,
  options: ServeClientsOptions = {},
): () => Promise<void> {
  const {
    maxRequestsPerClient = 128,
    maxBytesPerClient = 8 << 20,
    rejectionOf,
  } = resolveOptions('serveClients', options, OPTION_NAMES);
  if (typeof node?.request !== 'function') throw wrongType('node', 'a PbftNode', node);
  if (typeof transport?.on !== 'function') {
    throw wrongType('transport', 'a transport that emits connection events', transport);
  }

  for (const [option, value] of Object.entries({ maxRequestsPerClient, maxBytesPerClient })) {
    if (!Number.isSafeInteger(value) || value < 1) throw outOfRange(option, '1 or more', value);
  }
  transport.delayAcknowledgements?.();

  const open = new Map<string, { readonly requests: number; readonly bytes: number }>();
  let allBytes = 0;
  const watches = new Map<string, number>();

  async function watch(from: string, epoch: number, signal: AbortSignal): Promise<Reply> {
    const count = watches.get(from) ?? 0;
    if (count >= MAX_WATCHES) return { type: 'later', view: node.view, reason: 'too-many-open: watches' };

    watches.set(from, count + 1);
    while (node.history().length <= epoch && !signal.aborted) await nextEpoch(node, signal);
    if (watches.get(from) === 1) {
      watches.delete(from);
    } else {
      watches.set(from, watches.get(from)! - 1);
    }

    const transition = node.history()[epoch];
    if (transition === undefined) return { type: 'later', view: node.view, reason: 'unknown' };
    return { type: 'result', view: node.view, bytes: encodeAs(TRANSITION, transition) };
  }

  const large = new LargeResults();

  async function serve(bytes: Uint8Array, requests: readonly Request[], signal: AbortSignal): Promise<Reply> {
    const { view } = node;

    // A reconfiguration is always submitted, because it may replace the member for which the cluster waits.
    const isProbe = requests.every(({ timestamp }) => timestamp === PROBE_TIMESTAMP);
    const rejection = requests.length > 0 ? rejectionOf?.(isProbe) : null;
    if (rejection) return { ...rejection, view };

    const digestOf = (request: Request) => requestDigest(node.configuration(), request);
    const kept = requests.length === 1 && !large.isEmpty ? large.take(digestOf(requests[0]!)) : undefined;
    if (kept !== undefined) return { type: 'result', view, bytes: kept };

    const result = await (requests.length === 0
      ? node.request(bytes, { signal })
      : node.requestInTurn(bytes, requests, signal));
    if (result.outcome !== 'applied') return failureReply(result, view);
    if (requests.length < 2) return { type: 'result', view, bytes: result.result };

    const { results } = result as BundleApplied;
    const resultBytes = results.reduce((sum, { length }) => sum + length + 16, 0);
    if (resultBytes <= Math.min(MAX_RESULTS_BYTES, calls.maxBodyBytes)) {
      return { type: 'result', view, bytes: encodeResults(results) };
    }

    for (const [i, request] of requests.entries()) large.put(digestOf(request), results[i]!);
    return { type: 'refused', view, reason: RESULTS_TOO_LARGE };
  }

  const calls: RequestReply = requestReply(transport, {
    boot: node.status().boot,
    watch: transport,
    maxServing: OPEN,
    async onRequest(bytes, { from, signal }) {
      const epoch = watchedEpoch(bytes);
      if (epoch !== null) return encodeReply(await watch(from, epoch, signal));

      const before = open.get(from) ?? { requests: 0, bytes: 0 };
      const { view } = node;
      const later = (limit: string) => encodeReply({ type: 'later', view, reason: `too-many-open: ${limit}` });
      if (before.requests >= maxRequestsPerClient) return later('openRequests');
      if (before.requests > 0 && before.bytes + bytes.length > maxBytesPerClient) return later('openBytes');
      if (allBytes > 0 && allBytes + bytes.length > OPEN_BYTES) return later('bytes of all clients');

      const requests = requestsIn(node.configuration(), bytes);
      const count = Math.max(1, requests.length);
      if (before.requests + count > maxRequestsPerClient) return later('openRequests');

      // Accept a request only from its signer. Otherwise a client could exhaust another client's quota by replaying old
      // requests.
      if ((requests[0]?.client ?? from) !== from) return encodeReply({ type: 'refused', view, reason: 'not-signed' });

      open.set(from, { requests: before.requests + count, bytes: before.bytes + bytes.length });
      allBytes += bytes.length;
      try {
        return encodeReply(await serve(bytes, requests, signal));
      } finally {
        const now = open.get(from)!;
        if (now.requests === count) {
          open.delete(from);
        } else {
          open.set(from, { requests: now.requests - count, bytes: now.bytes - bytes.length });
        }
        allBytes -= bytes.length;
      }
    },
  });

  return () => calls.close();
}

/** Resolves when the node enters its next epoch, or when the signal aborts. */
function nextEpoch(node: PbftNode, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      unsubscribe();
      signal.removeEventListener('abort', end);
      resolve();
    };
    const unsubscribe = node.on('reconfigured', end);
    signal.addEventListener('abort', end);
  });
}

/** Returns a client's requests, or none if the bytes are malformed or are a reconfiguration. */
function requestsIn(cluster: Cluster, bytes: Uint8Array): readonly Request[] {
  try {
    const requests = decodeRequests(cluster, bytes);
    return isReconfiguration(requests[0]!) ? [] : requests;
  } catch (error) {
    if (isDecodeError(error)) return [];
    throw error;
  }
}

function failureReply(result: Exclude<RequestResult, { outcome: 'applied' }>, view: number): Reply {
  switch (result.outcome) {
    case 'too-many-open':
      return { type: 'later', view, reason: `${result.outcome}: ${result.limit}` };
    case 'busy':
    case 'unknown':
      return { type: 'later', view, reason: result.outcome };
    case 'malformed':
    case 'too-large':
    case 'not-signed':
      return { type: 'refused', view, reason: result.outcome };
    default:
      return unreachable(result);
  }
}
