import {
  ByteReader,
  ByteWriter,
  isDecodeError,
  outOfRange,
  readString,
  resolveOptions,
  writeString,
  wrongType,
} from '@dsys/codec';
import { integerWithin, optionsOrIndex } from './limits.js';
import { checkTransport, type OnFrame, Receiver } from './receiver.js';
import type { Lane, NodeId, SendResult, Transport } from './transport.js';
import type { TransportWarning } from './warning.js';

/** Longest name of a channel, in bytes of UTF-8. */
export const MAX_CHANNEL_NAME_BYTES = 64;

/** Bounds of a multiplexer. */
export interface MultiplexOptions {
  /** Most channels that are open at a time, 1 to 65,536. Default 64. */
  readonly maxChannels?: number;
}

/** Frames that came and were not delivered, by reason. */
export interface MultiplexCounters {
  /** Frames for a channel that is not open here. */
  readonly unknownChannel: number;
  /** Frames that don't begin with the name of a channel. */
  readonly malformed: number;
  /** Frames for a channel without a receiver, or from a node that is not among the channel's peers. */
  readonly unwanted: number;
}

/**
 * Opens named channels over one transport. Each channel is a `Transport`, so that several consensus groups and a
 * service can share a node's sockets. It takes the transport's receiver. Multiplex both sides of a transport, or
 * neither.
 *
 *     frame on the wire   │ length of the name │ name │ frame of the channel │
 *
 * All channels share the transport's queues and their limits, so a channel that floods a lane fills it for the others
 * too.
 */
export function multiplex(transport: Transport, options: MultiplexOptions = {}): Multiplexer {
  return new Multiplexer(transport, options);
}

/** The channels of one transport. `multiplex` makes it. */
export class Multiplexer {
  private readonly transport: Transport;
  private readonly maxChannels: number;
  private readonly channels = new Map<string, Channel>();
  /** The peers that the transport was opened with. The first channel that names its peers replaces them. */
  private readonly addresses: ReadonlyMap<NodeId, string>;
  private readonly totals = { unknownChannel: 0, malformed: 0, unwanted: 0 };
  private readonly stopReceiving: () => void;
  private isClosed = false;

  constructor(transport: Transport, options: MultiplexOptions = {}) {
    checkTransport(transport);
    const { maxChannels = 64 } = resolveOptions('multiplex', optionsOrIndex(options), { maxChannels: true });
    this.transport = transport;
    this.maxChannels = integerWithin('maxChannels', maxChannels, 1, 65_536);
    this.addresses = transport.peerAddresses?.() ?? new Map();
    this.stopReceiving = transport.receive((from, frame) => this.arrive(from, frame));
  }

  /**
   * Opens a channel; the name is 1 to 64 bytes of UTF-8, the same on all nodes. The channel's `close` leaves the
   * transport open. Frames that came for the channel before it was opened are lost. Throws when a channel of that name
   * is open, when there are too many, or when the multiplexer is closed.
   */
  channel(name: string): Transport {
    if (typeof name !== 'string') throw wrongType('name', 'a string', name);
    if (this.isClosed) throw new TypeError('the multiplexer is closed');
    if (this.channels.has(name)) throw outOfRange('name', 'that of a channel which is not open', name);
    if (this.channels.size >= this.maxChannels)
      throw new RangeError(`at most ${this.maxChannels} channels are open at a time: raise maxChannels`);
    const channel = new Channel(this.transport, headOf(name), {
      left: () => {
        this.channels.delete(name);
        if (!this.isClosed) this.updatePeers();
      },
      peersChanged: () => this.updatePeers(),
      addresses: () => this.addresses,
      unwanted: () => {
        this.totals.unwanted++;
      },
    });
    this.channels.set(name, channel);
    return channel;
  }

  /** Frames that came and were not delivered. */
  counters(): MultiplexCounters {
    return { ...this.totals };
  }

  /** Closes all channels, then the transport. */
  async close(): Promise<void> {
    if (!this.isClosed) {
      this.isClosed = true;
      this.stopReceiving();
      for (const channel of [...this.channels.values()]) await channel.close();
    }
    await this.transport.close();
  }

