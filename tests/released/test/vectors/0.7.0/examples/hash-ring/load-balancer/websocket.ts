/** Forwards a WebSocket handshake to a backend. The connection then counts as a call in flight until it closes. */
import type { IncomingHttpHeaders } from 'node:http';
import { addAbortSignal, type Duplex, finished } from 'node:stream';
import type { RunContext } from '@dsys/hashring/pool';
import type { Dispatcher } from 'undici';

export interface Handshake {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** Missing if the backend has rejected the handshake. */
  readonly socket?: Duplex;
}

/**
 * This avoids undici's `upgrade()`, which reports a response such as 401 as a socket error (`lib/api/api-upgrade.js`).
 * Users without a login could then eject healthy backends.
 */
export function openWebSocket(
  http: Dispatcher,
  request: { path: string; headers: IncomingHttpHeaders },
  { signal, hold }: RunContext,
): Promise<Handshake> {
  return new Promise((resolve, reject) => {
    http.dispatch(
      { ...request, method: 'GET', upgrade: 'websocket', idempotent: false },
      {
        onRequestStart(controller) {
          if (signal.aborted) controller.abort(signal.reason);
          else signal.addEventListener('abort', () => controller.abort(signal.reason));
        },
        onRequestUpgrade(_, status, headers, socket) {
          // The socket no longer belongs to the client, so only the signal can close it at the end of draining.
          finished(addAbortSignal(signal, socket), hold());
          resolve({ status, headers, socket });
        },
        onResponseStart(controller, status, headers) {
          if (status < 200) return;
          resolve({ status, headers });
          controller.abort(new Error('the body of a rejected handshake is not forwarded'));
        },
        onResponseError: (_, error) => reject(error),
      },
    );
  });
}
