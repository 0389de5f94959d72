/** Raft's part of the peer exchange. `tests/cluster/test/missed-members.test.ts` tests whole nodes. */
import { NO_FAULTS, named, Simulation } from '@dsys/sim';
import { expect, test } from 'vitest';
import { membersSystem } from '../../sim/cluster.ts';
import { stateOf } from '../../sim/variants.ts';
import { membershipViewOf } from '../../src/membership/membership-view.ts';

/** A log of the entries 5 to 9 after a snapshot of entry 4. Entries 5 and 6 have term 2, and later ones term 3. */
function viewOf(commitIndex = 6) {
  const members = (ids: string) => [...ids].map((id) => ({ id, incarnation: 1, address: `${id}:1` }));
  const termAt = (index: number) => {
    if (index < 4 || index > 9) throw new RangeError(`entry ${index} is not in the log`);
    return index === 4 ? 1 : index < 7 ? 2 : 3;
  };
  const configurations = [
    { index: 3, configuration: { voters: members('ab'), outgoing: null, learners: [] } },
    { index: 8, configuration: { voters: members('a'), outgoing: members('c'), learners: members('d') } },
  ];
  return membershipViewOf({ commitIndex, configurations, log: { baseIndex: 4, lastIndex: 9, termAt } } as never);
}

test.each([
  ['is compacted', 2, 1, 'a3 b3 a8 c8 d8'],
  ['is the first configuration', 3, 1, 'a8 c8 d8'],
  ['ends the snapshot', 4, 1, 'a8 c8 d8'],
  ['is in the log', 7, 3, 'a8 c8 d8'],
  ['is the last configuration', 8, 3, ''],
  ['is beyond the log', 10, 3, ''],
  ['conflicts with the snapshot', 4, 2, ''],
  ['conflicts with the log, whose later configuration may list a removed member', 7, 4, ''],
])('the members after a committed entry that %s', (_case, index, term, expected) => {
  const members = viewOf().membersAfter({ index, term });
  expect(members.map(({ id, index }) => id + index).join(' ')).toBe(expected);
});

test.each([
  [6, { index: 6, term: 2 }],
  [2, { index: 4, term: 1 }],
  [12, { index: 9, term: 3 }],
])('a commit index of %i is reported as an entry in the log', (commitIndex, expected) => {
  expect(viewOf(commitIndex).committed()).toEqual(expected);
});

test('a simulated voter that missed an addition follows the new member after the exchange', () => {
  class Run extends Simulation<never, never> {
    runUntil(atMs: number): void {
      while (this.world.now < 1_000 * atMs) expect(this.step() || this.world.violation()).toBe(true);
    }
    start(): void {
      this.world.watcher = this;
      this.begin();
    }
  }
  const system = membersSystem({ nodes: ['n1', 'n2', 'n3', 'n4'], monitors: [] });
  const run = new Run(system, { seed: 1, profile: NO_FAULTS, clients: 0 });
  const { world } = run;
  const leaderOf = (id: string) => stateOf(world.nodes.get(id).executor.core).leader;
  const ask = (op: object) => world.perform(named({ type: 'ask', node: leaderOf('n1'), client: 0, op }));
  const links = (type: 'cut' | 'heal') =>
    ['n1', 'n2', 'n4'].flatMap((id) => [named({ type, from: id, to: 'n3' }), named({ type, from: 'n3', to: id })]);

  run.start();
  for (const action of links('cut')) world.perform(action);
  run.runUntil(600);
  ask({ f: 'change', voters: system.nodes, learners: [] });
  run.runUntil(900);
  ask({ f: 'transfer', to: 'n4' });
  run.runUntil(1_200);

  // The next request of n3 is due at 2 s.
  for (const action of links('heal')) world.perform(action);
  run.runUntil(1_900);
  expect(['n1', 'n3'].map(leaderOf)).toEqual(['n4', null]);
  run.runUntil(2_300);
  expect(leaderOf('n3')).toBe('n4');
  expect(world.fork().fingerprint()).toBe(world.fingerprint());
});
