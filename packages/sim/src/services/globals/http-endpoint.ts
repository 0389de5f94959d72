/**
 * Exchanges requests and responses over the simulated network. A request is handled at most once.
 *
 * A lost frame stands for a broken connection, which the caller detects by keepalive probes: the server resets a
 * connection that it does not know, and an unreachable server times out. A slow handler is not an error.
 */
import { unreachable } from '@dsys/codec';
import { nextUint32, pick, type Random } from '@dsys/core';
import type { Lane, NodeId } from '@dsys/transport';
import type { ServiceClock } from '../clock.ts';
import {
  type Connection,
  decodeFrame,
  encodeFrame,
  type HttpMessage,
  type RequestData,
  type ResponseData,
} from './http-messages.ts';

const KEEPALIVE_MS = 1_000;
const MAX_UNANSWERED_PROBES = 10;

export interface EndpointHost {
  readonly clock: ServiceClock;
  readonly random: Random;
  send(to: NodeId, frame: Uint8Array, lane: Lane): void;
  /** Handles a request, or returns null if the process does not accept requests. Never rejects. */
  serve(request: RequestData): Promise<ResponseData> | null;
}

interface Call {
  unansweredProbes: number;
  resolve(response: ResponseData): void;
  reject(reason: unknown): void;
}

/** Creates an error in the shape of those from the `fetch` of Node.js. */
export const networkError = (code: string, message: string): TypeError =>
  new TypeError('fetch failed', { cause: Object.assign(new Error(message), { code }) });

export class HttpEndpoint {
  readonly #host: EndpointHost;
  readonly #calls = new Map<string, Call>();
  readonly #serving = new Set<string>();

  constructor(host: EndpointHost) {
    this.#host = host;
  }

  async exchange(to: NodeId, request: RequestData, signal: AbortSignal): Promise<ResponseData> {
    signal.throwIfAborted();
    const { clock, random } = this.#host;

    // A random ID cannot match a response to an earlier process. A random lane lets requests overtake each other.
    const id = `${nextUint32(random)}.${nextUint32(random)}`;
    const connection: Connection = { id, lane: pick(random, ['control', 'bulk'] as const) };
    const response = new Promise<ResponseData>((resolve, reject) => {
      this.#calls.set(id, { unansweredProbes: 0, resolve, reject });
    });
    const call = this.#calls.get(id)!;
    const abort = (): void => call.reject(signal.reason);

    const probe = (): void => {
      call.unansweredProbes++;
      if (call.unansweredProbes === MAX_UNANSWERED_PROBES) {
        call.reject(networkError('ETIMEDOUT', `${to} is unreachable`));
      } else {
        this.#send(to, connection, { type: 'keepalive' });
      }
      timer = clock.setTimer(KEEPALIVE_MS, probe);
    };

    let timer = clock.setTimer(KEEPALIVE_MS, probe);
    signal.addEventListener('abort', abort);
    this.#send(to, connection, { type: 'request', request });

    try {
      return await response;
    } finally {
      clock.clearTimer(timer);
      signal.removeEventListener('abort', abort);
      this.#calls.delete(id);
    }
  }

  arrive(from: NodeId, frame: Uint8Array): void {
    const [message, connection] = decodeFrame(frame);
    const call = this.#calls.get(connection.id);
    switch (message.type) {
      case 'request':
        void this.#serve(from, connection, message.request);
        break;
      case 'keepalive':
        this.#send(from, connection, { type: this.#serving.has(connection.id) ? 'alive' : 'reset' });
        break;
      case 'alive':
        if (call !== undefined) call.unansweredProbes = 0;
        break;
      case 'response':
        call?.resolve(message.response);
        break;
      case 'reset':
        call?.reject(networkError('ECONNRESET', `the connection to ${from} was reset`));
        break;
      case 'refused':
        call?.reject(networkError('ECONNREFUSED', `start has not returned a request handler on ${from}`));
        break;
      default:
        unreachable(message);
    }
  }

  async #serve(from: NodeId, connection: Connection, request: RequestData): Promise<void> {
    this.#serving.add(connection.id);
    const response = await this.#host.serve(request);
    this.#serving.delete(connection.id);
    this.#send(from, connection, response === null ? { type: 'refused' } : { type: 'response', response });
  }

  #send(to: NodeId, connection: Connection, message: HttpMessage): void {
    this.#host.send(to, encodeFrame(message, connection), connection.lane);
  }
}
