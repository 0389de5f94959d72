/** Honest members whose runtimes give different query results and error texts. */

import { FormatRange } from '@dsys/core/service/internal';
import { expect, onTestFinished, test } from 'vitest';
import { type PbftTestClusterOptions, testCluster } from '../../src/entry-points/service-testing.ts';
import { defineService } from '../../src/service/replicated/definition.ts';
import { virtualTime } from './virtual-time.ts';

const MEMBERS = ['n1', 'n2', 'n3', 'n4'];

const definitionIn = (zone: string) =>
  defineService({
    state: { count: 0 },
    commands: {
      add: (state) => ++state.count,
      stamp: () => zone,
      fail() {
        throw Object.assign(new Error(zone), { name: 'AssertionError', code: 'ERR_ASSERTION' });
      },
      render: (state, bytes: number) => new Uint8Array(bytes).fill(++state.count),
    },
    queries: { zone: () => zone, document: (_, bytes: number) => new Uint8Array(bytes) },
  });

async function start(zones: readonly string[], options: Partial<PbftTestClusterOptions> = {}) {
  const { clock, run, pass } = virtualTime(200);
  const cluster = await run(
    testCluster({ ...definitionIn(''), accept: () => true, clock, checkpointSlots: 2, ...options }),
  );
  onTestFinished(() => run(cluster.close()));
  for (const [i, zone] of zones.entries()) await run(cluster.restart(MEMBERS[i]!, definitionIn(zone)));
  const db = await cluster.connect();
  const expectStableCheckpoint = async () => {
    const { node } = cluster.member('n1');
    const { executed } = node.status();
    await run(db.call.add());
    expect(node.status().stable).toBeGreaterThanOrEqual(executed);
  };
  return { cluster, db, clock, run, pass, expectStableCheckpoint };
}

test('a differing query or error text affects only its own call, even in a bundle and with a member down', async () => {
  const { cluster, db, clock, run, expectStableCheckpoint } = await start(['a', 'b']);
  await run(db.call.add());
  await run(cluster.crash('n4'));
  const startMs = clock.now();
  const cause = { name: 'AssertionError', code: 'ERR_ASSERTION', message: expect.stringContaining('too few members') };
  expect(await run(Promise.allSettled([db.query.zone(), db.call.fail(), db.call.add()]))).toMatchObject([
    { reason: { name: 'NotApplied', code: 'rejected', message: expect.stringContaining('the members disagree') } },
    { reason: { name: 'CommandFailed', cause } },
    { value: 2 },
  ]);
  expect(clock.now() - startMs).toBeLessThan(1_000);
  await expectStableCheckpoint();
});

test('a query is repeated if its first results differ', async () => {
  let runs = 0;
  const queries = { zone: () => (++runs <= MEMBERS.length ? `${runs}` : 'UTC') };
  const { db, run } = await start([], { queries } as object);
  expect(await run(db.query.zone())).toBe('UTC');
});

test.each([
  { requestBytes: 100, problem: 'requestBytes of at least 257' },
  { requestBytes: 257, problem: 'does not order requests' },
])('health explains an upgrade that fails despite all consents: $problem', async ({ requestBytes, problem }) => {
  let isLost = false;
  const intercept = (_: unknown, deliver: () => void) => void (isLost || deliver());
  const { cluster, db, run, pass } = await start([], { maxFormatVersion: new FormatRange(3), requestBytes, intercept });
  await run(db.call.add());
  isLost = true;
  for (const id of MEMBERS) await run(cluster.restart(id, { maxFormatVersion: new FormatRange(4) }));
  await pass(5_200);
  const warning = { code: 'format-upgrade-pending', detail: expect.stringContaining(problem) };
  expect(cluster.member('n4').health().warnings).toContainEqual(warning);
});

test('a command whose result differs runs once, and its error and health name the cause', async () => {
  const { cluster, db, run } = await start(['a', 'b', 'c'], { checkpointSlots: 3 });
  await expect(run(db.call.stamp())).rejects.toMatchObject({
    name: 'OutcomeUnknown',
    message: expect.stringContaining('the members disagree'),
  });
  const member = cluster.member('n1');
  expect(member.node.status().executed).toBe(3); // The first slots hold the upgrade and the client's probe.
  expect(member.health().reasons).toEqual([
    { code: 'state-diverged', detail: expect.stringContaining('results of commands') },
  ]);
});

test('a cluster upgrades only once every member consents, and health names the missing one', async () => {
  const { cluster, db, run, pass } = await start([], { maxFormatVersion: new FormatRange(3) });
  await run(db.call.add());
  const versions = () => MEMBERS.map((id) => cluster.member(id).formatVersion);
  for (const id of MEMBERS.slice(0, 3)) await run(cluster.restart(id, { maxFormatVersion: new FormatRange(4) }));
  await pass(1_000);
  expect(versions()).toEqual([3, 3, 3, 3]);
  const warning = { code: 'format-upgrade-pending', detail: expect.stringContaining('consent of n4.') };
  expect(cluster.member('n1').health().warnings).toEqual([warning]);
  await run(cluster.restart('n4', { maxFormatVersion: new FormatRange(4) }));
  expect(cluster.member('n1').health().warnings).toEqual([]);
  await run(cluster.restart('n2', { maxFormatVersion: new FormatRange(3) }));
  await pass(1_000);
  expect(versions()).toEqual([4, 4, 4, 4]);
  await expect(run(cluster.restart('n2', { maxFormatVersion: 7 }))).rejects.toThrow('maxFormatVersion');
});

test.each([3, 4])(
  'at version %i, 40 concurrent results of 200 kB all arrive',
  { tags: 'extended' },
  async (version) => {
    const { db, run } = await start([], { maxFormatVersion: new FormatRange(version), checkpointSlots: 128 });
    await run(db.call.add());
    for (const fetch of [db.query.document, db.call.render, db.call.render]) {
      const results = await run(Promise.all(Array.from({ length: 40 }, () => fetch(200_000))));
      expect(results.map(({ length }) => length)).toEqual(new Array(40).fill(200_000));
    }
    expect(await run(db.call.add())).toBe(82);
  },
);
