/** A few simulation runs of every system, and controls that check that the simulation detects broken stores. */
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { Simulation, simulate } from '@dsys/sim';
import { describe, expect, test } from 'vitest';
import { innerOf } from '../sim/changes.js';
import { RUN } from '../sim/cluster.js';
import { RELEASES, system as upgrades } from '../sim/quorum-upgrades.system.js';
import { NEW } from '../src/rebalancing/ring-transition.js';
import { CONTROLS, SYSTEMS } from './seeds.js';

test.each(SYSTEMS)('%s: all guarantees hold under faults', (_name, system, options) => {
  expect(runSeeds(system, { ...options, operations: 300 }, 10, 4).failure).toBeNull();
});

test.each(CONTROLS)('%s', (_name, system, options, found) => {
  const { failure } = runSeeds(system, { ...options, operations: 300 }, 1, 60);
  expect(failure?.violation.detail).toContain(found);
});

describe('if a node loses its disk late in a membership change, and runs the older release', () => {
  const run = { ...RUN, seed: 121000006 };

  /** Lets the run continue after n3 has restarted. Without that restart, the run ends at 11.4 s. */
  function afterRestart(release: 'older' | 'newer') {
    class WithRestart extends Simulation {
      protected begin() {
        super.begin();
        const crash = { id: 'crash n3 0', type: 'crash', node: 'n3', survivors: 0 };
        const restart = { id: `restart n3 ${release}`, type: 'restart', node: 'n3', as: release };
        this.request({ type: 'inject', action: crash, inUs: 12_000_000 });
        this.request({ type: 'inject', action: restart, inUs: 12_100_000 });
      }
    }
    const software = (id, start) => RELEASES[start.as] ?? upgrades.software(id, start);
    const simulation = new WithRestart({ ...upgrades, software }, { ...run, tailUs: 8_000_000 });
    expect(simulation.run().violation).toBeNull();
    return (id: string) => innerOf(simulation.world.nodes.get(id).executor.core).state.rings;
  }

  test('quorum-upgrades reports no violation', () => {
    expect(simulate(upgrades, run).violation).toBeNull();
  });

  test('the change keeps waiting if that node only restarts', () => {
    const ringsOf = afterRestart('older');
    expect([ringsOf('n2'), ringsOf('n3')]).toMatchObject([{ step: NEW, next: { version: 4 } }, { standing: 'new' }]);
  });

  test('the change finishes if that node is upgraded, and further changes follow', () => {
    expect(afterRestart('newer')('n5').now.version).toBeGreaterThan(4);
  });
});
