/**
 * A service's requests over a caller's transport. A result can exceed a frame, which has 1 MiB on NATS. Its leading parts
 * then travel on a second channel, ahead of the RPC reply, which has the last part. The offsets reveal a lost part.
 *
 *     request, part or reply:   version │ kind │ nonce │ request number │ offset │ bytes
 */
import { isDecodeError, joinBytes } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import {
  CallError,
  type Multiplexer,
  type NodeId,
  type RequestContext,
  type RequestReply,
  requestReply,
  type Transport,
  type WatchedTransport,
} from '@dsys/transport';
import type { Peer } from '../../protocol/output.ts';
import { encodeReply, MAX_PAYLOAD_BYTES, refusal } from '../../replicated/wire-format.ts';
import { type Requester, RequestFailed } from './network.ts';
import { describeLimit } from './transport-limit.ts';

interface Part {
  readonly type: 'part';
  readonly nonce: number;
  readonly request: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

const VERSION = 1;
const MAX_REPLY_BYTES = 2 * MAX_PAYLOAD_BYTES;
const PART = f.kinds<Part>('part', {
  part: { kind: 1, fields: { nonce: f.varint, request: f.varint, offset: f.varint, bytes: f.bytes(MAX_REPLY_BYTES) } },
});
const encodePart = (part: Part): Uint8Array => f.encodeVersioned(PART, VERSION, part, part.bytes.length);
const decodePart = (frame: Uint8Array): Part => f.decodeVersioned(PART, VERSION, frame);

/** A part fits the smallest frame that a service accepts. It is smaller still, so that a slow link shows progress. */
const PART_BYTES = 64 * 1_024;
/** Each live query of each client keeps one request pending. */
const MAX_PENDING = 65_536;
/** The failures after which a request has certainly not been handled. */
const NOT_HANDLED: readonly string[] = ['unknown-peer', 'too-many', 'busy'];

/** The parts of a reply that have arrived. */
interface PartialReply {
  readonly from: NodeId;
  readonly chunks: Uint8Array[];
  readonly onProgress: (() => void) | undefined;
  length: number;
}

export class TransportRequests implements Requester {
  /** Answers the requests of other nodes. */
  listener: (body: Uint8Array, from: NodeId) => Promise<Uint8Array> = async () =>
    encodeReply(refusal('unavailable', 'it is not a running member'));
  private readonly transport: Transport & Partial<WatchedTransport>;
  private readonly channels: Multiplexer;
  private readonly rpc: RequestReply;
  private readonly parts: Transport;
  private readonly nonce: number;
  private readonly replies = new Map<number, PartialReply>();
  /** The connection to each node that was sent a request. A transport has events, but does not report its current state. */
  private readonly links = new Map<NodeId, 'unknown' | 'connecting' | 'up' | 'down'>();
  private lastRequest = 0;

  /**
   * @param channels - The multiplexer of `transport`. `close` closes both.
   * @param random - The system's random source. A nonce that repeats would match replies to an earlier process.
   */
  constructor(transport: Transport, channels: Multiplexer, random: () => number) {
    this.transport = transport;
    this.channels = channels;
    this.nonce = random() * 2 ** 16 + (random() % 2 ** 16);
    this.parts = channels.channel('parts');
    this.parts.receive((from, frame) => void this.collect(from, frame));

    this.rpc = requestReply(channels.channel('calls'), {
      boot: this.nonce,
      maxOutstanding: MAX_PENDING,
      maxServing: MAX_PENDING,
      onRequest: (frame, context) => this.answer(decodePart(frame), context),
      watch: { on: (_, onLost) => this.watchLinks(onLost as (event: { readonly peer: NodeId }) => void) },
    });
  }

