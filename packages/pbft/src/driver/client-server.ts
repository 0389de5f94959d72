/** A replica's door: its clients' requests over a transport of their own, each with a bounded number open. */
import { isDecodeError, type OptionNames, outOfRange, resolveOptions, unreachable, wrongType } from '@dsys/codec';
import { requestReply, type WatchedTransport } from '@dsys/transport';
import { encodeReply, type Reply } from '../clients/wire-format.js';
import { decodeRequest } from '../codec/messages.js';
import { withCallerNames } from '../option-checks.js';
import type { PbftNode, RequestResult } from './pbft-node.js';

/** Options of `serveClients`. */
export interface ServeClientsOptions {
  /** Most requests of one client that are open here. Default 128, twice as many as `PbftClient` has: this replica may be a little late. */
  readonly maxRequestsPerClient?: number;
  /** Most bytes of them. One request always finds room. Default 8 MiB. */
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

/** Requests of all clients that are open here, and their bytes. Beyond that, a client is told to ask later. */
const OPEN = 65_536;
const OPEN_BYTES = 256 << 20;

/**
 * Answers the clients that come over this transport: `serveClients(node, openWebSocket({ self: node.id, authorize: node.authorize }))`.
 * Returns the way to stop; the transport stays open.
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
  if (typeof transport?.on !== 'function') throw wrongType('transport', 'a transport with events', transport);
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
      // Its own client alone brings a request: others could use up the room that the client has here, with what it asked long ago.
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

/** Null for bytes that are no request. */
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
