import { expect, test } from 'vitest';
import { run } from './example.ts';

test('cron-job: the job continues after kill -9 during a run, and no tick runs twice', async () => {
  expect(await run('key-value/cron-job/main.ts')).toEqual([
    'three instances finished 3 runs',
    'killed the instance that was running the job',
    'the other two finished 3 more runs',
    'ticks that started twice: 0',
  ]);
});

test('discover-caches: the ring follows a join, a departure and a crash, and no request fails', async () => {
  const lines = await run('hash-ring/discover-caches.ts');
  expect(lines.map((line) => line.replace(/, and .*/, ''))).toEqual([
    'started: the ring has c1 c2',
    'c3 joined: the ring has c1 c2 c3',
    'c2 left: the ring has c1 c3',
    'c3 crashed: the ring has c1',
    expect.stringMatching(/^0 of \d{3,} requests had a wrong result$/),
  ]);
  // A third cache takes about a third of the 100 keys.
  expect(lines[1]).toMatch(/, and [234]\d keys have a new owner$/);
});

test('live-config: an instance sees each transaction as a whole, and a leased setting reverts', async () => {
  expect(await run('key-value/live-config.ts')).toEqual([
    '{"db.host":"db1","db.port":"5432"}',
    '{"db.host":"db2","db.port":"6432"}',
    'first edit: true',
    'second edit: false',
    '{"db.host":"db3","db.port":"6432"}',
    '{"db.host":"db3","db.port":"6432","debug":"on"}',
    '{"db.host":"db3","db.port":"6432"}',
  ]);
});
