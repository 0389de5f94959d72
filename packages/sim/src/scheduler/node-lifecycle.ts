import type { Skew } from '../faults/skew.ts';

/** The scheduler's state for one node. */
interface Life<D> {
  crashes: number;
  /** Time of the scheduled wake-up, or NaN if there is none. */
  wakeAt: number;
  /** The deadline and clock settings from which `wakeAt` was computed. */
  deadline: number;
  ppm: number;
  offsetUs: number;
  parked: D[];
}

/** Tracks each node's crash count, its next wake-up, and the events that are deferred while it is paused. */
export class NodeLifecycles<N extends Skew, D> {
  private readonly byNode = new Map<N, Life<D>>();

  /** Returns the node's crash count, which is used to discard events from before a crash. */
  of(node: N): number {
    return this.lifeOf(node).crashes;
  }

  /** Records a crash and cancels the wake-up. */
  ended(node: N): void {
    const life = this.lifeOf(node);
    life.crashes++;
    life.wakeAt = Number.NaN;
  }

  /**
   * Returns whether the scheduled wake-up is early enough for this deadline and the clock is unchanged. This avoids
   * converting local time to virtual time, which is the main cost of checking a timer.
   */
  isWokenFor(node: N, deadline: number): boolean {
    const life = this.lifeOf(node);
    return (
      !Number.isNaN(life.wakeAt) &&
      deadline >= life.deadline &&
      life.ppm === node.ppm &&
      life.offsetUs === node.offsetUs
    );
  }

  /**
   * Records a wake-up and returns true if it is earlier than the scheduled one. A wake-up that is too early reschedules
   * itself.
   */
  plansWake(node: N, deadline: number, at: number): boolean {
    const life = this.lifeOf(node);
    if (life.wakeAt <= at) return false;
    life.wakeAt = at;
    life.deadline = deadline;
    life.ppm = node.ppm;
    life.offsetUs = node.offsetUs;
    return true;
  }

  /** Consumes the scheduled wake-up. Returns false if `at` belongs to a superseded one. */
  wakes(node: N, at: number): boolean {
    const life = this.lifeOf(node);
    if (life.wakeAt !== at) return false;
    life.wakeAt = Number.NaN;
    return true;
  }

  /** Defers an event for a paused node. */
  park(node: N, due: D): void {
    this.lifeOf(node).parked.push(due);
  }

  /** Removes and returns the deferred events when the node resumes or crashes. */
  unpark(node: N): readonly D[] {
    const life = this.lifeOf(node);
    const { parked } = life;
    if (parked.length > 0) life.parked = [];
    return parked;
  }

  private lifeOf(node: N): Life<D> {
    let life = this.byNode.get(node);
    if (life === undefined) {
      life = { crashes: 0, wakeAt: Number.NaN, deadline: 0, ppm: 0, offsetUs: 0, parked: [] };
      this.byNode.set(node, life);
    }
    return life;
  }
}
