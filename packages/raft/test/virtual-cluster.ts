/** A cluster in virtual time, with only the faults that a test injects. */
import { NO_FAULTS, named, Simulation } from '@dsys/sim';
import { type ClusterOptions, RUN, raftSystem } from '../sim/cluster.ts';
import { stateOf } from '../sim/variants.ts';
import type { Op } from '../sim/workload.ts';
import type { RaftState, RaftTypes } from '../src/index.ts';

const FOR_EVER_US = 10_000_000_000;

/** A simulated cluster without clients or random faults. */
export class VirtualCluster extends Simulation<RaftTypes, Op> {
  constructor(seed: number, { options, ...cluster }: ClusterOptions = {}) {
    super(raftSystem({ ...cluster, options: { ...options, seed } }), {
      ...RUN,
      seed,
      profile: NO_FAULTS,
      clients: 0,
      maxUs: FOR_EVER_US,
    });
    this.world.watcher = this;
    this.begin();
  }

  /**
   * Runs until the condition holds, and returns the elapsed µs. Throws on a violation or after a minute of virtual
   * time.
   */
  until(isSo: () => boolean): number {
    const began = this.world.now;
    while (!isSo()) {
      if (!this.step()) throw new Error(`the simulation has ended: ${JSON.stringify(this.world.violation())}`);
      if (this.world.now - began > 60_000_000) throw new Error('the condition did not hold within a minute');
    }
    return this.world.now - began;
  }

  /** Runs for this many µs. */
  rest(us: number): void {
    const end = this.world.now + us;
    this.until(() => this.world.now >= end);
  }

  /** The states of the running nodes. */
  get states(): Readonly<RaftState>[] {
    return [...this.world.nodes.values()].flatMap(({ executor }) =>
      executor === null ? [] : [stateOf(executor.core)],
    );
  }

  /** The leader of the latest term. */
  get leader(): Readonly<RaftState> | undefined {
    return this.states.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term)[0];
  }

  /** Crashes a node permanently. */
  crash(node: string): void {
    this.world.perform(named({ type: 'crash', node, survivors: 0 }));
  }

  /** Cuts all links of this node, in both directions. */
  isolate(node: string): void {
    this.turn('cut', node);
  }

  /** Restores this node's links. */
  heal(node: string): void {
    this.turn('heal', node);
  }

  private turn(type: 'cut' | 'heal', node: string): void {
    for (const other of this.world.nodes.keys())
      if (other !== node) {
        this.world.perform(named({ type, from: node, to: other }));
        this.world.perform(named({ type, from: other, to: node }));
      }
  }
}

/** Returns the leader failover time for each seed, in µs, in ascending order. */
export function failovers(seeds: number): number[] {
  const took: number[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const stage = new VirtualCluster(seed);
    stage.until(() => stage.leader !== undefined);
    stage.rest(500_000 + ((seed * 7_919) % 100_000));
    const { id, term } = stage.leader!;
    stage.crash(id);
    took.push(stage.until(() => (stage.leader?.term ?? 0) > term));
  }
  return took.sort((a, b) => a - b);
}
