/** Faults at a chosen step of a membership change. */
import { describe, expect, test } from 'vitest';
import { FOUR, THREE } from './fixtures.ts';
import { CHANGED, keysOf, Store } from './store.ts';

export const REPLACED = ['n1', 'n2', 'n4'];
export const BEFORE_NEW = ['known', 'both', 'moving', 'moved'];
const ALL_STEPS = [...BEFORE_NEW, 'new', 'cleaning'];

/** Returns a store in which n4 is replacing n3, and n1 has just reached this step. */
export function replacingAt(step, cluster = { n: 2 }) {
  const store = new Store(THREE, cluster);
  const keys = store.fill(keysOf(12));
  store.wipe('n4');
  const answer = store.change('n1', REPLACED);
  store.reach('n1', step);
  return { store, keys, answer };
}

/** Defines a test for each fault at each of these steps. */
export const testFaultsAt = (steps) =>
  describe.each(steps)('at the step %s, a change finishes', (step) => {
    test('after all nodes restart', () => {
      const { store, keys } = replacingAt(step);
      for (const id of FOUR) store.restart(id);
      store.drop();
      store.settleOn(REPLACED);
      expect(store.misplaced('n1', keys)).toEqual([]);
    });

    test.each([1, 2])('after a write of the epoch is torn after %i records', (count) => {
      const store = new Store(THREE, { n: 2 });
      const keys = store.fill(keysOf(12));
      store.wipe('n4');
      store.change('n1', REPLACED);
      const isWanted = ({ latestMembership: { topology } }) =>
        topology.step + topology.isCleaning === 1 + ALL_STEPS.indexOf(step);
      store.until(() => isWanted(store.state('n2')));
      store.tear('n2', count);
      store.settleOn(REPLACED);
      expect(store.misplaced('n1', keys)).toEqual([]);
    });

    test('after the disks have rejected every write for a while', () => {
      const { store, keys, answer } = replacingAt(step);
      for (let round = 0; round < 3; round++) {
        store.deliver();
        for (const id of FOUR) if (store.node(id).writing.length > 0) store.refuse(id);
      }
      expect(store.finish(answer)).toEqual(CHANGED);
      store.settleOn(REPLACED);
      expect(store.misplaced('n1', keys)).toEqual([]);
    });

    test.each(['n2', 'n3', 'n4'])('after %s has lost its disk', (id) => {
      const { store, keys } = replacingAt(step);
      store.wipe(id);
      store.settleOn(REPLACED);
      expect(store.misplaced('n1', keys)).toEqual([]);
    });

    test('after the leaving node is lost', () => {
      const { store, keys, answer } = replacingAt(step);
      store.stop('n3');
      expect(store.finish(store.change('n2', REPLACED, { lost: ['n3'] }))).toEqual(CHANGED);
      expect(store.finish(answer)).toEqual(CHANGED);
      store.settleOn(REPLACED);
      expect(store.misplaced('n1', keys)).toEqual([]);
    });
  });
