import { reportOf, simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import { judge, options, system } from '../../sim/shards.system.ts';

test('transactions across shards are strictly serializable under faults', { timeout: 600_000 }, async () => {
  let unmet = system.invariants![0]!.sometimes!;
  for (let seed = 1; seed <= 30; seed++) {
    const { violation, sometimes } = reportOf(await simulateService(system, { ...options, seed }), judge);
    expect(violation, `npm run sim -- shards --seed ${seed} --trace`).toBeNull();
    unmet = unmet.filter((name) => sometimes[name] === 0);
  }
  expect(unmet).toEqual([]);
});
