/**
 * Randomized simulation that tests every torn write. At each crash point it forks the simulation, restarts the node in
 * the fork, runs all monitors and discards the fork.
 */

import type { Run } from '@dsys/scenario-kit/seeds';
import { named, type SimNode, Simulation } from '@dsys/sim';
import type { MembersOp } from '../../sim/members.ts';
import type { RaftTypes } from '../../src/index.ts';
import type { RaftSystem } from './seeds.ts';

export interface Crashes {
  /** The number of crash points tested. */
  readonly worlds: number;
  /** The first violation, or null. */
  readonly wrong: string | null;
}

/** Runs one seed for `forUs` µs of virtual time. */
export const crashEverywhere = (system: RaftSystem, { judge: _, ...run }: Run, seed: number, forUs: number): Crashes =>
  new CrashesEverywhere(system, {
    ...run,
    seed,
    operations: Number.MAX_SAFE_INTEGER,
    maxUs: forUs,
    recoveryUs: 0,
  }).crashes();

class CrashesEverywhere extends Simulation<RaftTypes, MembersOp> {
  private worlds = 0;
  private wrong: string | null = null;
  private readonly writing = new Set<SimNode<RaftTypes>>();

  override flushing(node: SimNode<RaftTypes>): void {
    super.flushing(node);
    this.writing.add(node);
  }

  crashes(): Crashes {
    this.world.watcher = this;
    this.begin();
    while (this.wrong === null && this.step()) {
      for (const { id } of this.writing) this.cutOff(id);
      this.writing.clear();
    }
    const { worlds, wrong } = this;
    return { worlds, wrong: wrong ?? this.world.violation()?.detail ?? null };
  }

  /** Crashes the node with each prefix of its in-flight records surviving. */
  private cutOff(node: string): void {
    const { inFlight } = this.world.nodes.get(node)!.disk;
    for (let survivors = 0; survivors <= inFlight && this.wrong === null; survivors++) {
      const world = this.world.fork();
      world.perform(named({ type: 'crash', node, survivors }));
      world.perform(named({ type: 'restart', node }));
      this.worlds++;
      const violation = world.violation();
      if (violation !== null) this.wrong = `${node} has ${survivors} of ${inFlight} records: ${violation.detail}`;
    }
  }
}
