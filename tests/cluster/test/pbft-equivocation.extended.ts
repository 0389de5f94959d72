/** Runs `examples/services/shared-ledger/low-level` as four processes over mutual TLS, under faults. */
import { until } from '../src/index.js';
import { clusterTest } from './kv-run.js';
import { withLedger } from './pbft-ledger.js';

clusterTest('four replicas execute each payment once while the primary equivocates', async () => {
  await withLedger('n1', async (cluster, pays) => {
    await pays(3);
    await until('a lie', () => cluster.processes.log('n1').includes('lied'));
    await pays(3);
  });
});
