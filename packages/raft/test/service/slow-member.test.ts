/** A member whose disk stays slow while the others serve a steady load. */
import { NO_FAULTS, simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import { replicateIn } from '../../src/entry-points/service-testing.ts';

test('a member whose flushes take 1.5 s becomes ready under load', { tags: 'extended' }, async () => {
  const nodes = ['n1', 'n2', 'n3'];
  const ready: string[] = [];
  const system = {
    name: 'slow-member',
    nodes,
    prepare: (run) => run,
    async start(env) {
      const db = await replicateIn(env, { state: { count: 0 }, commands: { add: (state) => ++state.count } });
      if (ready.push(env.id) === nodes.length) env.shared.finish();
      return db;
    },
    workload: {
      next: () => 'add',
      describe: (f) => ({ f }),
      ask: async (db) => ({ type: 'ok', value: await db.call.add() }),
    },
  };

  const plan = { core: ['n1', 'n2'], outside: ['n3'], faults: [], flushUs: { n3: 1_500_000 }, idleUs: null };
  const options = { seed: 1, profile: NO_FAULTS, maxUs: 0, clients: 1, thinkUs: 600_000 };
  const { violation } = await simulateService(system, { ...options, liveness: { plan, durationUs: 60_000_000 } });
  expect(violation).toBeNull();
  expect(ready.sort()).toEqual(nodes);
});
