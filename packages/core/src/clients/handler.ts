/**
 * The server side of the client protocol, independent of the transport. `listenForClients` serves it over HTTP, and
 * `requestReply` from `@dsys/transport` serves it over WebSockets and message ports.
 */
import { isDecodeError, isError, outOfRange, wrongType } from '@dsys/codec';
import { optionsOrIndex } from '../protocol/options-or-index.ts';
import { decodeRequest, encodeReply, HEAD_BYTES, type Reply, type WireRequest } from './wire-format.ts';

/** The methods that a node needs in order to serve clients. `RaftNode` and every other `LogNode` have them. */
export interface NodeForClients {
  /** Proposes a command, and resolves with its outcome. */
  propose(command: Uint8Array, options: { readonly signal: AbortSignal }): Promise<NodeAnswer>;
  /** Resolves with the outcome `readable` when it is safe to read this node's state machine. */
  read(options: { readonly signal: AbortSignal }): Promise<NodeAnswer>;
  /**
   * Whether clients cannot repeat a write whose reply was lost. A listener that closes then first redirects its active
   * clients, for up to 1.5 seconds.
   *
   * @defaultValue `false`
   */
  readonly lacksDeduplication?: boolean;
}

/** The fields of a node's result that the handler uses. */
export interface NodeAnswer {
  /** The outcome, such as `applied`, `readable`, `not-leader` or `busy`. */
  readonly outcome: string;
  /** The state machine's result, if the outcome is `applied`. */
  readonly answer?: Uint8Array;
  /** The leader's ID, if the outcome is `not-leader` and the leader is known. */
  readonly hint?: string | null;
}

/** Options of {@link createClientHandler}. */
export interface ClientHandlerOptions {
  /**
   * Runs a query on the local state machine. It must be synchronous, so that it sees the state that `read` confirmed.
   *
   * @defaultValue none: the node rejects queries
   */
  readonly query?: (query: Uint8Array) => Uint8Array;
  /**
   * Returns the client URL of another node, for redirects to the leader.
   *
   * @defaultValue none: redirects contain only the leader's ID
   */
  readonly urlOf?: (id: string) => string | null;
  /**
   * Maximum size of a command or query, in bytes.
   *
   * @defaultValue 1 MiB
   */
  readonly maxRequestBytes?: number;
}

/** The option names that `createClientHandler` and `listenForClients` share. */
export const HANDLER_OPTION_NAMES = { query: true, urlOf: true, maxRequestBytes: true } as const;

/** Handles one encoded request and resolves with the encoded reply. It rejects only if `query` or `urlOf` throws. */
export type ClientHandler = (request: Uint8Array, context: { readonly signal: AbortSignal }) => Promise<Uint8Array>;

/**
 * Creates a handler that decodes a client request, runs it on the node and returns the encoded reply. Use it to serve
 * clients over a transport other than HTTP.
 *
 * @example
 * ```ts
 * import { createClientHandler, encodeRequest, type NodeForClients } from '@dsys/core/clients';
 *
 * declare const node: NodeForClients;
 * const handler = createClientHandler(node, { query: (bytes) => bytes });
 * const request = encodeRequest({ type: 'read', bytes: Uint8Array.of(1) });
 * const reply = await handler(request, { signal: AbortSignal.timeout(1000) });
 * ```
 */
export function createClientHandler(node: NodeForClients, options: ClientHandlerOptions = {}): ClientHandler {
  return handlerOf(node, optionsOrIndex('createClientHandler', options, HANDLER_OPTION_NAMES));
}

/** Creates the handler from options whose names the caller has checked. */
export function handlerOf(node: NodeForClients, given: ClientHandlerOptions): ClientHandler {
  if (typeof node?.propose !== 'function' || typeof node.read !== 'function') {
    throw wrongType('node', 'a node with propose and read', node);
  }

  const { maxRequestBytes = 1 << 20 } = given;
  if (!Number.isSafeInteger(maxRequestBytes) || maxRequestBytes < 1) {
    throw outOfRange('maxRequestBytes', 'an integer from 1', maxRequestBytes);
  }

  for (const [option, callback] of Object.entries({ query: given.query, urlOf: given.urlOf })) {
    if ((callback ?? null) !== null && typeof callback !== 'function') throw wrongType(option, 'a function', callback);
  }

  return async (frame, { signal }) => {
    const maxBytes = maxRequestBytes + HEAD_BYTES;
    if (frame.length > maxBytes) return encodeReply(refused(`a request has at most ${maxRequestBytes} bytes`));
    let request: WireRequest;
    try {
      request = decodeRequest(frame);
    } catch (error) {
      if (!isDecodeError(error)) throw error;
      return encodeReply(refused(error.message));
    }
    return encodeReply(await answer(node, request, given, signal));
  };
}

async function answer(
  node: NodeForClients,
  { type, bytes }: WireRequest,
  { query, urlOf }: ClientHandlerOptions,
  signal: AbortSignal,
): Promise<Reply> {
  if (type === 'read' && query === undefined) return refused('this node answers no queries');

  let result: NodeAnswer;
  try {
    result = type === 'propose' ? await node.propose(bytes, { signal }) : await node.read({ signal });
  } catch (error) {
    // This node has stopped, so redirect the client to any other node.
    if (ENDED.has((error as { code?: unknown }).code)) return { type: 'elsewhere', leader: null, url: null };
    return refused(isError(error) ? error.message : String(error));
  }

  switch (result.outcome) {
    case 'applied':
      return { type: 'answered', bytes: result.answer ?? new Uint8Array(0) };
    case 'readable': // Run the query synchronously, with no `await` after the read.
      return { type: 'answered', bytes: query!(bytes) };
    case 'not-leader': {
      const leader = result.hint ?? null;
      return { type: 'elsewhere', leader, url: leader === null ? null : (urlOf?.(leader) ?? null) };
    }
    case 'busy':
    case 'transferring':
    case 'superseded': // The request had no effect, so the client may resend it.
      return { type: 'later', reason: result.outcome };
    case 'unknown':
      return { type: 'unknown' };
    default:
      return refused(result.outcome);
  }
}

const ENDED: ReadonlySet<unknown> = /* @__PURE__ */ new Set(['node-closed', 'node-failed']);

const refused = (reason: string): Reply => ({ type: 'refused', reason });
