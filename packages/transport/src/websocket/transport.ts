import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { thisMachine } from '../driver/this-machine.js';
import type { WatchedTransport } from '../events.js';
import { integerWithin } from '../limits.js';
import { checkPeers } from '../node-id.js';
import { readDuration, warnIfUnknown } from '../options.js';
import { Hub, PIPED_OPTION_NAMES, type PipedOptions } from '../piped/hub.js';
import type { Machine } from '../piped/machine.js';
import { OverHub } from '../piped/over-hub.js';
import { checkCallback } from '../receiver.js';
import type { NodeId } from '../transport.js';
import { Dialler, type DialSettings, type WebSocketConstructor } from './dialler.js';
import { openSocket, type WebSocketLike } from './socket.js';

/** The id and token that a node claims when it dials. */
export interface Introduction {
  readonly id: NodeId;
  readonly token: string | null;
  /** The address that was given to `accept`. */
  readonly address: string;
}

/** Options of `openWebSocket`. */
export interface WebSocketOptions extends PipedOptions {
  /**
   * The peers' ids and URLs, `wss://…`, as for `setPeers`. A peer that dials this node has an empty URL. Without this
   * option no node is dialled, and each authorized node is a peer while it is connected.
   */
  readonly peers?: ReadonlyMap<NodeId, string>;
  /**
   * The token that proves this node's id to the peers that it dials, at most 4096 bytes. A function is called anew for
   * each dial. Default none.
   */
  readonly token?: string | ((peer: NodeId) => string | null | Promise<string | null>);
  /**
   * Decides whether a node that dials this one is let in with its id and token. If it throws, the node is refused.
   * Without this function, no dialling node is let in.
   */
  readonly authorize?: (introduction: Introduction) => boolean | Promise<boolean>;
  /**
   * The constructor for sockets that this node dials. Default: the global `WebSocket`, which Node has from version 22
   * on. The one of `ws` works too.
   */
  readonly WebSocket?: WebSocketConstructor;
  /** How long connecting may take, and then again the hello, in milliseconds. Default 5000. */
  readonly handshakeTimeoutMs?: number;
  /** @deprecated Use `handshakeTimeoutMs`. */
  readonly helloMs?: number;
  /**
   * A connection on which nothing came for this long counts as dead, in milliseconds. Both sides send a sign of life
   * every third of it. Default 10,000.
   */
  readonly idleTimeoutMs?: number;
  /** @deprecated Use `idleTimeoutMs`. */
  readonly silentMs?: number;
  /** Most accepted sockets without a hello. One more ends the socket that has waited longest. Default 256. */
  readonly maxWaiting?: number;
}

const OPTION_NAMES: OptionNames<WebSocketOptions> = {
  ...PIPED_OPTION_NAMES,
  peers: true,
  token: true,
  authorize: true,
  WebSocket: true,
  handshakeTimeoutMs: true,
  helloMs: 'handshakeTimeoutMs',
  idleTimeoutMs: true,
  silentMs: 'idleTimeoutMs',
  maxWaiting: true,
};

const SUGGESTIONS = {
  id: 'self',
  nodeId: 'self',
  url: 'peers',
  connectTimeoutMs: 'handshakeTimeoutMs',
  maxPayload: 'maxFrameBytes',
};

/** Options of `accept`. */
export interface AcceptOptions {
  /** The other side's address, for `authorize` and for the events. Default empty. */
  readonly address?: string;
}

/**
 * Opens a transport over WebSockets. A node that only dials needs no server. A node that is dialled hands in the
 * sockets that its server accepts:
 *
 *     new WebSocketServer({ port, maxPayload }).on('connection', (socket) => transport.accept(socket));
 */
export function openWebSocket(options: WebSocketOptions): WebSocketTransport {
  return openWebSocketOn(thisMachine, options);
}

/**
 * The same with another clock and other randomness, for tests.
 *
 * @internal
 */
export function openWebSocketOn(machine: Machine, options: WebSocketOptions): WebSocketTransport {
  return new Sockets(machine, options);
}

/** A transport over WebSockets. `openWebSocket` makes it. */
export interface WebSocketTransport extends WatchedTransport {
  /** Largest message, in bytes. Give it to your server as `maxPayload`, so that larger messages are not even read. */
  readonly maxMessageBytes: number;
  /** Takes a socket that a server has accepted. The peer is up once its hello was let in; `up` tells of it. */
  accept(socket: WebSocketLike, options?: AcceptOptions): void;
  /**
   * Replaces the peers. Dials those with a URL, and expects the others to dial this node. Throws for an invalid id, or
   * a URL that is not a string, and then changes nothing.
   */
  setPeers(peers: ReadonlyMap<NodeId, string>): void;
  /** Says goodbye on all sockets, and closes them. The server that accepted them stays open. */
  close(): Promise<void>;
}

