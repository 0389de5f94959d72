/** Removals that could stop the cluster, and a leader that cannot commit. The election timeout is 50 to 150 ms. */
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { Harness } from './harness.ts';
import { bytesOf, Cluster } from './running.ts';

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
    const storage = openMemory(disk, { flushTakes });
    await cluster.start('bootstrap', id, { storage, reconfigurationDelaySlots: 5, ...options });
  }
  onTestFinished(async () => {
    flushMs.clear();
    await run(Promise.all([...cluster.nodes.values()].map((node) => node.close())));
  });

  async function run<T>(work: Promise<T>, eachStep = (): unknown => null): Promise<T> {
    let isDone = false;
    const done = work.finally(() => (isDone = true));
    for (let ms = 0; !isDone; ms += 20) {
      if (ms > 120_000) throw new Error('still pending after two virtual minutes');
      eachStep();
      cluster.clock.advance(20);
      await cluster.clock.settle();
    }
    return done;
  }

  const leader = await cluster.leader();
  const write = async () => (await run(leader.propose(bytesOf('x')))).outcome;
  await write();
  const [healthy, faulty] = cluster.ids.filter((id) => id !== leader.id) as [string, string];
  const change = (...ids: string[]) =>
    leader.changeMembers({ voters: ids.map((id) => ({ id, incarnation: 1, address: id })), learners: [] });
  const pause = (ms: number) => new Promise<void>((resolve) => cluster.clock.wakeAfter(ms, resolve));
  return { cluster, disks, flushMs, run, pause, leader, healthy, faulty, write, change };
}

test('P25: removing a healthy voter fails and names the voter that has just crashed', async () => {
  const { cluster, run, leader, faulty, write, change } = await start();
  await cluster.stop(cluster.nodes.get(faulty)!);

  expect(await run(change(leader.id, faulty))).toMatchObject({ outcome: 'not-caught-up', members: [faulty] });
  expect(await write()).toBe('applied');
});

test('P25: removing a healthy voter fails and names the voter that has a full disk', async () => {
  const { disks, run, leader, healthy, faulty, write, change } = await start();
  disks.get(faulty)!.setFull(true);

  expect(await run(change(leader.id, faulty))).toMatchObject({ outcome: 'not-caught-up', members: [faulty] });
  expect(await write()).toBe('applied');
  expect(await run(change(leader.id, healthy))).toMatchObject({ outcome: 'changed' });
});

