import { expect, test } from 'vitest';
import { LockCluster, TICK_MS } from '../demos/lock/cluster.ts';
import { believedToken, captionOf, isStale, storyAction } from '../demos/lock/story.ts';
import { lanesOf, WINDOW_MS } from '../demos/lock/timeline.ts';

/** Plays the guided run to its end. */
async function guided(checksTokens) {
  const cluster = await LockCluster.start();
  cluster.checksTokens = checksTokens;
  while (cluster.nowMs < WINDOW_MS) {
    await cluster.tick();
    const action = storyAction(cluster.events, cluster.nowMs);
    if (action?.type === 'stop') return cluster;
    if (action !== null) await cluster.setPaused(action.id, action.type === 'pause');
  }
  throw new Error('The guided run does not fit the timeline.');
}

async function advance(cluster, ms) {
  for (let passed = 0; passed < ms; passed += TICK_MS) await cluster.tick();
}

const captionsOf = ({ events }) => [...new Set(events.map((_, i) => captionOf(events.slice(0, i + 1))))];
const holdersOf = ({ events }) => events.filter(({ type }) => type === 'acquired').map(({ id }) => id);

test('a holder that is paused past its lease has its next write rejected', async () => {
  const cluster = await guided(true);
  expect(captionsOf(cluster)).toEqual([
    'n2 acquires the lock with fencing token 2. The others wait.',
    'n2 is paused, as by garbage collection. It stops renewing its lease.',
    'The old lease has ended. n3 acquires the lock with token 3.',
    'n3 writes with token 3, now the highest that the resource has seen.',
    'n2 resumes.',
    'n2 resumes and writes with stale token 2. The resource rejects it.',
  ]);
  expect(believedToken(cluster.events, 'n2')).toBeNull();
  expect(cluster.store).toMatchObject({ token: 3 });
  const { spans, writes } = lanesOf(cluster.events, cluster.nowMs)[1];
  expect(spans.map(({ kind }) => kind)).toEqual(['holds', 'paused']);
  expect(writes.map(({ outcome }) => outcome)).toEqual(['accepted', 'accepted', 'rejected']);
});

test('a resource that does not check tokens accepts the stale write', { tags: 'extended' }, async () => {
  const cluster = await guided(false);
  expect(cluster.events.filter(isStale)).toMatchObject([{ id: 'n2', token: 2, highest: 3, isAccepted: true }]);
  expect(captionOf(cluster.events)).toBe('Without the check, the stale write of n2 overwrites newer data.');
});

test('a pause that is shorter than the lease keeps the lock', async () => {
  const cluster = await LockCluster.start();
  await advance(cluster, 1_000);
  await cluster.setPaused('n2', true);
  await advance(cluster, 2_000);
  await cluster.setPaused('n2', false);
  await advance(cluster, 8_000);
  expect(holdersOf(cluster)).toEqual(['n2']);
  expect(believedToken(cluster.events, 'n2')).toBe(2);
});

test('without a majority, the holder gives up and no process acquires the lock until the others resume', async () => {
  const cluster = await LockCluster.start();
  await advance(cluster, 1_000);
  for (const id of ['n1', 'n3']) await cluster.setPaused(id, true);
  await advance(cluster, 10_000);
  expect(cluster.store).toBe('unavailable');
  expect(captionOf(cluster.events)).toBe('n2 gives up the lock: without a majority, the store cannot renew its lease.');
  expect(holdersOf(cluster)).toEqual(['n2']);
  for (const id of ['n1', 'n3']) await cluster.setPaused(id, false);
  await advance(cluster, 10_000);
  expect(holdersOf(cluster)).toHaveLength(2);
  expect(captionsOf(cluster).filter((caption) => caption.split(' ').length > 15)).toEqual([]);
});

test('the captions say when the store loses its majority, and when it has one again', () => {
  const events = [
    { type: 'acquired', id: 'n2', token: 2 },
    ...['n2', 'n1', 'n3'].map((id) => ({ type: 'paused', id })),
    ...['n3', 'n1', 'n2'].map((id) => ({ type: 'resumed', id })),
  ];
  expect(captionsOf({ events }).slice(2)).toEqual([
    'n1 is paused too. Without a majority, the store cannot renew or grant the lock.',
    'n3 is paused too. Without a majority, the store cannot renew or grant the lock.',
    'n3 resumes, but the store still has no majority.',
    'n1 resumes, and the store has a majority again.',
    'n2 resumes.',
  ]);
});
