/** Runs `examples/services/shared-ledger/low-level` as four processes over mutual TLS, under faults. */
import { until } from '../src/index.ts';
import { clusterTest } from './kv-run.ts';
import { withLedger } from './pbft-ledger.ts';

clusterTest('four replicas execute each payment once while the primary equivocates', async () => {
  await withLedger('n1', async (cluster, pays) => {
    await pays(3);
    await until('a lie', () => cluster.processes.log('n1').includes('lied'));
    await pays(3);
  });
});
