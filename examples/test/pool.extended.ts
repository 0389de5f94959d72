import { REDIS, testWith } from '@dsys/machine-kit';
import { expect } from 'vitest';
import { run } from './example.ts';

const STEPS = ['s4 added', 's2 killed', 's2 restarted', 's3 paused', 's3 resumed', 's1 removed'];

// No example calls `process.exit`, so a socket or timer that outlives `close()` fails its test with a timeout.
for (const [example, flags, outcome, failed] of [
  ['shard-a-cache', [], 'no request fails', '0'],
  ['shard-a-cache', ['--no-failover'], "only the affected server's keys fail without failover", '[1-9]\\d*'],
  ['load-balancer', [], 'no request fails', '0'],
] as const)
  testWith(
    example === 'shard-a-cache' ? [REDIS] : [],
    `${example}: while servers fail and change, ${outcome}`,
    async () => {
      const lines = await run(`hash-ring/${example}/main.ts`, ...flags);
      expect(lines.pop()).toMatch(new RegExp(`^\\d+ requests: 0 wrong, ${failed} failed, 0 of those`));
      expect(lines.map((line) => line.split(':')[0])).toEqual(STEPS);
    },
    180_000,
  );

testWith([REDIS], 'shared-sketches: repeated syncs and a restart neither lose nor repeat an event', async () => {
  expect(await run('sketches/shared-sketches/main.ts')).toEqual([
    'after ten syncs: 300 views, 100 visitors, 100 recognized',
    'after a restart: 300 views, 100 visitors, 100 recognized',
    'after more visits: 600 views, 100 visitors, 100 recognized',
    'first start: 100 new events',
    'second start: 0 new events',
  ]);
});
