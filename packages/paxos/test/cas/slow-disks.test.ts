import { expect, test } from 'vitest';
import { TimedCluster } from './timed-cluster.ts';

const SLOW = { delayMs: 50, flushMs: 1_000 };

test('a change completes when a flush takes twice the ballot timeout, and timeouts recover afterward', () => {
  const cluster = new TimedCluster();
  const ref = cluster.ask('n1', 'set', '1');
  cluster.run(10_000, SLOW);
  expect(cluster.outcome(ref)).toBe('1');
  for (let i = 0; i < 50; i++) cluster.done('n1', 'set', '2');
  expect(cluster.state('n1').backoffMs).toBe(0);
});

test('lost messages do not extend the ballot timeout', () => {
  const cluster = new TimedCluster();
  cluster.ask('n1', 'set', '1');
  for (let i = 0; i < 3; i++) {
    cluster.settle(['n1']);
    cluster.wake('n1');
  }
  expect(cluster.deadline('n1') - cluster.now).toBe(500);
});

test('promises and votes share flushes, so slow disks keep up with a stream of new keys', () => {
  const cluster = new TimedCluster();
  const refs: number[] = [];
  cluster.run(6_000, SLOW, () => {
    if (cluster.now % 200 === 0) refs.push(cluster.ask('n1', 'set', '1', `${cluster.now}`));
  });
  cluster.run(6_000, SLOW);
  expect(new Set(refs.map((ref) => cluster.outcome(ref)))).toEqual(new Set(['1']));
});
