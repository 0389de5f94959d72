/**
 * A node's door for clients: a question in bytes comes in, a reply in bytes goes out. Any carrier will do:
 * `listenForClients` brings them over HTTP, `requestReply` of `@dsys/transport` over WebSockets and message ports.
 */
import { isDecodeError, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { optionsOrIndex } from '../options-or-index.js';
import { decodeRequest, encodeReply, HEAD_BYTES, type Reply, type WireRequest } from './wire-format.js';

/** The part of a node that serves clients. `RaftNode` has it, and so has every other node that keeps a log. */
export interface NodeForClients {
  /** Has a command applied, or says why not. */
  propose(command: Uint8Array, options: { readonly signal: AbortSignal }): Promise<NodeAnswer>;
  /** `readable` says that the state machine of this node may be read now. */
  read(options: { readonly signal: AbortSignal }): Promise<NodeAnswer>;
}

/** The part of a node's answer that clients need. */
export interface NodeAnswer {
  readonly outcome: string;
  /** The state machine's result, where the outcome is `applied`. */
  readonly answer?: Uint8Array;
  /** The id of the node that leads, where the outcome is `not-leader` and this node knows it. */
  readonly hint?: string | null;
}

/** How a door answers questions, and how large they may be. */
export interface ClientHandlerOptions {
  /** Answers a query from the node's own state machine, at once: with an `await` in it the answer may be older than the read. */
  readonly query?: (query: Uint8Array) => Uint8Array;
  /**
   * The URL at which clients reach another node, for a client that has asked the wrong one. Default: clients only learn
   * the other node's id.
   */
  readonly urlOf?: (id: string) => string | null;
  /** Largest command or query, in bytes. Default 1 MiB. */
  readonly maxRequestBytes?: number;
  /** @deprecated Use `maxRequestBytes`. */
  readonly questionBytes?: number;
}

/** The option names that `createClientHandler` and `listenForClients` share. */
export const HANDLER_OPTION_NAMES = {
  query: true,
  urlOf: true,
  maxRequestBytes: true,
  questionBytes: 'maxRequestBytes',
} as const;

/** Answers one question. Never rejects, unless `query` or `urlOf` throws. */
export type ClientHandler = (question: Uint8Array, context: { readonly signal: AbortSignal }) => Promise<Uint8Array>;

/** Makes the door of this node. */
export function createClientHandler(node: NodeForClients, options: ClientHandlerOptions = {}): ClientHandler {
  const given = optionsOrIndex(options);
  return handlerOf(node, resolveOptions('createClientHandler', given, HANDLER_OPTION_NAMES), given);
}

/** Creates the handler from options whose names are resolved. `original` holds the names that the user wrote, for errors. */
export function handlerOf(
  node: NodeForClients,
  given: ClientHandlerOptions,
  original: ClientHandlerOptions,
): ClientHandler {
  if (typeof node?.propose !== 'function' || typeof node.read !== 'function')
    throw wrongType('node', 'a node with propose and read', node);
  const { maxRequestBytes = 1 << 20 } = given;
  if (!Number.isSafeInteger(maxRequestBytes) || maxRequestBytes < 1)
    throw Object.assign(outOfRange('maxRequestBytes', 'an integer from 1', maxRequestBytes), {
      option: original.questionBytes === undefined ? 'maxRequestBytes' : 'questionBytes',
    });
  for (const [option, callback] of Object.entries({ query: given.query, urlOf: given.urlOf }))
    if ((callback ?? null) !== null && typeof callback !== 'function') throw wrongType(option, 'a function', callback);
  return async (frame, { signal }) => {
    const most = maxRequestBytes + HEAD_BYTES;
    if (frame.length > most) return encodeReply(refused(`a question has at most ${maxRequestBytes} bytes`));
    let question: WireRequest;
    try {
      question = decodeRequest(frame);
    } catch (error) {
      if (!isDecodeError(error)) throw error;
      return encodeReply(refused(error.message));
    }
    return encodeReply(await answer(node, question, given, signal));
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
    // This node has ended, and another one may still answer.
    if (ENDED.has((error as { code?: unknown }).code)) return { type: 'elsewhere', leader: null, url: null };
    return refused(error instanceof Error ? error.message : String(error));
  }
  switch (result.outcome) {
    case 'applied':
      return { type: 'answered', bytes: result.answer ?? new Uint8Array(0) };
    case 'readable': // The query runs at once: no `await` may come between.
      return { type: 'answered', bytes: query!(bytes) };
    case 'not-leader': {
      const leader = result.hint ?? null;
      return { type: 'elsewhere', leader, url: leader === null ? null : (urlOf?.(leader) ?? null) };
    }
    case 'busy':
    case 'transferring':
    case 'superseded': // Nothing happened, and the client may ask the same again.
      return { type: 'later', reason: result.outcome };
    case 'unknown':
      return { type: 'unknown' };
    default:
      return refused(result.outcome);
  }
}

const ENDED: ReadonlySet<unknown> = /* @__PURE__ */ new Set(['node-closed', 'node-failed']);

const refused = (reason: string): Reply => ({ type: 'refused', reason });
