/** Removals that could stop the cluster, and removed members that return. The election timeout is 50 to 150 ms. */
import { bytesOf } from '@dsys/scenario-kit';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { Harness } from '../harness.ts';
import { Cluster } from '../running.ts';

/** More than the 20 election timeouts after which a change on the harness fails. */
const STALLED_MS = 2_500;

const DEFAULT_TIMEOUTS = { electionTimeoutMs: undefined, heartbeatMs: undefined };

/** Starts three nodes, whose flushes take the time in `flushMs`. */
async function start(options: object = {}) {
  const cluster = new Cluster();
  const flushMs = new Map<string, number>();
  const disks = new Map(['n1', 'n2', 'n3'].map((id) => [id, new MemoryDisk()]));
  for (const [id, disk] of disks) {
    const flushTakes = () =>
      new Promise<void>((resolve) =>
        flushMs.get(id) ? cluster.clock.wakeAfter(flushMs.get(id)!, resolve) : resolve(),
      );
    await cluster.bootstrap(id, { storage: openMemory(disk, { flushTakes }), seed: Number(id.slice(1)), ...options });
  }
  onTestFinished(async () => {
    flushMs.clear();
    await run(Promise.all([...cluster.nodes.values()].map((node) => node.close())));
  });

  async function run<T>(work: Promise<T>, eachStep = (): unknown => null): Promise<T> {
    let isDone = false;
    const done = work.finally(() => (isDone = true));
    for (let ms = 0; !isDone; ms += 20) {
      if (ms > 60_000) throw new Error('still pending after a virtual minute');
      eachStep();
      cluster.clock.advance(20);
      await cluster.clock.settle();
    }
    return done;
  }

  const leader = await cluster.leader();
  const write = async () => (await run(leader.propose(bytesOf('x')))).outcome;
  await write();
  const [healthy, faulty] = [...cluster.nodes.keys()].filter((id) => id !== leader.id) as [string, string];
  const change = (...ids: string[]) =>
    leader.changeMembers({ voters: ids.map((id) => ({ id, incarnation: 1, address: id })), learners: [] });
  return { cluster, disks, flushMs, run, leader, healthy, faulty, write, change };
}

test('R47: removing a healthy voter fails and names the voter that has just crashed', async () => {
  const { cluster, run, leader, faulty, write, change } = await start();
  await cluster.stop(cluster.nodes.get(faulty)!);

  expect(await run(change(leader.id, faulty))).toMatchObject({ outcome: 'not-caught-up', members: [faulty] });
  expect(await write()).toBe('applied');
});

test('R47: removing a healthy voter fails and names the voter that has a full disk', async () => {
  const { disks, run, leader, healthy, faulty, write, change } = await start();
  disks.get(faulty)!.setFull(true);

  expect(await run(change(leader.id, faulty))).toMatchObject({ outcome: 'not-caught-up', members: [faulty] });
  expect(await write()).toBe('applied');
  expect(await run(change(leader.id, healthy))).toMatchObject({ outcome: 'changed' });
});

test('R48: a removed voter that returns at once with an empty disk catches up', async () => {
  const { cluster, run, leader, healthy, faulty, change } = await start();
  await cluster.stop(cluster.nodes.get(faulty)!);
  expect(await run(change(leader.id, healthy))).toMatchObject({ outcome: 'changed' });

  cluster.disks.set(faulty, new MemoryDisk());
  await cluster.join(faulty);
  expect(await run(change(leader.id, healthy, faulty))).toMatchObject({ outcome: 'changed' });
  await cluster.until(() => cluster.diaries.get(faulty)!.lines.length === 1);
});

test.each(['all voters', 'one remaining voter'])(
  'a removal under load succeeds if the flushes of %s take 8 s',
  { tags: 'extended' },
  async (who) => {
    const { cluster, flushMs, run, faulty } = await start(DEFAULT_TIMEOUTS);
    const nodes = [...cluster.nodes.values()];
    const pause = (ms: number) => new Promise<void>((resolve) => cluster.clock.wakeAfter(ms, resolve));
    for (const id of who === 'all voters' ? cluster.nodes.keys() : [faulty]) flushMs.set(id, 8_000);

    // A leader steps down when its disk turns slow, so writes, too, fail until the timeouts have adapted.
    let leader: (typeof nodes)[number] | undefined;
    do {
      expect(cluster.clock.now()).toBeLessThan(300_000);
      await run(pause(1_000));
      leader = nodes.find((node) => node.status().role === 'leader');
    } while (leader === undefined || (await run(leader.propose(bytesOf('x')))).outcome !== 'applied');

    // The probe has to wait for a flush that has just started.
    const load = () => leader.propose(bytesOf('x')).catch(() => undefined);
    await run(pause(100), load);
    const removed = nodes.find(({ id }) => id !== leader.id && id !== faulty);
    const voters = nodes.filter((node) => node !== removed).map(({ id }) => ({ id, incarnation: 1, address: id }));
    expect(await run(leader.changeMembers({ voters, learners: [] }), load)).toMatchObject({ outcome: 'changed' });
  },
);

