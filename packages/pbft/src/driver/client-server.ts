/**
 * A replica's client endpoint. It serves requests over a separate transport and limits the requests in flight per
 * client.
 */
import { isDecodeError, type OptionNames, outOfRange, resolveOptions, unreachable, wrongType } from '@dsys/codec';
import { requestReply, type WatchedTransport } from '@dsys/transport';
import { encodeReply, type Reply } from '../clients/wire-format.js';
import { decodeRequest } from '../codec/messages.js';
import { withCallerNames } from '../option-checks.js';
import type { PbftNode, RequestResult } from './pbft-node.js';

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
  /** @deprecated Use `maxRequestsPerClient`. */
  readonly openRequests?: number;
  /** @deprecated Use `maxBytesPerClient`. */
  readonly openBytes?: number;
}

const OPTION_NAMES: OptionNames<ServeClientsOptions> = {
  maxRequestsPerClient: true,
  maxBytesPerClient: true,
  openRequests: 'maxRequestsPerClient',
  openBytes: 'maxBytesPerClient',
};

/** Maximum number and size of the requests in flight of all clients. Beyond these, clients must retry later. */
const OPEN = 65_536;
const OPEN_BYTES = 256 << 20;

/**
 * Serves client requests that arrive over `transport`.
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
  const { maxRequestsPerClient = 128, maxBytesPerClient = 8 << 20 } = resolveOptions(
    'serveClients',
    options,
    OPTION_NAMES,
  );
  if (typeof node?.request !== 'function') throw wrongType('node', 'a PbftNode', node);
  if (typeof transport?.on !== 'function')
    throw wrongType('transport', 'a transport that emits connection events', transport);
  withCallerNames(options, OPTION_NAMES, () => {
    for (const [option, value] of Object.entries({ maxRequestsPerClient, maxBytesPerClient }))
      if (!Number.isSafeInteger(value) || value < 1) throw outOfRange(option, '1 or more', value);
  });
  const open = new Map<string, { readonly requests: number; readonly bytes: number }>();
  let allBytes = 0;
  const calls = requestReply(transport, {
    boot: node.status().boot,
    watch: transport,
    maxServing: OPEN,
    async onRequest(bytes, { from, signal }) {
      const before = open.get(from) ?? { requests: 0, bytes: 0 };
      const { view } = node;
      const later = (limit: string) => encodeReply({ type: 'later', view, reason: `too-many-open: ${limit}` });
      if (before.requests >= maxRequestsPerClient) return later('openRequests');
      if (before.requests > 0 && before.bytes + bytes.length > maxBytesPerClient) return later('openBytes');
      if (allBytes > 0 && allBytes + bytes.length > OPEN_BYTES) return later('bytes of all clients');
      // Accept a request only from its signer. Otherwise a client could exhaust another client's quota by replaying old
      // requests.
      if ((clientOf(bytes) ?? from) !== from) return encodeReply({ type: 'refused', view, reason: 'not-signed' });
      open.set(from, { requests: before.requests + 1, bytes: before.bytes + bytes.length });
      allBytes += bytes.length;
      try {
        return encodeReply(replyOf(await node.request(bytes, { signal }), view));
      } finally {
        const now = open.get(from)!;
        if (now.requests === 1) open.delete(from);
        else open.set(from, { requests: now.requests - 1, bytes: now.bytes - bytes.length });
        allBytes -= bytes.length;
      }
    },
  });
  return () => calls.close();
}

/** Returns the client named in a request, or null if the bytes are malformed. */
function clientOf(bytes: Uint8Array): string | null {
  try {
    return decodeRequest(bytes).client;
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}

function replyOf(result: RequestResult, view: number): Reply {
  switch (result.outcome) {
    case 'applied':
      return { type: 'result', view, bytes: result.result };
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
