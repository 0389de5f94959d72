/**
 * Simulates Byzantine nodes. A hook can alter, withhold, add or replay a node's frames, and equivocate. It cannot forge
 * the sender, because the transport identifies senders.
 */
import { type Random, seededRandom, split } from '@dsys/core';
import type { Lane, NodeId } from '@dsys/transport';
import { digestOf } from '../runs/digest.ts';

/** An outgoing frame, before tampering. */
export interface OutgoingFrame {
  readonly to: NodeId;
  readonly bytes: Uint8Array;
  readonly lane: Lane;
}

/**
 * Returns the frames that node `from` sends instead of `said`. An empty list withholds the frame. The function must be
 * pure.
 *
 * `random` is derived from the run's seed, the link, the bytes and their repetition count, so that shrinking does not
 * change how a frame is tampered with. `earlier` contains the node's previous original frames, oldest first.
 */
export type Tamper = (
  from: NodeId,
  said: OutgoingFrame,
  random: Random,
  earlier: readonly OutgoingFrame[],
) => readonly OutgoingFrame[];

/** A node's original frames. Forks share the list, and each fork uses only its first `length` items. */
interface Memory {
  readonly said: OutgoingFrame[];
  readonly length: number;
}

/** Applies a `Tamper` hook and remembers the original frames. */
export class Tampering {
  /** Number of frames that were changed or withheld. */
  count = 0;
  private readonly tamper: Tamper;
  private readonly seed: number;
  private readonly memories: Map<NodeId, Memory>;
  private readonly repeats: Map<string, number>;

  constructor(tamper: Tamper, seed: number, from?: Tampering) {
    this.tamper = tamper;
    this.seed = seed;
    this.count = from?.count ?? 0;
    this.memories = new Map(from?.memories);
    this.repeats = new Map(from?.repeats);
  }

  /** Returns the frames to send instead of this one. */
  frames(from: NodeId, said: OutgoingFrame): readonly OutgoingFrame[] {
    const earlier = this.earlierOf(from);
    const name = `${from}>${said.to}:${digestOf(said.bytes)}`;
    const repeat = this.repeats.get(name) ?? 0;
    this.repeats.set(name, repeat + 1);
    const random = split(seededRandom(this.seed), `tamper ${name}.${repeat}`);
    const out = this.tamper(from, said, random, earlier);
    earlier.push(said);
    this.memories.set(from, { said: earlier, length: earlier.length });
    if (out.length !== 1 || out[0] !== said) this.count++;
    return out;
  }

  /** Returns an independent copy. */
  clone(): Tampering {
    return new Tampering(this.tamper, this.seed, this);
  }

  /** Old frames can be replayed, so they are part of the state. */
  fingerprint(rename: (id: NodeId) => NodeId): string {
    const memories = [...this.memories].map(([from, { said, length }]) => {
      const texts = said.slice(0, length).map(({ to, bytes }) => `${rename(to)}${digestOf(bytes)}`);
      return `${rename(from)}:${texts.join()}`;
    });
    return memories.sort().join(';');
  }

  /** Returns a list that is safe to append to. It is copied if another fork has already appended to it. */
  private earlierOf(from: NodeId): OutgoingFrame[] {
    const memory = this.memories.get(from);
    if (memory === undefined) return [];
    return memory.said.length === memory.length ? memory.said : memory.said.slice(0, memory.length);
  }
}
