/** Simulates a service of 4 to 7 members in the liveness mode, in which the faults of up to f members never end. */
import { keyValue, linearizable } from '@dsys/check';
import { lastingFaultsSystem, outcomeOf } from '@dsys/scenario-kit/lasting';
import { defineService } from '../src/service/replicated/definition.ts';
import { Deployment, split } from './service/deployment.ts';
import { useSymbolicKeys } from './service/symbolic-keys.ts';

const texts = defineService({
  state: new Map<string, string>(),
  commands: { put: (state, key: string, value: string) => void state.set(key, value) },
  queries: { get: (state, key: string) => state.get(key) },
});

function deploymentOf(members: readonly string[]): Deployment {
  useSymbolicKeys();
  // Frequent checkpoints make a member that is behind fetch the state.
  return new Deployment({ checkpointSlots: 8 }, undefined, members);
}

export const { system, options, judge, minimumActivity } = lastingFaultsSystem('pbft-lasting', {
  async startMember({ env, cluster, stop }) {
    const { storage, clock } = env;
    const [transport, clientTransport] = split(env.transport);
    const member = await deploymentOf(cluster.founders).start({ transport, clientTransport, storage, clock }, texts);
    member.node.on('failed', stop);
    return null;
  },
  async startClient({ env, cluster }) {
    const db = deploymentOf(cluster.founders).connect<typeof texts.commands, typeof texts.queries>(
      env.transport,
      env.clock,
    );
    return { get: (key) => outcomeOf(db.query.get(key)), put: (key, value) => outcomeOf(db.call.put(key, value)) };
  },
  needsClient: true,
  globals: 'simulated',
  scaleUs: 500_000,
  // The cost of a run grows with the square of the size.
  sizes: [4, 4, 4, 4, 4, 4, 5, 6, 7, 7],
  maxFaulty: (size) => Math.floor((size - 1) / 3),
  steps: ['restart'],
  judge: (history) => linearizable(history, keyValue),
});
