/** The simulated network. */
import type { Lane, NodeId } from '@dsys/transport';
import { digestOf } from '../runs/digest.ts';

/** An encoded message in flight. */
export interface Frame {
  /**
   * An ID such as `n1>n2:5f3a90c1`, with the suffix `.2` for the third identical frame. Empty in an `unnamed` network.
   */
  readonly id: string;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly bytes: Uint8Array;
  readonly lane: Lane;
  /** Number of frames that were sent earlier in this network. */
  readonly number: number;
}

/**
 * How a {@link Network} stores frames. A `bag` removes a frame on delivery, and a `set` keeps it. An `unnamed` network
 * neither stores frames nor assigns IDs to them, and is for schedulers that keep their own references to frames.
 */
export type NetworkKind = 'bag' | 'set' | 'unnamed';

/**
 * The frames in flight. Any of them may be delivered next, or never.
 *
 * A *bag* contains each sent frame once, and delivery removes it. A *set* only grows: a sent frame can be delivered at
 * any time and repeatedly. This covers loss, duplication and reordering with far fewer states (7,587 instead of 457,722
 * in one measured case).
 */
export class Network {
  readonly kind: NetworkKind;
  private frames: Map<string, Frame> = new Map();
  /** Counts identical frames per link, so that IDs do not depend on unrelated traffic. */
  private repeats: Map<string, number> = new Map();
  private sentCount = 0;
  /** Called when a frame is removed. */
  onGone: ((frame: Frame) => void) | null = null;
  /** Blocked links, as `n1>n2`. */
  private cuts: Set<string> = new Set();
  /** Whether a clone shares `cuts`, which must then be copied before a change. */
  private areCutsShared = false;
  /** Cache of the sorted frames. */
  private ordered: readonly Frame[] | null = null;

  constructor(kind: NetworkKind) {
    this.kind = kind;
  }

  /** Adds and returns a frame. Returns null if a set already contains it. */
  send(from: NodeId, to: NodeId, bytes: Uint8Array, lane: Lane): Frame | null {
    const number = this.sentCount++;
    if (this.kind === 'unnamed') return { id: '', from, to, bytes, lane, number };

    const name = `${from}>${to}:${digestOf(bytes)}`;
    let id = name;
    if (this.kind === 'set') {
      // A digest collision is a different frame and needs its own ID.
      for (let other = 1; this.frames.has(id); other++) {
        if (isEqual(this.frames.get(id)!.bytes, bytes)) return null;
        id = `${name}.${other}`;
      }
    } else {
      const repeat = this.repeats.get(name) ?? 0;
      this.repeats.set(name, repeat + 1);
      if (repeat > 0) id = `${name}.${repeat}`;
    }

    const frame = { id, from, to, bytes, lane, number };
    this.frames.set(id, frame);
    this.ordered = null;
    return frame;
  }

  /** Returns a frame, and removes it if this is a bag. */
  take(id: string): Frame | undefined {
    const frame = this.frames.get(id);
    if (this.kind === 'bag') this.drop(id);
    return frame;
  }

  /** Removes a frame, even from a set. */
  drop(id: string): void {
    const frame = this.frames.get(id);
    if (frame === undefined) return;
    this.frames.delete(id);
    this.ordered = null;
    this.onGone?.(frame);
  }

  /** Removes all frames addressed to a node. */
  dropAllTo(to: NodeId): void {
    for (const frame of [...this.frames.values()]) if (frame.to === to) this.drop(frame.id);
  }

  /** Assigns an ID to a frame that has none and stores the frame, so that an action can refer to it. */
  keep(frame: Frame): Frame {
    const kept = { ...frame, id: `${frame.from}>${frame.to}:${digestOf(frame.bytes)}` };
    this.frames.set(kept.id, kept);
    this.ordered = null;
    return kept;
  }

  /** Returns the frame with this ID if it is in flight. */
  get(id: string): Frame | undefined {
    return this.frames.get(id);
  }

  /** Returns the most recently sent frame that is in flight on a link. */
  lastOn(from: NodeId, to: NodeId): Frame | undefined {
    let last: Frame | undefined;
    for (const frame of this.frames.values()) if (frame.from === from && frame.to === to) last = frame;
    return last;
  }

  /** Returns all frames in flight, sorted by ID. */
  inOrder(): readonly Frame[] {
    this.ordered ??= [...this.frames.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
    return this.ordered;
  }

  /** Blocks one direction of a link. */
  cut(from: NodeId, to: NodeId): void {
    this.ownCuts().add(`${from}>${to}`);
  }

  /** Restores one direction of a link. */
  heal(from: NodeId, to: NodeId): void {
    this.ownCuts().delete(`${from}>${to}`);
  }

  private ownCuts(): Set<string> {
    if (this.areCutsShared) this.cuts = new Set(this.cuts);
    this.areCutsShared = false;
    return this.cuts;
  }

  /** Whether the link is cut. */
  isCut(from: NodeId, to: NodeId): boolean {
    return this.cuts.size > 0 && this.cuts.has(`${from}>${to}`);
  }

  /** Returns the blocked links, sorted. */
  cutLinks(): string[] {
    return [...this.cuts].sort();
  }

  /** Returns an independent copy. */
  clone(): Network {
    const copy = new Network(this.kind);
    copy.frames = new Map(this.frames);
    copy.repeats = new Map(this.repeats);
    copy.cuts = this.cuts;
    copy.areCutsShared = true;
    this.areCutsShared = true;
    copy.sentCount = this.sentCount;
    copy.ordered = this.ordered;
    return copy;
  }
}

function isEqual(a: Uint8Array, b: Uint8Array): boolean {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}
