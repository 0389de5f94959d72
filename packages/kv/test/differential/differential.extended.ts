/** Sends the same 10,000 random calls to our server and to a real etcd. A higher DSYS_SCALE runs more seeds. */
import { describeWith, ETCD } from '@dsys/machine-kit';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { startTestEtcd } from '../../src/etcd-server.ts';
import { startEtcd } from '../etcd/processes.ts';
import { REQUIRED_CASES } from './coverage.ts';
import { DifferentialRun } from './run.ts';
import { WireClient } from './wire-client.ts';

const { DSYS_SEED, DSYS_SCALE = '1' } = process.env;
const seeds =
  DSYS_SEED?.split(',').map(Number) ?? Array.from({ length: Math.ceil(Number(DSYS_SCALE)) }, (_, i) => i + 1);

describeWith([ETCD], 'our server compared with a real etcd', () => {
  test.each(seeds)('responses and watch events agree for seed %i', async (seed) => {
    onTestFailed(() =>
      console.error(`Replay: DSYS_SCALE=1 DSYS_SEED=${seed} npx vitest run test/differential/differential.extended.ts`),
    );
    // etcd derives its minimum lease TTL from the election timeout, so it gets its default one.
    const etcd = await startEtcd({ flags: ['--heartbeat-interval=100', '--election-timeout=1000'] });
    onTestFinished(() => etcd.close());
    onTestFailed(() => {
      if (etcd.log.includes('goroutine')) console.error(`etcd has crashed:\n${etcd.log}`);
    });
    const ours = await startTestEtcd({ history: 'manual' });
    onTestFinished(() => ours.close());
    const clients = [await WireClient.connect(ours.url), await WireClient.connect(etcd.url)] as const;
    for (const client of clients) onTestFinished(() => client.close());

    const run = new DifferentialRun(...clients, seed);
    await run.run(10_000);
    expect(REQUIRED_CASES.filter((name) => !run.coverage.has(name))).toEqual([]);
  });
});