test.each(['all voters', 'one remaining voter'])(
  'a removal under load succeeds if the flushes of %s take 8 s',
  { tags: 'extended' },
  async (who) => {
    const { cluster, flushMs, run, pause, faulty } = await start(DEFAULT_TIMEOUTS);
    const nodes = [...cluster.nodes.values()];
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

/** Elects n1 on the harness, where a change fails after 6 s (20 election timeouts) without progress. */
function elected() {
  const harness = new Harness();
  harness.elect('n1', ['n2', 'n3']);
  harness.settle();
  const change = (...ids: string[]) => {
    const voters = ids.map((id) => ({ id, incarnation: 1, address: id }));
    return harness.request('n1', { type: 'changeMembers', target: { voters, learners: [] } });
  };
  /** Delivers all messages, but completes only the writes of the nodes in `flushing`. */
  const runFor = (ms: number, flushing: readonly string[]) => {
    for (const end = harness.now + ms; harness.now < end;) {
      harness.wake('n1');
      while (harness.mail.length > 0) {
        harness.deliver();
        for (const id of flushing) harness.flush(id);
      }
    }
  };
  return { harness, change, runFor };
}

test('the timeout of a removal restarts when a remaining voter stores a slot before the probe', () => {
  const { harness, change, runFor } = elected();
  harness.propose('n1', 'x');
  runFor(50, ['n1', 'n2']);
  const ref = change('n1', 'n3');
  runFor(4_000, ['n1', 'n2']);

  harness.flush('n3', 1);
  runFor(4_000, ['n1', 'n2']);
  expect(harness.outcome(ref)).toBeNull();

  runFor(2_500, ['n1', 'n2']);
  expect(harness.answerTo(ref)).toEqual({ outcome: 'not-caught-up', members: ['n3'] });
});

test('the timeout of a removal starts only once its probe is chosen', () => {
  const { harness, change, runFor } = elected();
  const ref = change('n1', 'n3');
  runFor(6_500, ['n1']);
  expect(harness.outcome(ref)).toBeNull();

  runFor(6_500, ['n1', 'n2']);
  expect(harness.answerTo(ref)).toEqual({ outcome: 'not-caught-up', members: ['n3'] });
});

/** Returns a harness whose leader, n1, has answered the change that leaves it out, and has not stepped down yet. */
function leftOut(learners: readonly string[]): Harness {
  const harness = new Harness(undefined, { reconfigurationDelaySlots: 1 });
  harness.elect('n1', ['n2', 'n3']);
  harness.settle();
  const listed = (ids: readonly string[]) => ids.map((id) => ({ id, incarnation: 1, address: id }));
  const target = { voters: listed(['n2', 'n3']), learners: listed(learners) };
  const ref = harness.request('n1', { type: 'changeMembers', target });

  for (let steps = 0; harness.outcome(ref) === null; steps++) {
    expect(steps).toBeLessThan(1_000);
    const writer = [...harness.nodes.keys()].find((id) => harness.node(id).writing.length > 0);
    if (writer !== undefined) harness.flush(writer);
    else if (harness.mail.length > 0) harness.deliver(harness.mail[0]);
    else harness.wake('n1');
  }
  expect([harness.outcome(ref), harness.state('n1').role]).toEqual(['changed', 'leader']);
  return harness;
}

test('P33: a leader that has just removed itself answers the next change with not-leader', () => {
  const harness = leftOut([]);
  const ref = harness.changeMembers('n1', ['n2', 'n3', 'n4']);
  expect(harness.answerTo(ref)).toEqual({ outcome: 'not-leader', hint: null });
  expect(harness.state('n1').role).not.toBe('leader');
});

test('a leader that has just become a learner accepts the next change', () => {
  const harness = leftOut(['n1']);
  const ref = harness.changeMembers('n1', ['n1', 'n2', 'n3']);
  harness.pass(200, 1);
  expect(harness.outcome(ref)).toBe('changed');
});

test('P26: a leader without a quorum that can write reports not-committing until it commits', async () => {
  const { disks, run, pause, leader, healthy, faulty } = await start();
  for (const id of [healthy, faulty]) disks.get(id)!.setFull(true);
  await run(pause(700));
  expect(leader.health().ready).toBe(true);

  const written = leader.propose(bytesOf('x'));
  await run(pause(500));
  expect(leader.health().ready).toBe(true);
  await run(pause(200));
  expect(leader.health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'not-committing' }] });
  expect(leader.status().role).toBe('leader');

  disks.get(healthy)!.setFull(false);
  expect(await run(written)).toMatchObject({ outcome: 'applied' });
  expect(leader.health().ready).toBe(true);
});

test('a leader that always has pending slots is ready while it keeps choosing them', async () => {
  const { flushMs, run, pause, leader, healthy, faulty } = await start();
  for (const id of [healthy, faulty]) flushMs.set(id, 60);
  await run(pause(1_000), () => leader.propose(bytesOf('x')).catch(() => undefined));
  expect(leader.status().chosenIndex).toBeLessThan(leader.status().lastIndex);
  expect(leader.health().ready).toBe(true);
});

test.each(['has stopped', 'has a full disk'])('an idle cluster does not promote a learner that %s', async (fault) => {
  const { cluster, run, pause, leader, write, change } = await start();
  const learner = await cluster.start('join', 'n4', { reconfigurationDelaySlots: 5 });
  const { voters } = leader.status().members!;
  await run(leader.changeMembers({ voters, learners: [{ id: 'n4', incarnation: 1, address: 'n4' }] }));
  await run(pause(200));
  if (fault === 'has stopped') await cluster.stop(learner);
  else cluster.disks.get('n4')!.setFull(true);

  expect(await run(change('n1', 'n2', 'n3', 'n4'))).toMatchObject({ outcome: 'not-caught-up', members: ['n4'] });
  expect(await write()).toBe('applied');
});