  /** As `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private arrive(from: NodeId, bytes: Uint8Array): void {
    const reader = new ByteReader(bytes);
    let name: string;
    try {
      name = readString(reader, 'channel', MAX_CHANNEL_NAME_BYTES);
    } catch (error) {
      if (!isDecodeError(error)) throw error;
      this.totals.malformed++;
      return;
    }
    const channel = this.channels.get(name);
    if (channel === undefined) {
      if (name === '') this.totals.malformed++;
      else this.totals.unknownChannel++;
      return;
    }
    channel.arrive(from, new Uint8Array(bytes.buffer, bytes.byteOffset + reader.offset, reader.remaining));
  }

  /**
   * Gives the transport the peers of all channels that named theirs. Where two channels have another address for a
   * peer, the later channel's counts.
   */
  private updatePeers(): void {
    const union = new Map<NodeId, string>();
    let isNamed = false;
    for (const { peers } of this.channels.values()) {
      if (peers === null) continue;
      isNamed = true;
      for (const [id, address] of peers) union.set(id, address);
    }
    if (isNamed) this.transport.setPeers?.(union);
  }
}

/** The bytes that go before each frame of a channel. */
function headOf(name: string): Uint8Array {
  if (name === '') throw outOfRange('name', `1 to ${MAX_CHANNEL_NAME_BYTES} bytes of UTF-8`, name);
  const writer = new ByteWriter();
  writeString(writer, name, MAX_CHANNEL_NAME_BYTES);
  return writer.view().slice();
}

/** The calls that a channel makes to its multiplexer. */
interface Host {
  left(): void;
  peersChanged(): void;
  addresses(): ReadonlyMap<NodeId, string>;
  unwanted(): void;
}

class Channel implements Transport {
  readonly self: NodeId;
  readonly maxFrameBytes: number;
  /** Absent where the transport has none. The transport's peers are those of all channels together. */
  readonly setPeers?: (peers: ReadonlyMap<NodeId, string>) => void;
  /** Absent where the transport has none. Lists the warnings of this node and of the channel's peers. */
  readonly warnings?: () => readonly TransportWarning[];
  /** @deprecated Use `warnings`. */
  readonly troubles?: () => readonly TransportWarning[];
  /** The peers that `setPeers` named; `null` until it is called. */
  peers: ReadonlyMap<NodeId, string> | null = null;
  private readonly transport: Transport;
  private readonly head: Uint8Array;
  private readonly host: Host;
  private readonly receiver = new Receiver();
  /** Resolve the promises of `writable` that are pending; `close` calls them all. */
  private readonly waiters = new Set<() => void>();
  private isClosed = false;

  constructor(transport: Transport, head: Uint8Array, host: Host) {
    this.transport = transport;
    this.head = head;
    this.host = host;
    this.self = transport.self;
    this.maxFrameBytes = transport.maxFrameBytes - head.length;
    if (this.maxFrameBytes < 1)
      throw outOfRange('name', `shorter than the transport's maxFrameBytes, ${transport.maxFrameBytes}`, 'longer');
    const method = typeof transport.warnings === 'function' ? 'warnings' : 'troubles';
    if (transport[method] !== undefined) {
      this.warnings = () =>
        transport[method]!().filter(({ peer }) => peer === this.self || this.peers?.has(peer) !== false);
      this.troubles = this.warnings;
    }
    if (transport.setPeers !== undefined)
      this.setPeers = (peers) => {
        if (this.isClosed) return;
        const before = this.peers;
        this.peers = new Map(peers);
        try {
          this.host.peersChanged();
        } catch (error) {
          this.peers = before; // else the refused peers would fail each later `setPeers` of any channel
          throw error;
        }
      };
  }

  peerAddresses(): ReadonlyMap<NodeId, string> {
    return this.peers ?? this.host.addresses();
  }

  send(to: NodeId, frame: Uint8Array, lane?: Lane): SendResult {
    if (this.isClosed) return 'closed';
    if (this.peers?.has(to) === false) return 'unknown-peer';
    if (frame.length > this.maxFrameBytes) return 'too-large';
    const bytes = new Uint8Array(this.head.length + frame.length);
    bytes.set(this.head);
    bytes.set(frame, this.head.length);
    return this.transport.send(to, bytes, lane);
  }

  receive(onFrame: OnFrame): () => void {
    return this.receiver.set(onFrame);
  }

  writable(to: NodeId, lane?: Lane): Promise<void> {
    if (this.isClosed || this.peers?.has(to) === false) return Promise.resolve();
    return new Promise((resolve) => {
      const done = (): void => {
        this.waiters.delete(done);
        resolve();
      };
      this.waiters.add(done);
      this.transport.writable(to, lane).then(done, done);
    });
  }

  async close(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    this.receiver.close();
    for (const done of [...this.waiters]) done();
    this.host.left();
  }

  arrive(from: NodeId, frame: Uint8Array): void {
    const { current } = this.receiver;
    if (current === null || this.peers?.has(from) === false) this.host.unwanted();
    else current(from, frame);
  }
}
