import type { NodeId } from '@dsys/transport';

/** For each node, the number of its events up to and including this one in causal order. Omitted nodes are at 0. */
export type VectorClock = Readonly<Record<NodeId, number>>;

/** Tracks the vector clocks (Fidge 1988, Mattern 1989) of all nodes and sent frames. */
export class VectorClocks {
  private readonly nodes: Map<NodeId, VectorClock>;
  private readonly clocksAtSend = new Map<string, VectorClock>();

  constructor(nodes: Iterable<NodeId>) {
    this.nodes = new Map([...nodes].map((id) => [id, {}]));
  }

  /** Increments and returns the node's clock. */
  tick(node: NodeId): VectorClock {
    const before = this.nodes.get(node)!;
    const clock = { ...before, [node]: (before[node] ?? 0) + 1 };
    this.nodes.set(node, clock);
    return clock;
  }

  /** Records the clock of a frame's send event. The default is the sender's current clock. */
  sent(frame: string, from: NodeId, clock: VectorClock = this.nodes.get(from)!): void {
    this.clocksAtSend.set(frame, clock);
  }

  /** Merges the frame's clock into the receiver's clock. */
  received(frame: string, to: NodeId): void {
    const clock = { ...this.nodes.get(to) };
    for (const [id, count] of Object.entries(this.clocksAtSend.get(frame) ?? {})) {
      clock[id] = Math.max(count, clock[id] ?? 0);
    }
    this.nodes.set(to, clock);
  }

  /** Returns the node's current clock. */
  at(node: NodeId): VectorClock {
    return this.nodes.get(node)!;
  }

  /** Restores an earlier clock. */
  restoreClock(node: NodeId, clock: VectorClock): void {
    this.nodes.set(node, clock);
  }
}