  async request(to: Peer, body: Uint8Array, signal: AbortSignal, onProgress?: () => void): Promise<Uint8Array> {
    const link = this.links.get(to.id) ?? 'unknown';
    this.links.set(to.id, link);
    if (link === 'down' || (link === 'connecting' && this.problemWith(to.id) !== undefined)) {
      throw new RequestFailed('unreachable', this.problemWith(to.id) ?? 'it is disconnected');
    }

    const reply = this.exchange(to.id, body, signal, onProgress);
    // A transport drops frames until its first connection. The request is sent again then, without waiting for a timeout.
    const wasDropped = this.links.get(to.id) === 'connecting';
    try {
      return await reply;
    } catch (error) {
      const code = error instanceof CallError ? error.code : '';
      if (code === 'too-large') {
        return encodeReply(
          refusal(code, `The call has ${body.length} bytes, which exceeds ${describeLimit(this.transport)}.`),
        );
      }
      if (wasDropped && code === 'lost') return this.request(to, body, signal, onProgress);
      const cause = code === 'unknown-peer' ? "it is not among the transport's peers" : 'no response';
      throw new RequestFailed(NOT_HANDLED.includes(code) ? 'unreachable' : 'lost', this.problemWith(to.id) ?? cause);
    }
  }

  async close(): Promise<void> {
    await this.rpc.close();
    await this.channels.close();
  }

  private async exchange(
    to: NodeId,
    bytes: Uint8Array,
    signal: AbortSignal,
    onProgress?: () => void,
  ): Promise<Uint8Array> {
    const request = ++this.lastRequest;
    const reply: PartialReply = { from: to, chunks: [], onProgress, length: 0 };
    this.replies.set(request, reply);

    try {
      const frame = encodePart({ type: 'part', nonce: this.nonce, request, offset: 0, bytes });
      const last = await this.rpc.request(to, frame, { signal });
      if (!this.collect(to, last)) throw new CallError('malformed', 'a part of the reply is missing');
      return joinBytes(reply.chunks);
    } finally {
      this.replies.delete(request);
    }
  }

  /** Adds a part to its reply. Returns whether it was the next part of a pending reply. */
  private collect(from: NodeId, frame: Uint8Array): boolean {
    try {
      const { nonce, request, offset, bytes } = decodePart(frame);
      const reply = nonce === this.nonce ? this.replies.get(request) : undefined;
      if (reply?.from !== from || offset !== reply.length || offset + bytes.length > MAX_REPLY_BYTES) return false;
      reply.chunks.push(bytes);
      reply.length += bytes.length;
      reply.onProgress?.();
      return true;
    } catch (error) {
      if (!isDecodeError(error)) throw error;
      return false;
    }
  }

  private async answer(request: Part, { from, signal }: RequestContext): Promise<Uint8Array> {
    const reply = await this.listener(request.bytes, from);
    for (let offset = 0; ; offset += PART_BYTES) {
      const frame = encodePart({ ...request, offset, bytes: reply.subarray(offset, offset + PART_BYTES) });
      if (offset + PART_BYTES >= reply.length) return frame;
      while (this.parts.send(from, frame) === 'full') {
        await this.parts.writable(from);
        signal.throwIfAborted();
      }
    }
  }

  /** Calls `onLost` when the pending requests to a node can no longer get a reply. Returns a function that unsubscribes. */
  private watchLinks(onLost: (event: { readonly peer: NodeId }) => void): () => void {
    const { transport, links } = this;
    const stops = [
      transport.on?.('dropped', ({ peer, reason }) => {
        if (reason === 'down' && links.get(peer) === 'unknown') links.set(peer, 'connecting');
      }),
      transport.on?.('up', ({ peer }) => {
        const wasConnecting = links.get(peer) === 'connecting';
        if (links.has(peer)) links.set(peer, 'up');
        if (wasConnecting) onLost({ peer });
      }),
      transport.on?.('down', ({ peer }) => {
        if (links.has(peer)) links.set(peer, 'down');
        onLost({ peer });
      }),
    ];

    return () => {
      for (const stop of stops) stop?.();
    };
  }

  private problemWith(id: NodeId): string | undefined {
    const warnings = this.transport.warnings?.() ?? [];
    const duplicate = warnings.find(({ peer, kind }) => peer === this.transport.self && kind === 'claimed-twice');
    return (duplicate ?? warnings.find(({ peer, kind }) => peer === id && kind === 'unreachable'))?.detail;
  }
}
