/** Removals that could stop a CASPaxos cluster. */
import { ManualClock } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { CasRegister } from '../../src/driver/index.ts';
import { Harness } from './harness.ts';

const IDS = ['n1', 'n2', 'n3'];
const votersOf = (...ids: string[]) => ({ voters: ids.map((id) => ({ id, address: id })) });

/** Starts three nodes, whose flushes take the time in `flushMs`. */
async function start(options: object = {}) {
  const [clock, network] = [new ManualClock(), memoryNetwork()];
  const disks = new Map(IDS.map((id) => [id, new MemoryDisk()]));
  const flushMs = new Map<string, number>();
  const nodes: CasRegister[] = [];
  for (const [id, disk] of disks) {
    const flushTakes = () =>
      new Promise<void>((resolve) => (flushMs.get(id) ? clock.wakeAfter(flushMs.get(id)!, resolve) : resolve()));
    const parts = { transport: network.join(id), storage: openMemory(disk, { flushTakes }), clock };
    nodes.push(
      await CasRegister.bootstrap({ cluster: 'test', id, members: votersOf(...IDS).voters, ...parts, ...options }),
    );
  }
  onTestFinished(async () => {
    flushMs.clear();
    await run(Promise.all(nodes.map((node) => node.close())));
  });

  async function run<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    const done = work.finally(() => (isDone = true));
    for (let ms = 0; !isDone; ms += 100) {
      if (ms > 600_000) throw new Error('still pending after ten virtual minutes');
      await clock.settle();
      clock.advance(100);
    }
    return done;
  }

  const write = async () => (await run(nodes[0]!.set('key', Uint8Array.of(1)))).outcome;
  const change = (...ids: string[]) => run(nodes[0]!.changeMembers(votersOf(...ids)));
  await write();
  return { disks, flushMs, nodes, run, write, change };
}

test('P25: removing a healthy voter fails and names the voter with a full disk', async () => {
  const { disks, write, change } = await start();
  disks.get('n3')!.setFull(true);

  expect(await change('n1', 'n3')).toEqual({ outcome: 'not-caught-up', members: ['n3'] });
  expect(await write()).toBe('applied');
  expect(await change('n1', 'n2')).toMatchObject({ outcome: 'changed' });
  expect(await write()).toBe('applied');
});

test('votes for earlier membership changes do not count for a removal', async () => {
  const { disks, change } = await start();
  expect(await change('n1', 'n3')).toMatchObject({ outcome: 'changed' });
  expect(await change(...IDS)).toMatchObject({ outcome: 'changed' });
  disks.get('n3')!.setFull(true);
  expect(await change('n1', 'n3')).toEqual({ outcome: 'not-caught-up', members: ['n3'] });
});

test('a removal fails if the coordinator is the remaining voter that cannot write', async () => {
  const { disks, write, change } = await start();
  disks.get('n1')!.setFull(true);
  expect(await change('n1', 'n3')).toEqual({ outcome: 'not-caught-up', members: ['n1'] });
  expect(await write()).toBe('applied');
});

test('a removal that waits for a voter completes once that voter can write', async () => {
  const { disks, nodes, run, write } = await start();
  disks.get('n3')!.setFull(true);
  const changed = nodes[0]!.changeMembers(votersOf('n1', 'n3'));
  for (let i = 0; i < 10; i++) expect(await write()).toBe('applied');
  expect(nodes[0]!.status().configEpoch).toBe(1);

  disks.get('n3')!.setFull(false);
  expect(await run(changed)).toMatchObject({ outcome: 'changed' });
});

test('a removal without a majority of the current voters names those that are down', async () => {
  const { nodes, run, change } = await start();
  await run(Promise.all([nodes[1]!.close(), nodes[2]!.close()]));
  expect(await change('n1')).toEqual({ outcome: 'not-caught-up', members: ['n2', 'n3'] });
});

// A ballot takes two flushes, so writes need a longer timeout than the default of 10 s, just as a removal does.
test('with the default requestTimeoutMs, a write fails if its quorum needs a disk whose flushes take 8 s', async () => {
  const { flushMs, nodes, run } = await start();
  flushMs.set('n3', 8_000);
  await run(nodes[1]!.close());
  expect((await run(nodes[0]!.set('new key', Uint8Array.of(1)))).outcome).not.toBe('applied');
});

test.each(['all voters', 'one remaining voter'])(
  'a removal succeeds if the flushes of %s take 8 s, and requestTimeoutMs allows for them',
  { tags: 'extended' },
  async (who) => {
    const { flushMs, change } = await start({ requestTimeoutMs: 60_000 });
    for (const id of who === 'all voters' ? IDS : ['n3']) flushMs.set(id, 8_000);
    expect(await change('n1', 'n3')).toMatchObject({ outcome: 'changed' });
  },
);

test('a delayed vote for an earlier probe does not count', () => {
  const harness = new Harness();
  const change = () => harness.request('n1', { type: 'changeMembers', target: votersOf('n1', 'n3') });
  const isVoteOfN3 = ({ from, message }: (typeof harness.mail)[number]) =>
    from === 'n3' && message.parts.some(({ type }) => type === 'accepted');
  const delayed: typeof harness.mail = [];
  const runUntilAnswered = (ref: number) => {
    for (let steps = 0; harness.answerTo(ref) === undefined; steps++) {
      expect(steps).toBeLessThan(2_000);
      for (const id of IDS) harness.flush(id);
      delayed.push(...harness.mail.filter(isVoteOfN3));
      harness.mail = harness.mail.filter((envelope) => !isVoteOfN3(envelope));
      if (harness.mail.length === 0) harness.wake('n1');
      else harness.deliver(harness.mail[0]!);
      if (harness.state('n1').change?.probe && ref !== first)
        for (const vote of delayed.splice(0)) harness.deliver(vote);
    }
    return harness.outcome(ref);
  };

  const first = change();
  expect(runUntilAnswered(first)).toBe('not-caught-up');
  expect(delayed).not.toEqual([]);
  harness.full.add('n3');
  expect(runUntilAnswered(change())).toBe('not-caught-up');
});

test.each([
  { boot: 'current', bootsAgo: 0, outcome: 'changed' },
  { boot: 'previous', bootsAgo: 1, outcome: 'not-caught-up' },
])('a removal ends as $outcome if a required vote is for a ballot of the $boot boot', ({ bootsAgo, outcome }) => {
  const harness = new Harness();
  harness.restart('n1');
  harness.settle();
  const ref = harness.request('n1', { type: 'changeMembers', target: votersOf('n1', 'n3') });

  const vote = harness.runUntil({ from: 'n3', type: 'accepted' });
  const parts = vote.message.parts.map((part) =>
    part.type === 'accepted' ? { ...part, ballot: { ...part.ballot, boot: part.ballot.boot - bootsAgo } } : part,
  );
  harness.deliver({ ...vote, message: { ...vote.message, parts } });
  harness.settle();

  harness.wake('n1', harness.now + harness.state('n1').settings.requestTimeoutMs);
  expect(harness.outcome(ref)).toBe(outcome);
});
