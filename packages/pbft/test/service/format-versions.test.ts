/** The rise to format version 5, and the version at which a new cluster runs its first call. */
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { Deployment, MEMBERS } from '../../sim/service/deployment.js';
import { SERVICE_VERSION } from '../../src/codec/limits.js';
import { testCluster } from '../../src/entry-points/service-testing.js';
import { FIRST_CALL_MS } from '../../src/service/format-upgrader.js';
import { defineService } from '../../src/service/replicated/definition.js';
import type { PbftMember } from '../../src/service/types.js';
import { virtualTime } from './virtual-time.js';

const counter = defineService({
  state: { count: 0 },
  commands: {
    addAndThrow(state): void {
      state.count++;
      throw new Error('refused');
    },
  },
  queries: { count: (state) => state.count },
});

/** A cluster whose log begins at version 3, as one on disk does. */
function newCluster() {
  const time = virtualTime(20);
  const { clock, run } = time;
  const deployment = new Deployment({}, 3);
  const [peers, clients] = [memoryNetwork(), memoryNetwork()];
  const members: PbftMember[] = [];
  let count = 0;
  const db = deployment.connect<typeof counter.commands, typeof counter.queries>(clients.join('c1'), clock);
  onTestFinished(async () => void (await run(Promise.all([db, ...members].map((each) => each.close())))));

  async function start(id: string, maxFormatVersion = SERVICE_VERSION): Promise<void> {
    const machine = { transport: peers.join(id), clientTransport: clients.join(id), storage: openMemory(), clock };
    members.push(await run(deployment.start(machine, { ...counter, maxFormatVersion })));
  }

  /** Resolves with whether a failed command was undone, and with the duration of its call. */
  async function fail(): Promise<{ isUndone: boolean; tookMs: number }> {
    const startMs = clock.now();
    await expect(db.call.addAndThrow()).rejects.toThrow('refused');
    const tookMs = clock.now() - startMs;

    const before = count;
    count = await db.query.count();
    return { isUndone: count === before, tookMs };
  }

  return { ...time, deployment, start, fail, versions: () => members.map((member) => member.formatVersion) };
}

test('the first call is a transaction even if no attempt in the background has succeeded yet', async () => {
  const { deployment, start, fail, run, pass } = newCluster();
  deployment.isConsentGiven = false;
  for (const id of MEMBERS) await start(id);
  await pass(7_000);

  deployment.isConsentGiven = true;
  const { isUndone, tookMs } = await run(fail());
  expect([isUndone, tookMs < 100]).toEqual([true, true]);
});

test('the first call waits for a founder that starts after it', async () => {
  const { start, fail, run, pass } = newCluster();
  for (const id of MEMBERS.slice(0, 3)) await start(id);
  await pass(3 * FIRST_CALL_MS);

  const call = fail();
  await pass(FIRST_CALL_MS / 2);
  await start('n4');
  expect((await run(call)).isUndone).toBe(true);
});

test('the wait for the last founder begins only once a quorum is running', async () => {
  const { start, fail, run, pass } = newCluster();
  for (const id of MEMBERS.slice(0, 2)) await start(id);
  const call = fail();
  await pass(2 * FIRST_CALL_MS);
  await start('n3');
  await pass(FIRST_CALL_MS / 2);
  await start('n4');
  expect((await run(call)).isUndone).toBe(true);
});

test('a founder that is down delays only the first call, and the version rises when it starts', async () => {
  const { start, fail, run, pass, versions } = newCluster();
  for (const id of MEMBERS.slice(0, 3)) await start(id);
  const first = await run(fail());
  expect([first.isUndone, Math.floor(first.tookMs / FIRST_CALL_MS)]).toEqual([false, 1]);
  expect((await run(fail())).tookMs).toBeLessThan(100);

  await start('n4');
  await pass(5_000);
  expect(versions()).toEqual([6, 6, 6, 6]);
  expect((await run(fail())).isUndone).toBe(true);
});

test('a founder that allows only version 4 holds the cluster there, without delaying the first call', async () => {
  const { start, fail, run, pass, versions } = newCluster();
  for (const id of MEMBERS) await start(id, id === 'n2' ? 4 : 5);
  const { isUndone, tookMs } = await run(fail());
  expect([isUndone, tookMs < 100]).toEqual([false, true]);
  await pass(5_000);
  expect(versions()).toEqual([4, 4, 4, 4]);
});

test('a new cluster with a founder that allows only version 5 runs its first call there, and stays there', async () => {
  const { start, fail, run, pass, versions } = newCluster();
  for (const id of MEMBERS) await start(id, id === 'n2' ? 5 : 6);
  expect((await run(fail())).isUndone).toBe(true);
  await pass(5_000);
  expect(versions()).toEqual([5, 5, 5, 5]);
});

test.each([
  [4, 1],
  [5, 0],
  [6, 0],
])(
  'at version %i, a failed command leaves the count %i, also after a state transfer and a restart',
  async (maxFormatVersion, step) => {
    const { clock, run, pass } = virtualTime(200);
    const options = { ...counter, accept: () => true, clock, maxFormatVersion, checkpointSlots: 2 };
    const cluster = await run(testCluster(options));
    onTestFinished(() => run(cluster.close()));
    const db = await cluster.connect();

    await run(cluster.crash('n4'));
    for (let i = 0; i < 7; i++) await expect(run(db.call.addAndThrow())).rejects.toThrow('refused');
    for (const id of ['n4', 'n2']) await run(cluster.restart(id));
    await pass(2_000);
    await expect(run(db.call.addAndThrow())).rejects.toThrow('refused');
    await pass(2_000);
    expect(MEMBERS.map(cluster.stateOf)).toEqual(MEMBERS.map(() => ({ count: 8 * step })));
  },
);

test('a cluster at version 4 rises once the last member allows it, and health names that member until then', async () => {
  const { clock, run, pass } = virtualTime(200);
  const cluster = await run(testCluster({ ...counter, accept: () => true, clock, maxFormatVersion: 4 }));
  onTestFinished(() => run(cluster.close()));
  const versions = () => MEMBERS.map((id) => cluster.member(id).formatVersion);

  for (const id of MEMBERS.slice(0, 3)) await run(cluster.restart(id, { maxFormatVersion: 5 }));
  await pass(1_000);
  const detail = expect.stringContaining('Format version 5 is not active: it lacks the consent of n4.');
  expect(cluster.member('n1').health().warnings).toEqual([{ code: 'format-upgrade-pending', detail }]);
  expect([versions(), cluster.member('n4').health().warnings]).toEqual([[4, 4, 4, 4], []]);

  await run(cluster.restart('n4', { maxFormatVersion: 5 }));
  await pass(1_000);
  expect([versions(), cluster.member('n1').health().warnings]).toEqual([[5, 5, 5, 5], []]);
});
