/** Runs `examples/services/shared-ledger/low-level` as four processes over mutual TLS, under faults. */

import { createInterface } from 'node:readline';
import type { PbftStatus } from '@dsys/pbft/driver';
import { expect } from 'vitest';
import { type Cluster, until } from '../src/index.ts';
import { clusterTest } from './kv-run.ts';
import { withLedger } from './pbft-ledger.ts';

clusterTest('four replicas execute each payment once through kill −9, a stopped primary and a full disk', async () => {
  await withLedger(null, async (cluster, pays) => {
    await pays(3);
    await cluster.processes.kill('n1');
    await pays(3);
    await cluster.start('n1');
    cluster.processes.pause('n2'); // the current primary
    await pays(3);
    cluster.processes.resume('n2');
    cluster.disk('n3').set('full');
    await pays(3);
    cluster.disk('n3').set('ok');
    // A quorum needs three of four, so the previously faulty replicas must have caught up.
    await cluster.processes.kill('n4');
    await pays(3);
  });
});

clusterTest('a wiped replica with higher incarnations follows the ledger, and does not vote again', async () => {
  await withLedger(null, async (cluster, pays, wipe) => {
    await pays(3);
    await wipe('n4', { incarnation: 2, nodeIncarnation: 2 });

    for (const how of ['bootstrap', 'restart']) {
      const status = await startWithStatus(cluster, 'n4');
      const { isVoter, abstains, executed } = await status();
      expect({ isVoter, abstains }, `after ${how}`).toEqual({ isVoter: false, abstains: 'replaced' });

      await pays(3);
      await until('n4 to execute payments', async () => (await status()).executed > executed);
      await cluster.processes.kill('n4');
    }
  });
});

/** Starts a replica, and returns a function that requests its status. */
async function startWithStatus(cluster: Cluster, id: string): Promise<() => Promise<PbftStatus>> {
  const child = cluster.processes.start(id);
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe('runs');

  return async () => {
    child.stdin.write('\n');
    return JSON.parse((await lines.next()).value) as PbftStatus;
  };
}
