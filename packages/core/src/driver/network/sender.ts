import type { Lane, NodeId, SendResult, Transport } from '@dsys/transport';
import type { Counts } from '../telemetry/metrics.ts';
import type { FrameAuthenticator } from './authenticator.ts';

/** The parts and callbacks that a sender needs. */
export interface SenderOptions<Message> {
  readonly id: NodeId;
  readonly transport: Transport;
  /** Whether frames for other nodes are dropped. */
  readonly isMuted: () => boolean;
  /** Receives a frame that this node sends to itself, which bypasses the transport. */
  readonly toSelf: (frame: Uint8Array) => void;
  readonly encode: (message: Message) => Uint8Array;
  readonly guard: FrameAuthenticator | null;
  readonly counts: Counts;
  /**
   * Called if the transport rejects a frame for a reason that is not transient. A full queue is ordinary message loss,
   * and is only counted.
   */
  readonly onRefused: (to: NodeId, result: SendResult, detail: string) => void;
}

/** Sends messages. Each is encoded once, sealed for each receiver, and counted by the transport's result. */
export class Sender<Message> {
  private readonly options: SenderOptions<Message>;

  constructor(options: SenderOptions<Message>) {
    this.options = options;
  }

  send(to: NodeId | readonly NodeId[], message: Message, lane: Lane): void {
    const bytes = this.options.encode(message);
    if (typeof to === 'string') {
      this.sendFrame(to, bytes, lane);
    } else {
      for (const id of to) this.sendFrame(id, bytes, lane);
    }
  }

  /** Seals and sends encoded bytes. */
  sendFrame(to: NodeId, bytes: Uint8Array, lane: Lane): void {
    const { id, transport, guard, counts, toSelf, onRefused } = this.options;
    const frame = guard === null ? bytes : guard.seal(to, bytes);
    if (to === id) return toSelf(frame);
    if (this.options.isMuted()) return;

    let result: SendResult;
    try {
      result = transport.send(to, frame, lane);
    } catch (error) {
      // A transport must never throw here. If it does, this frame is lost, as any frame may be.
      counts.sent.full++;
      return onRefused(to, 'full', `the transport threw: ${String(error)}`);
    }

    counts.sent[result]++;
    if (result !== 'queued' && result !== 'full') onRefused(to, result, `${frame.length} bytes`);
  }
}
