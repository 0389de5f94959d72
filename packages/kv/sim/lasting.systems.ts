/** Simulates the store in the liveness mode, in which faults outside a majority never end. */
import { keyValue, linearizable } from '@dsys/check';
import {
  drawnOptionsSystem,
  lastingFaultsSystem,
  outcomeOf,
  type Subject,
  serviceHandle,
} from '@dsys/scenario-kit/lasting';
import { openKvIn } from '../src/testing/index.ts';
import { KV } from './option-tables.ts';

const store: Subject = {
  async startMember(machine) {
    const { env, cluster, isJoining, options } = machine;
    const members = isJoining ? [...cluster.founders, env.id] : cluster.founders;
    const kv = await openKvIn(env, { ...options, members });
    return serviceHandle(machine, kv, {
      get: (key) => outcomeOf(kv.getText(key)),
      put: (key, value) => outcomeOf(kv.put(key, value).then(() => null)),
    });
  },
  scaleUs: 1_000_000,
  steps: ['restart', 'add voter', 'promote', 'promote a broken learner', 'move', 'remove'],
  hasElections: true,
  admitsDisks: true,
  judge: (history) => linearizable(history, keyValue),
};

export const systems = {
  'kv-lasting': lastingFaultsSystem('kv-lasting', store),
  /** The same, with options that are drawn from the seed. */
  'kv-options': drawnOptionsSystem('kv-options', store, KV),
};
