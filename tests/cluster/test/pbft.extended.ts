/** Runs `examples/services/shared-ledger/low-level` as four processes over mutual TLS, under faults. */

import { clusterTest } from './kv-run.js';
import { withLedger } from './pbft-ledger.js';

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
