import { wrongType } from '@dsys/codec';

/** The result of one attempt to ask a node. */
export type AttemptResult =
  | { readonly type: 'reply'; readonly bytes: Uint8Array }
  /** The node never saw the question. */
  | { readonly type: 'unsent'; readonly reason: string }
  /** Nobody knows whether the node saw the question. */
  | { readonly type: 'lost'; readonly reason: string };

/** A client's way to the nodes, whatever carries its questions. */
export interface ClientTransport {
  /** Asks this node once. Never rejects; an abort of the signal is `lost`. */
  request(id: string, url: string, request: Uint8Array, signal: AbortSignal): Promise<AttemptResult>;
  /** Whether nodes prove who they are, so that a URL which one of them names may be followed. */
  readonly isAuthenticated: boolean;
  /** Closes connections that are still open. */
  close?(): void;
}

/** @deprecated Use {@link ClientTransport}. */
export interface Line extends Omit<ClientTransport, 'request'> {
  /** @deprecated Use {@link ClientTransport.request}. */
  ask(id: string, url: string, request: Uint8Array, signal: AbortSignal): Promise<AttemptResult>;
}

/**
 * Validates the `transport` option, or its deprecated name `line`, and returns `undefined` if neither is set. Pass the options as the
 * user wrote them: `line` is always called through `ask`, even if it also has a `request` method.
 *
 * @internal
 */
export function customTransport(options: {
  readonly transport?: ClientTransport | Line | undefined;
  readonly line?: Line | undefined;
}): ClientTransport | undefined {
  const { transport = null, line = null } = options;
  if (line !== null) {
    if (typeof line.ask !== 'function') throw wrongType('line', 'an object with ask', line);
    return adapt(line);
  }
  if (transport === null) return undefined;
  const { request, ask, isAuthenticated } = transport as Partial<ClientTransport & Line>;
  // An RpcClient also has a `request` method, but with other parameters.
  if (typeof request === 'function' && typeof isAuthenticated === 'boolean') return transport as ClientTransport;
  if (typeof ask === 'function') return adapt(transport as Line);
  throw wrongType('transport', 'an object with request and isAuthenticated, as rpcTransport returns', transport);
}

const adapt = (line: Line): ClientTransport => ({
  isAuthenticated: line.isAuthenticated,
  request: (id, url, request, signal) => line.ask(id, url, request, signal),
  close: () => line.close?.(),
});

/** RpcClient to nodes by id, as `requestReply` of `@dsys/transport` makes them. */
export interface RpcClient {
  /** Asks this node, and resolves to its reply. Rejects with an error that has a `code` where there is no reply. */
  request(to: string, body: Uint8Array, options: { readonly signal: AbortSignal }): Promise<Uint8Array>;
}

/** A line over a transport that knows the nodes by id: a WebSocket that a token lets in, or a message port. */
export function rpcTransport(calls: RpcClient): ClientTransport {
  if (typeof calls?.request !== 'function') throw wrongType('calls', 'an object with request', calls);
  return {
    isAuthenticated: false,
    async request(id, _url, request, signal) {
      try {
        return { type: 'reply', bytes: await calls.request(id, request, { signal }) };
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
