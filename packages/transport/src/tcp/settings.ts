import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { checkedLimits, integerWithin, type Limits, type TransportLimits } from '../limits.js';
import { checkNodeId } from '../node-id.js';
import { LIMIT_NAMES, readDuration } from '../options.js';
import type { NodeId } from '../transport.js';
import type { DoorLimits } from './admission.js';
import { MIN_IDLE_TIMEOUT_MS, type ProtocolRange } from './hello.js';
import type { TlsOptions } from './tls.js';

/** Limits and times of a TCP transport. A peer with a smaller `maxFrameBytes` is sent no larger frames than that. */
export interface TcpLimits extends TransportLimits {
  /** How long connecting may take, TLS included, in milliseconds. Default 2000. */
  readonly connectTimeoutMs?: number;
  /** @deprecated Use `connectTimeoutMs`. */
  readonly connectMs?: number;
  /**
   * How long the other side's greeting may take, in milliseconds; for an accepted connection also the TLS handshake
   * before it. Default 2000.
   */
  readonly handshakeTimeoutMs?: number;
  /** @deprecated Use `handshakeTimeoutMs`. */
  readonly helloMs?: number;
  /**
   * A connection that was idle for this long sends a beat, in milliseconds. Default 500, or a quarter of `idleTimeoutMs` if
   * that is less. A peer with a shorter `idleTimeoutMs` gets beats more often.
   */
  readonly heartbeatMs?: number;
  /** @deprecated Use `heartbeatMs`. */
  readonly beatMs?: number;
  /**
   * A connection on which nothing came for this long counts as dead, in milliseconds. The node notices at most a
   * quarter of `heartbeatMs` later. Default 2000, at least 20.
   */
  readonly idleTimeoutMs?: number;
  /** @deprecated Use `idleTimeoutMs`. */
  readonly silentMs?: number;
  /**
   * How long a frame may take from its first byte to its last, in milliseconds. After that the connection ends. Default
   * 30,000.
   */
  readonly frameTimeoutMs?: number;
  /** @deprecated Use `frameTimeoutMs`. */
  readonly frameMs?: number;
  /** Most accepted sockets at a time. Default 1024. */
  readonly maxConnections?: number;
  /** Most accepted sockets from one IPv4 address or one IPv6 network of 64 bits. Default 256. A peer needs two. */
  readonly maxConnectionsPerAddress?: number;
  /**
   * Most accepted sockets without a hello. When there are more, the address that has most of them loses its oldest.
   * Default 64.
   */
  readonly maxWaiting?: number;
}

/** Options of `openTcp`. */
export interface TcpOptions extends TcpLimits {
  readonly self: NodeId;
  /**
   * The address to listen at, `host:port` or `[v6]:port`. Port 0 takes a free port, and `address` of the transport has
   * it. With `null` the node only dials.
   */
  readonly listen: string | null;
  /**
   * The peers' ids and addresses, `host:port`. Only these nodes are dialled, and only these may connect. This node
   * itself may be among them.
   */
  readonly peers: ReadonlyMap<NodeId, string>;
  /** Only nodes of the same cluster talk. 1..255 bytes in UTF-8. */
  readonly clusterId: string;
  /** The identity of this node's disk: an integer from 0, given out by a membership change. */
  readonly incarnation: number;
  /** Counts the starts of this node: an integer from 0, kept on disk and raised before it opens its transport. */
  readonly boot: number;
  /**
   * The versions that this node speaks of the protocol above the transport, integers from 0. Two nodes take the highest
   * version that both have.
   */
  readonly protocol: ProtocolRange;
  /**
   * Certificates for TLS. Without them nothing is encrypted, and any program can claim any id. Do without them only
   * within one machine or a network that you control.
   */
  readonly tls?: TlsOptions;
}

/** The options, checked, with all defaults. */
export interface Settings {
  readonly self: NodeId;
  readonly clusterId: string;
  readonly incarnation: number;
  readonly boot: number;
  readonly protocol: ProtocolRange;
  readonly limits: Limits;
  readonly door: DoorLimits;
  readonly connectTimeoutMs: number;
  readonly handshakeTimeoutMs: number;
  readonly heartbeatMs: number;
  readonly idleTimeoutMs: number;
  readonly frameTimeoutMs: number;
}

const OPTION_NAMES: OptionNames<TcpOptions> = {
  ...LIMIT_NAMES,
  self: true,
  listen: true,
  peers: true,
  clusterId: true,
  incarnation: true,
  boot: true,
  protocol: true,
  tls: true,
  handshakeTimeoutMs: true,
  helloMs: 'handshakeTimeoutMs',
  idleTimeoutMs: true,
  silentMs: 'idleTimeoutMs',
  heartbeatMs: true,
  beatMs: 'heartbeatMs',
  connectTimeoutMs: true,
  connectMs: 'connectTimeoutMs',
  frameTimeoutMs: true,
  frameMs: 'frameTimeoutMs',
  maxConnections: true,
  maxConnectionsPerAddress: true,
  maxWaiting: true,
};

const SUGGESTIONS = {
  id: 'self',
  nodeId: 'self',
  host: 'listen',
  port: 'listen',
  address: 'listen',
  members: 'peers',
  ssl: 'tls',
  cert: 'tls',
  key: 'tls',
  ca: 'tls',
};

/** Throws a `RangeError` or `TypeError` that names the option. */
export function settingsOf(options: TcpOptions): Settings {
  const { self, clusterId, incarnation, boot, protocol } = resolveOptions('openTcp', options, OPTION_NAMES, {
    suggestions: SUGGESTIONS,
  });
  checkNodeId('self', self);
  checkNodeId('clusterId', clusterId);
  if (Object(protocol) !== protocol) throw wrongType('protocol', 'a range { min, max }', protocol);
  const { min, max } = protocol;
  const idleTimeoutMs = readDuration(options, 'idleTimeoutMs', { defaultMs: 2000, min: MIN_IDLE_TIMEOUT_MS });
  return {
    self,
    clusterId,
    incarnation: integerWithin('incarnation', incarnation, 0, Number.MAX_SAFE_INTEGER),
    boot: integerWithin('boot', boot, 0, Number.MAX_SAFE_INTEGER),
    protocol: {
      min: integerWithin('protocol.min', min, 0, Number.MAX_SAFE_INTEGER),
      max: integerWithin('protocol.max', max, min, Number.MAX_SAFE_INTEGER),
    },
    limits: checkedLimits(options),
    door: {
      maxConnections: integerWithin('maxConnections', options.maxConnections ?? 1024, 1, 2 ** 20),
      maxConnectionsPerAddress: integerWithin(
        'maxConnectionsPerAddress',
        options.maxConnectionsPerAddress ?? 256,
        1,
        2 ** 20,
      ),
      maxWaiting: integerWithin('maxWaiting', options.maxWaiting ?? 64, 1, 2 ** 20),
    },
    connectTimeoutMs: readDuration(options, 'connectTimeoutMs', { defaultMs: 2000 }),
    handshakeTimeoutMs: readDuration(options, 'handshakeTimeoutMs', { defaultMs: 2000 }),
    heartbeatMs: readDuration(options, 'heartbeatMs', {
      defaultMs: Math.min(500, idleTimeoutMs >> 2),
      max: idleTimeoutMs - 1,
    }),
    idleTimeoutMs,
    frameTimeoutMs: readDuration(options, 'frameTimeoutMs', { defaultMs: 30_000 }),
  };
}
