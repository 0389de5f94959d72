import { describe, expect, test } from 'vitest';
import { type TransportUnderTest, transportCases } from '../../src/testing/index.ts';
import { channelHarness, MEMORY, memoryHarness, microtaskHarness } from '../memory/harness.ts';

const TRANSPORTS: Record<string, TransportUnderTest> = {
  'memory, by hand': { capabilities: MEMORY, makeHarness: memoryHarness, able: memoryHarness() },
  // Microtask delivery cannot be stalled.
  'memory, in microtasks': {
    capabilities: { ...MEMORY, lanes: false, backPressure: false, flushes: false },
    makeHarness: microtaskHarness,
    able: microtaskHarness(),
  },
  'a channel of a multiplexer': {
    capabilities: { ...MEMORY, flushes: false },
    makeHarness: channelHarness,
    able: channelHarness(),
  },
};

for (const [carrier, underTest] of Object.entries(TRANSPORTS))
  describe(carrier, () => {
    for (const { name, skipped, run } of transportCases(underTest)) if (skipped === null) test(name, run);
  });

test('declaring a capability that the harness cannot test throws', () => {
  const able = microtaskHarness();
  expect(() => transportCases({ capabilities: MEMORY, makeHarness: microtaskHarness, able })).toThrow(
    'lanes is declared, but testing it requires these harness methods: stall',
  );
});

test('tests of undeclared capabilities are skipped with a reason', () => {
  const skipped = transportCases(TRANSPORTS['memory, by hand']!).filter((one) => one.skipped !== null);
  expect(skipped.map((one) => one.skipped)).toEqual([
    'authenticatedSender is not declared',
    'incarnations is not declared',
  ]);
});
