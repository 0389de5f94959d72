import { outOfRange, wrongType } from '@dsys/codec';
import type { ClientCredentials } from './credentials.ts';

/** The result of sending one request to one node. */
export type AttemptResult =
  | { readonly type: 'reply'; readonly bytes: Uint8Array }
  /** The node definitely did not execute the request. */
  | { readonly type: 'unsent'; readonly reason: string }
  /** The node may or may not have received the request. */
  | { readonly type: 'lost'; readonly reason: string };

/** Carries a client's requests to the nodes. */
export interface ClientTransport {
  /**
   * Sends one request to one node. It never rejects, and an abort resolves with `lost` or `unsent`. It may call
   * `onProgress` whenever a part of the reply has arrived, which extends the attempt's timeout.
   */
  request(
    id: string,
    url: string,
    request: Uint8Array,
    signal: AbortSignal,
    onProgress?: () => void,
  ): Promise<AttemptResult>;
  /** Whether the transport authenticates nodes. If so, the client follows redirects to unknown HTTPS URLs. */
  readonly isAuthenticated: boolean;
  /** Uses these credentials from now on. The client's own `setCredentials` checks them, and then calls it. */
  setCredentials?(credentials: ClientCredentials): void;
  /** Closes any open connections. */
  close?(): void;
}

/**
 * Validates the `transport` option, and returns `undefined` if it is not set.
 *
 * @internal
 */
export function customTransport(options: {
  readonly transport?: ClientTransport | undefined;
  readonly headers?: unknown;
  readonly fetch?: unknown;
}): ClientTransport | undefined {
  const { transport = null } = options;
  if (transport === null) return undefined;

  for (const option of ['headers', 'fetch'] as const) {
    if (options[option] !== undefined) {
      throw outOfRange(
        option,
        'omitted with a custom transport; pass the option to httpTransport instead',
        '<redacted>',
      );
    }
  }

  // An RpcClient also has a `request` method, but with other parameters.
  if (typeof transport.request === 'function' && typeof transport.isAuthenticated === 'boolean') return transport;
  throw wrongType('transport', 'an object with request and isAuthenticated, as rpcTransport returns', transport);
}

/** Makes RPCs to nodes by ID. The result of `requestReply` from `@dsys/transport` implements it. */
export interface RpcClient {
  /** Sends a request and resolves with the reply. If there is no reply, it rejects with an error that has a `code`. */
  request(to: string, body: Uint8Array, options: { readonly signal: AbortSignal }): Promise<Uint8Array>;
}

/**
 * Adapts an RPC client to a client transport, for example to reach nodes over a WebSocket or a message port.
 *
 * @example
 * ```ts
 * import { openClient, type RpcClient, rpcTransport } from '@dsys/core/clients';
 *
 * declare const rpc: RpcClient;
 * const client = openClient({ nodes: { n1: '', n2: '', n3: '' }, transport: rpcTransport(rpc) });
 * ```
 */
export function rpcTransport(calls: RpcClient): ClientTransport {
  if (typeof calls?.request !== 'function') throw wrongType('calls', 'an object with a request method', calls);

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

/** The `CallError` codes that prove that the request was not executed. */
const UNSENT: ReadonlySet<unknown> = /* @__PURE__ */ new Set([
  'unknown-peer',
  'too-large',
  'too-many',
  'busy',
  'no-handler',
]);
