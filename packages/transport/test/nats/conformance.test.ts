import { test } from 'vitest';
import { transportCases } from '../../src/testing/index.ts';
import { MemoryBroker } from './broker.ts';
import { NATS, natsHarness } from './harness.ts';

const makeHarness = (): ReturnType<typeof natsHarness> => natsHarness(() => new MemoryBroker());

for (const { name, skipped, run } of transportCases({ capabilities: NATS, makeHarness, able: makeHarness() }))
  if (skipped === null) test(name, run);
