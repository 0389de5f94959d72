import { expectProgress } from '@dsys/scenario-kit/seeds';
import { test } from 'vitest';
import { systems } from '../../sim/lasting.systems.ts';

test('P32: MultiPaxosNode keeps working while faults last', { timeout: 600_000 }, async () => {
  await expectProgress(systems['multi-paxos-lasting']!, 100);
});