class Sockets extends OverHub implements WebSocketTransport {
  protected readonly hub: Hub;
  private readonly machine: Machine;
  private readonly settings: DialSettings;
  private readonly diallers = new Map<NodeId, Dialler>();

  constructor(machine: Machine, options: WebSocketOptions) {
    super();
    const {
      peers,
      token = null,
      authorize,
    } = resolveOptions('openWebSocket', options, OPTION_NAMES, { suggestions: SUGGESTIONS });
    checkCallback('authorize', authorize);
    checkCallback('WebSocket', options.WebSocket);
    if (token !== null && typeof token !== 'string') checkCallback('token', token);
    this.machine = machine;
    this.settings = {
      machine,
      WebSocket: options.WebSocket ?? globalWebSocket(),
      handshakeTimeoutMs: readDuration(options, 'handshakeTimeoutMs', { defaultMs: 5000 }),
      token: typeof token === 'function' ? token : () => token,
    };
    this.hub = new Hub({
      ...options,
      machine,
      idleTimeoutMs: readDuration(options, 'idleTimeoutMs', { defaultMs: 10_000, min: 30 }),
      maxWaiting: integerWithin('maxWaiting', options.maxWaiting ?? 256, 1, 2 ** 20),
      authorize: async ({ from, token: given }, address) =>
        (await authorize?.({ id: from, token: given, address })) === true,
      onUp: (link) => this.diallers.get(link.peer!.from)?.onUp(),
      onEnded: (link, end) => this.diallers.get(link.peer?.from ?? link.options.expected)?.onDown(end),
    });
    if (peers !== undefined) this.setPeers(peers);
  }

  get maxMessageBytes(): number {
    return this.maxFrameBytes + 128 * 1024;
  }

  accept(socket: WebSocketLike, given: AcceptOptions = {}): void {
    warnIfUnknown('WebSocketTransport.accept', given, { address: true });
    const { address = '' } = given;
    if (typeof socket?.addEventListener !== 'function') throw wrongType('socket', 'a WebSocket', socket);
    // Browsers throw for codes other than 1000 and 3000..4999
    // (https://developer.mozilla.org/docs/Web/API/WebSocket/close).
    if (this.hub.isClosed) return socket.close(1000);
    const { handshakeTimeoutMs } = this.settings;
    const options = { isDialled: false, expected: '', address, token: null, handshakeTimeoutMs };
    this.hub.connect(options, (link) => openSocket(socket, link, this.machine.after));
  }

  setPeers(peers: ReadonlyMap<NodeId, string>): void {
    checkPeers(peers);
    for (const url of peers.values())
      if (typeof url !== 'string') throw wrongType('peers', 'a Map of ids and URLs', url);
    this.hub.setNamed(peers.keys());
    if (this.hub.isClosed) return;
    for (const [id, dialler] of [...this.diallers]) {
      if ((peers.get(id) ?? '') !== '') continue;
      dialler.stop();
      this.diallers.delete(id);
    }
    for (const [id, url] of peers) {
      if (url === '' || id === this.self) continue;
      let dialler = this.diallers.get(id);
      if (dialler === undefined) {
        dialler = new Dialler(this.hub, this.settings, id, url);
        this.diallers.set(id, dialler);
      }
      dialler.url = url;
      dialler.begin();
    }
  }

  peerAddresses(): Map<NodeId, string> {
    return new Map(Array.from(this.diallers, ([id, { url }]) => [id, url]));
  }

  async close(): Promise<void> {
    for (const dialler of this.diallers.values()) dialler.stop();
    this.diallers.clear();
    this.hub.close();
  }
}

/**
 * The runtime's own WebSocket. A node that only accepts needs none, so its absence is an error only when the node
 * dials.
 */
function globalWebSocket(): WebSocketConstructor {
  const { WebSocket } = globalThis as unknown as { WebSocket?: WebSocketConstructor };
  if (WebSocket !== undefined) return WebSocket;
  return class {
    constructor() {
      throw new TypeError('this runtime has no WebSocket: give the one of the package ws as the option WebSocket');
    }
  } as unknown as WebSocketConstructor;
}
