import { testLifeCycle } from '@dsys/scenario-kit/seeds';
import { simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import * as alarm from '../../sim/raft-alarm.system.ts';
import { judge, options, system } from '../../sim/raft-bootstrap.system.ts';
import * as deploy from '../../sim/raft-deploy.system.ts';
import * as peers from '../../sim/raft-peers.system.ts';
import * as service from '../../sim/raft-service.system.ts';
import * as startup from '../../sim/raft-startup.system.ts';

testLifeCycle(service);
testLifeCycle(deploy);
testLifeCycle(peers);

test.each([1, 2, 3, 4, 5, 6])(
  'replicate() is linearizable and converges: npm run sim -- raft-bootstrap --seed %i',
  async (seed) => {
    const { violation, history, acknowledged } = await simulateService(system, { ...options, seed });
    expect(violation).toBeNull();
    expect(judge(history).verdict).toBe('ok');
    expect(acknowledged).toBeGreaterThan(0);
  },
);

test.each([1, 2, 3])('an alarm is neither early nor missed: npm run sim -- raft-alarm --seed %i', async (seed) => {
  const { violation, acknowledged } = await simulateService(alarm.system, { ...alarm.options, seed });
  expect(violation).toBeNull();
  expect(acknowledged).toBeGreaterThan(0);
});

test('start-up loses no write and forms one cluster: npm run sim -- raft-startup --seeds 30', async () => {
  let acknowledged = 0;
  for (let seed = 1; seed <= 30; seed++) {
    const result = await simulateService(startup.system, { ...startup.options, seed });
    expect(result.violation, `seed ${seed}`).toBeNull();
    expect(judge(result.history).verdict, `seed ${seed}`).toBe('ok');
    acknowledged += result.acknowledged;
  }
  expect(acknowledged).toBeGreaterThan(30);
});
