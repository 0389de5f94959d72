/** Simulates a store with large puts on narrow links. */
import { keyValue, linearizable } from '@dsys/check';
import { largeCallsSystem, type StoreService, withStore } from '@dsys/scenario-kit/life-cycle';
import type { Judge } from '@dsys/sim';
import { openKvIn } from '../src/testing/index.ts';

export const service: StoreService = {
  maxUploadBytes: 1.5 * 2 ** 20 - 13,
  async open(env, tuning) {
    const kv = await openKvIn(env, tuning);
    return withStore(kv, {
      get: async (key) => (await kv.getText(key)) ?? null,
      put: (key, value) => kv.put(key, value),
      upload: (bytes) => kv.put('large', bytes),
    });
  },
};
export const judge: Judge = (history) => linearizable(history, keyValue);
export const { system, options, minimumActivity } = largeCallsSystem('kv-large-calls', service, judge);
