/** The cases of `@dsys/chaos` whose result does not depend on timing. */
import { expect } from 'vitest';
import { CONTROLS, testCase } from './chaos-cases.ts';
import { SERVER, testRedlock, testSentinel } from './chaos-valkey.ts';

// The tests of `examples` already run PostgreSQL at serializable, and the lock service.
for (const [name, needs, run] of CONTROLS.filter(([title]) => !/at serializable|^a lock/.test(title)))
  testCase([needs], `${name} is ok`, async () => {
    const { verdict, summary } = await run();
    expect(verdict, summary).toBe('ok');
  });

testCase([SERVER], 'Redlock has two holders after its servers restart without persistence', async () => {
  expect((await testRedlock()).summary).toMatch(/^illegal: found two-holders/);
});

testCase([SERVER], 'Sentinel without its announce options fails with an error that names both nodes', async () => {
  await expect(testSentinel({ announces: false })).rejects.toThrow(/^s\d is connected directly to [ns]\d/);
});
