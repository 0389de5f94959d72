/**
 * Limits the bandwidth of any transport on a virtual clock. The sender holds each frame for as long as its transmission
 * would take, and then passes it to the wrapped transport, which adds its own latency and faults.
 */
import { chance, pick, type Random } from '@dsys/core';
import type { Clock } from '@dsys/core/driver';
import type { ServiceEnv } from '@dsys/sim';

type Transport = ServiceEnv['transport'];
type Lane = 'control' | 'bulk';

/** The properties of each direction of each link. All nodes must use the same `reportsActivity`. */
export interface LinkShape {
  /** The bandwidth. It is read on each use, so a test can change it. */
  readonly bytesPerMs: number;
  /** Two lanes share the bandwidth like two TCP connections. On one lane, all frames wait in the same queue. */
  readonly lanes: 1 | 2;
  /** Whether the receiver sees the parts of an unfinished frame, through `onLinkActivity`. */
  readonly reportsActivity?: boolean;
}

/** Converts Mbit/s to bytes per millisecond. */
export const mbits = (perSecond: number): number => 125 * perSecond;

export const randomLinks = (random: Random, rates: readonly number[] = [5, 10, 10, 100]): LinkShape => ({
  bytesPerMs: mbits(pick(random, rates)),
  lanes: pick(random, [1, 2] as const),
  reportsActivity: chance(random, 0.5),
});

/** The default of the real transports. */
const MAX_QUEUE_BYTES = 32 << 20;
const PART_INTERVAL_MS = 50;
/** A part travels as a frame of three words, so that faults affect it too: this tag, its bytes and the frame's age. */
const PART_TAG = 0xffa5_c3ff;
const PART_BYTES = 12;

interface Queued {
  readonly frame: Uint8Array;
  readonly lane: Lane;
  leftBytes: number;
  /** Time for which the frame has been at the head of its queue. */
  ageMs: number;
  reported: { readonly leftBytes: number; readonly ageMs: number };
}

/** One direction of a link. */
class Link {
  private readonly queues: Record<Lane, Queued[]> = { control: [], bulk: [] };
  private readonly clock: Clock;
  private readonly shape: LinkShape;
  private readonly deliver: (frame: Uint8Array, lane: Lane) => void;
  /** The time up to which the bandwidth has been used. It runs up to 1 ms ahead, so that small frames need no timer. */
  private usedUntil = 0;
  private cancel: (() => void) | null = null;

  constructor(clock: Clock, shape: LinkShape, deliver: Link['deliver']) {
    this.clock = clock;
    this.shape = shape;
    this.deliver = deliver;
  }

  queuedBytes(lane: Lane): number {
    return this.queueOf(lane).reduce((sum, { frame }) => sum + frame.length, 0);
  }

  backlogMs(): number {
    const frames = [...this.queues.control, ...this.queues.bulk];
    return frames.reduce((sum, { leftBytes }) => sum + leftBytes, 0) / this.shape.bytesPerMs;
  }

  push(frame: Uint8Array, lane: Lane): void {
    this.transmit();
    this.usedUntil = Math.max(this.usedUntil, this.clock.now());
    const progress = { leftBytes: frame.length, ageMs: 0 };
    this.queueOf(lane).push({ frame, lane, ...progress, reported: progress });
    this.run();
  }

  stop(): void {
    this.cancel?.();
    this.cancel = null;
  }

  private queueOf(lane: Lane): Queued[] {
    return this.queues[this.shape.lanes === 1 ? 'control' : lane];
  }

  private heads(): Queued[] {
    return [this.queues.control[0], this.queues.bulk[0]].filter((head) => head !== undefined);
  }

  private untilNextFrameMs(heads: readonly Queued[]): number {
    return (Math.min(...heads.map(({ leftBytes }) => leftBytes)) * heads.length) / this.shape.bytesPerMs;
  }

  private run(): void {
    this.stop();
    this.transmit();
    const heads = this.heads();
    if (heads.length === 0) return;
    let waitMs = Math.ceil(this.untilNextFrameMs(heads));
    if (this.shape.reportsActivity) {
      this.reportPart();
      waitMs = Math.min(waitMs, PART_INTERVAL_MS);
    }
    this.cancel = this.clock.wakeAfter(waitMs, () => this.run());
  }

