import { wrongType } from '@dsys/codec';

/** The result of one attempt to ask a node. */
export type Heard =
  | { readonly type: 'reply'; readonly bytes: Uint8Array }
  /** The node never saw the question. */
  | { readonly type: 'unsent'; readonly reason: string }
  /** Nobody knows whether the node saw the question. */
  | { readonly type: 'lost'; readonly reason: string };

/** A client's way to the nodes, whatever carries its questions. */
export interface Line {
  /** Asks this node once. Never rejects; an abort of the signal is `lost`. */
  ask(id: string, url: string, question: Uint8Array, signal: AbortSignal): Promise<Heard>;
  /** Whether nodes prove who they are, so that a URL which one of them names may be followed. */
  readonly isAuthenticated: boolean;
  /** Closes connections that are still open. */
  close?(): void;
}

/** Calls to nodes by id, as `requestReply` of `@dsys/transport` makes them. */
export interface Calls {
  /** Asks this node, and resolves to its reply. Rejects with an error that has a `code` where there is no reply. */
  request(to: string, body: Uint8Array, options: { readonly signal: AbortSignal }): Promise<Uint8Array>;
}

/** A line over a transport that knows the nodes by id: a WebSocket that a token lets in, or a message port. */
export function lineOver(calls: Calls): Line {
  if (typeof calls?.request !== 'function') throw wrongType('calls', 'an object with request', calls);
  return {
    isAuthenticated: false,
    async ask(id, _url, question, signal) {
      try {
        return { type: 'reply', bytes: await calls.request(id, question, { signal }) };
      } catch (error) {
        const { code, message } = error as { readonly code?: string; readonly message?: string };
        return { type: UNSENT.has(code) ? 'unsent' : 'lost', reason: message ?? String(error) };
      }
    },
  };
}

/** Codes of `CallError` that say that the request was not carried out. */
const UNSENT: ReadonlySet<unknown> = /* @__PURE__ */ new Set([
  'unknown-peer',
  'too-large',
  'too-many',
  'busy',
  'no-handler',
]);
