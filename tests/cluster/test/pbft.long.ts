/** Payments while one replica after the other is killed, stopped, or has a full disk. DSYS_SCALE=1: 40 faults. */
import { pick, seededRandom } from '@dsys/core';
import { clusterTest } from './kv-run.ts';
import { withLedger } from './pbft-ledger.ts';

const FAULTS = Math.ceil(40 * Number(process.env['DSYS_SCALE'] ?? 1));

clusterTest(
  `four replicas execute each payment once through ${FAULTS} faults`,
  async () => {
    const random = seededRandom(1);
    await withLedger(null, async (cluster, pays) => {
      const { processes } = cluster;
      for (let i = 0; i < FAULTS; i++) {
        const id = pick(random, cluster.ids);
        const fault = pick(random, ['kill', 'pause', 'full'] as const);
        if (fault === 'kill') await processes.kill(id);
        else if (fault === 'pause') processes.pause(id);
        else cluster.disk(id).set('full');
        await pays(10);
        if (fault === 'kill') await cluster.start(id);
        else if (fault === 'pause') processes.resume(id);
        else cluster.disk(id).set('ok');
        await pays(10);
      }
    });
  },
  1_800_000,
);