function elected(count: number) {
  const harness = new Harness(count);
  harness.elect('n1');
  const change = (voters: string) => harness.change('n1', voters);
  const voters = () => harness.state('n1').configuration.voters.map(({ id }) => id);
  const runFor = (ms: number, ids = harness.ids) => {
    for (const end = harness.now + ms; harness.now < end;) {
      for (const id of ids) if (id !== 'n1') harness.wake(id, harness.now); // Retries the writes that a full disk refused.
      harness.heartbeat('n1', ids);
    }
  };
  return { harness, change, voters, runFor };
}

test('a removal that is the only way to regain a majority succeeds', () => {
  const { harness, change, runFor } = elected(2);
  harness.full.add('n2');
  const ref = change('n1');
  runFor(40);
  expect(harness.outcome('n1', ref)).toBe('changed');
});

test('a removal that waits for a voter completes once that voter can write', () => {
  const { harness, change, voters, runFor } = elected(3);
  harness.full.add('n3');
  const ref = change('n1 n3');
  runFor(1_000);
  expect(voters()).toEqual(['n1', 'n2', 'n3']);

  harness.full.delete('n3');
  runFor(500);
  expect(harness.outcome('n1', ref)).toBe('changed');
});

test('the timeout of a removal starts only once its probe is committed', () => {
  const { harness, change, runFor } = elected(3);
  harness.full.add('n2').add('n3');
  const ref = change('n1 n3');
  runFor(STALLED_MS);
  expect(harness.outcome('n1', ref)).toBeUndefined();

  harness.full.delete('n2');
  runFor(STALLED_MS);
  expect(harness.answerTo(ref)).toEqual({ outcome: 'not-caught-up', members: ['n3'] });
});

test('a removal fails exactly 20 election timeouts after the last progress of its probe', () => {
  const { harness, change, runFor } = elected(3);
  const ref = change('n1 n3');
  harness.settle(['n1', 'n2']);
  const timeoutAt = harness.now + 2_000;
  runFor(1_950, ['n1', 'n2']);

  // The leader checks the timeout at the end of every step.
  harness.now = timeoutAt - 1;
  harness.propose('n1', 'x');
  expect(harness.outcome('n1', ref)).toBeUndefined();

  harness.now = timeoutAt;
  harness.propose('n1', 'y');
  expect(harness.answerTo(ref)).toEqual({ outcome: 'not-caught-up', members: ['n3'] });
});

test('a change that removes voters in two steps fails if a remaining disk fills up between them', () => {
  const { harness, voters, runFor } = elected(4);
  // The first step removes the old incarnation of n4, and the second would remove n3.
  const ref = harness.change('n1', 'n1 n2', 'n4/2');
  harness.flush('n1');
  harness.deliver({ to: 'n2' });
  harness.flush('n2');

  harness.full.add('n2');
  runFor(STALLED_MS);
  expect(harness.answerTo(ref)).toEqual({ outcome: 'not-caught-up', members: ['n2'] });
  expect(voters()).toEqual(['n1', 'n2', 'n3']);
});

test('a voter that stored the probe and then crashed does not count', () => {
  const { harness, change, voters, runFor } = elected(5);
  change('n1 n2 n3 n4');
  runFor(40, ['n1', 'n2', 'n5']);
  harness.full.add('n3');
  runFor(300, ['n1', 'n3', 'n5']);

  harness.full.delete('n3');
  runFor(500, ['n1', 'n3', 'n5']);
  expect(harness.state('n1').progress.get('n3')!.matchIndex).toBe(harness.state('n1').log.lastIndex);
  expect(voters()).toHaveLength(5);
});

test('a joint configuration is not entered if its new voters could not commit', () => {
  const { harness, change, runFor } = elected(5);
  const ref = change('n1 n4 n5');
  runFor(STALLED_MS, ['n1', 'n2', 'n3']);
  expect(harness.answerTo(ref)).toEqual({ outcome: 'not-caught-up', members: ['n4', 'n5'] });
  expect(harness.state('n1').configuration.outgoing).toBeNull();
});

test.each(['has stopped', 'has a full disk'])('an idle cluster does not promote a learner that %s', async (fault) => {
  const { cluster, run, leader, write, change } = await start();
  const disk = new MemoryDisk();
  cluster.disks.set('n4', disk);
  const learner = await cluster.join('n4');
  const { voters } = leader.status().members;
  await run(leader.changeMembers({ voters, learners: [{ id: 'n4', incarnation: 1, address: 'n4' }] }));
  await cluster.until(() => learner.status().commitIndex === leader.status().commitIndex);
  if (fault === 'has stopped') await cluster.stop(learner);
  else disk.setFull(true);

  expect(await run(change('n1', 'n2', 'n3', 'n4'))).toMatchObject({ outcome: 'not-caught-up', members: ['n4'] });
  expect(await write()).toBe('applied');
});

test('promoting a learner that has every entry but has stopped ends as not-caught-up', () => {
  const harness = new Harness(4, {}, ['n1', 'n2', 'n3']);
  harness.elect('n1');
  const change = (voters: string, learners: string, running: readonly string[]) => {
    const ref = harness.change('n1', voters, learners);
    for (const end = harness.now + STALLED_MS; harness.now < end;) harness.heartbeat('n1', running);
    return harness.outcome('n1', ref);
  };

  expect(change('n1 n2 n3', 'n4', harness.ids)).toBe('changed');
  expect(change('n1 n2 n3 n4', '', ['n1', 'n2', 'n3'])).toBe('not-caught-up');
});
