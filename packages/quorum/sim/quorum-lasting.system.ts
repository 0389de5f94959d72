/**
 * Simulates the store's service in the liveness mode, on a linearizable key and on one whose last write wins. The store
 * assumes a quorum of each key's replicas, and flushes of less than about a second.
 */
import { keyValue, linearizable } from '@dsys/check';
import { lastingFaultsSystem, outcomeOf } from '@dsys/scenario-kit/lasting';
import { startStore } from './start-store.ts';

export const { system, options, judge, minimumActivity } = lastingFaultsSystem('quorum-lasting', {
  async startMember({ env, cluster, stop }) {
    const store = await startStore<string>(env, cluster.founders, {
      // Every node outside the core may hold a replica of the same key.
      n: 2 * cluster.outside.length + 1,
      prefixes: { atomic: 'linearizable', eventual: 'last-write-wins' },
      log: () => undefined,
    });
    store.on('closed', ({ error }) => stop(error));
    return { get: (key) => outcomeOf(store.get(key)), put: (key, value) => outcomeOf(store.put(key, value)) };
  },
  scaleUs: 500_000,
  // Creating a store needs all of its members at once. The random faults must last until that has succeeded.
  maxUs: 300_000_000,
  flushUs: [1_000, 900_000],
  keys: ['atomic', 'eventual'],
  steps: ['restart'],
  judge: (history) => linearizable(history, keyValue),
});
