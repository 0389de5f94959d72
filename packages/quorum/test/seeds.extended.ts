/** A few simulation runs of every system, and controls that check that the simulation detects broken stores. */
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { Simulation, simulate } from '@dsys/sim';
import { describe, expect, test } from 'vitest';
import { innerOf } from '../sim/changes.ts';
import { RUN } from '../sim/cluster.ts';
import { RELEASES, system as upgrades } from '../sim/quorum-upgrades.system.ts';
import { needsNewer } from '../src/entry-points/upgrade-testing.ts';
import { KNOWN } from '../src/rebalancing/ring-transition.ts';
import { CONTROLS, SYSTEMS } from './seeds.ts';

test.each(SYSTEMS)('%s: all guarantees hold under faults', (_name, system, options) => {
  expect(runSeeds(system, { ...options, operations: 300 }, 10, 4).failure).toBeNull();
});

test.each(CONTROLS)('%s', (_name, system, options, found) => {
  const { failure } = runSeeds(system, { ...options, operations: 300 }, 1, 60);
  expect(failure?.violation.detail).toContain(found);
});

describe('if a node loses its disk, and runs the older release', () => {
  /** Only a node that has lost its disk runs the older release, which makes that case common. */
  const olderAfterLoss = {
    ...upgrades,
    software: (_id, { disk, records }) => (disk > 1 && !needsNewer(records) ? RELEASES.older : RELEASES.newer),
  };
  const LEAVING = { system: olderAfterLoss, seed: 98, node: 'n1', restartUs: 8_500_000 };
  const AT_REST = { system: olderAfterLoss, seed: 75, node: 'n4', restartUs: 8_500_000 };

  /** Restarts the node just after the seed's run would have ended, and returns the rings of n5 some seconds later. */
  function ringsAfterRestart({ system, seed, node, restartUs }, release: 'older' | 'newer') {
    class WithRestart extends Simulation {
      protected begin() {
        super.begin();
        const crash = { id: `crash ${node} 0`, type: 'crash', node, survivors: 0 };
        const restart = { id: `restart ${node} ${release}`, type: 'restart', node, as: release };
        this.request({ type: 'inject', action: crash, inUs: restartUs - 100_000 });
        this.request({ type: 'inject', action: restart, inUs: restartUs });
      }
    }
    const software = (id, start) => RELEASES[start.as] ?? system.software(id, start);
    const simulation = new WithRestart({ ...system, software }, { ...RUN, seed, recoveryUs: 8_000_000 });
    expect(simulation.run().violation).toBeNull();
    return innerOf(simulation.world.nodes.get('n5').executor.core).state.rings;
  }

  test.each([LEAVING, AT_REST])('quorum-upgrades reports no violation with seed $seed', ({ system, seed }) => {
    expect(simulate(system, { ...RUN, seed }).violation).toBeNull();
  });

  test('a membership change that removes that node waits until it is upgraded', () => {
    expect(ringsAfterRestart(LEAVING, 'older')).toMatchObject({ step: KNOWN, next: { ids: ['n2', 'n3', 'n4', 'n5'] } });
    expect(ringsAfterRestart(LEAVING, 'newer').now.ids).not.toContain('n1');
  });

  test('a cluster at rest refills that node once it is upgraded', () => {
    const diskAfter = (release) => ringsAfterRestart(AT_REST, release).topology.disks.find(({ id }) => id === 'n4');
    const [lost, refilled] = [diskAfter('older'), diskAfter('newer')];
    expect(refilled.diskId).not.toBe(lost.diskId);
    expect(refilled.state).toBe('filled');
  });
});