  private transmit(): void {
    const end = this.clock.now() + 1;
    for (let heads = this.heads(); heads.length > 0 && this.usedUntil < end; heads = this.heads()) {
      const ms = Math.min(end - this.usedUntil, this.untilNextFrameMs(heads));
      this.usedUntil += ms;
      for (const head of heads) {
        head.leftBytes -= (ms * this.shape.bytesPerMs) / heads.length;
        head.ageMs += ms;
        if (head.leftBytes >= 1) continue;
        this.queueOf(head.lane).shift();
        this.deliver(head.frame, this.shape.lanes === 1 ? 'control' : head.lane);
      }
    }
  }

  private reportPart(): void {
    const [head] = this.queues.control;
    if (head === undefined || head.ageMs - head.reported.ageMs < PART_INTERVAL_MS / 2) return;
    const { leftBytes, ageMs, reported } = head;
    head.reported = { leftBytes, ageMs };
    this.deliver(new Uint8Array(Uint32Array.of(PART_TAG, reported.leftBytes - leftBytes, ageMs).buffer), 'control');
  }
}

/** A transport with narrow outgoing links. */
export interface NarrowTransport extends Transport {
  /** Returns the bytes of all frames that `send` has queued so far. */
  sentBytes(): number;
  /** Returns the time that the busiest link needs for the frames that are queued now. */
  backlogMs(): number;
}

/** Longer than heartbeats and small calls occupy a link. */
const MIN_BACKLOG_MS = 50;

/** Whether a link still carries large frames. After the loss of a member, a quorum may need that link. */
export const hasBacklog = (transports: Iterable<NarrowTransport>): boolean =>
  [...transports].some((transport) => transport.backlogMs() >= MIN_BACKLOG_MS);

/** Returns a transport whose links have this shape. */
export function narrowed(transport: Transport, clock: Clock, shape: LinkShape): NarrowTransport {
  const { self, maxFrameBytes } = transport;
  const links = new Map<string, Link>();
  const listeners = new Set<(peer: string, bytes: number, unfinishedMs: number) => void>();
  let sentBytes = 0;
  let isClosed = false;

  const linkTo = (to: string): Link => {
    if (!links.has(to)) links.set(to, new Link(clock, shape, (frame, lane) => transport.send(to, frame, lane)));
    return links.get(to)!;
  };

  const onLinkActivity: Transport['onLinkActivity'] = (listener) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };

  return {
    self,
    maxFrameBytes,
    sentBytes: () => sentBytes,
    backlogMs: () => Math.max(0, ...Array.from(links.values(), (link) => link.backlogMs())),
    send(to, frame, lane = 'control') {
      if (isClosed || to === self || frame.length > maxFrameBytes) return transport.send(to, frame, lane);
      if (linkTo(to).queuedBytes(lane) + frame.length > MAX_QUEUE_BYTES) return 'full';
      sentBytes += frame.length;
      linkTo(to).push(frame, lane);
      return 'queued';
    },
    receive: (onFrame) =>
      transport.receive((from, frame) => {
        const words = frame.length === PART_BYTES ? new Uint32Array(Uint8Array.from(frame).buffer) : null;
        if (words?.[0] !== PART_TAG) {
          onFrame(from, frame);
        } else {
          for (const listener of listeners) listener(from, words[1]!, words[2]!);
        }
      }),
    async writable(to, lane = 'control') {
      while (!isClosed && linkTo(to).queuedBytes(lane) > MAX_QUEUE_BYTES / 2) {
        await new Promise<void>((resolve) => clock.wakeAfter(PART_INTERVAL_MS, resolve));
      }
    },
    ...(transport.setPeers && { setPeers: transport.setPeers.bind(transport) }),
    ...(transport.peerAddresses && { peerAddresses: transport.peerAddresses.bind(transport) }),
    ...(shape.reportsActivity && { onLinkActivity, reportsEveryRead: true }),
    close() {
      isClosed = true;
      for (const link of links.values()) link.stop();
      return transport.close();
    },
  };
}
