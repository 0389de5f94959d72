/** The rules of each format version, and the rise from one to the next. */

import { FormatRange } from '@dsys/core/service/internal';
import { expect, onTestFinished, test } from 'vitest';
import { MEMBERS } from '../../sim/service/deployment.ts';
import { testCluster } from '../../src/entry-points/service-testing.ts';
import { defineService } from '../../src/service/replicated/definition.ts';
import { virtualTime } from './virtual-time.ts';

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

test.each([
  [4, 1],
  [5, 0],
  [6, 0],
])(
  'at version %i, a failed command leaves the count %i, also after a state transfer and a restart',
  async (version, step) => {
    const { clock, run, pass } = virtualTime(200);
    const options = {
      ...counter,
      accept: () => true,
      clock,
      maxFormatVersion: new FormatRange(version),
      checkpointSlots: 2,
    };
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
  const cluster = await run(
    testCluster({ ...counter, accept: () => true, clock, maxFormatVersion: new FormatRange(4) }),
  );
  onTestFinished(() => run(cluster.close()));
  const versions = () => MEMBERS.map((id) => cluster.member(id).formatVersion);
  await expect(run((await cluster.connect()).call.addAndThrow())).rejects.toThrow('refused');

  for (const id of MEMBERS.slice(0, 3)) await run(cluster.restart(id, { maxFormatVersion: new FormatRange(5) }));
  await pass(1_000);
  const detail = expect.stringContaining('Format version 5 is not active: it lacks the consent of n4.');
  expect(cluster.member('n1').health().warnings).toEqual([{ code: 'format-upgrade-pending', detail }]);
  expect([versions(), cluster.member('n4').health().warnings]).toEqual([[4, 4, 4, 4], []]);

  await run(cluster.restart('n4', { maxFormatVersion: new FormatRange(5) }));
  await pass(1_000);
  expect([versions(), cluster.member('n1').health().warnings]).toEqual([[5, 5, 5, 5], []]);
});

test('a member that is cut off gives no consent, as on a real network', async () => {
  const { clock, run, pass } = virtualTime(200);
  const cluster = await run(
    testCluster({ ...counter, accept: () => true, clock, maxFormatVersion: new FormatRange(5) }),
  );
  onTestFinished(() => run(cluster.close()));
  const versions = () => MEMBERS.map((id) => cluster.member(id).formatVersion);

  cluster.partition('n4');
  for (const id of MEMBERS) await run(cluster.restart(id, { maxFormatVersion: 6 }));
  await pass(1_000);
  expect(versions()).not.toContain(6);

  cluster.heal();
  await pass(5_000);
  expect(versions()).toEqual([6, 6, 6, 6]);
});

test('a test cluster orders its upgrade before it resolves, even if intercept drops every frame', async () => {
  const { clock, run } = virtualTime();
  const cluster = await run(testCluster({ ...counter, accept: () => true, clock, intercept() {} }));
  onTestFinished(() => run(cluster.close()));
  for (const member of MEMBERS.map(cluster.member)) {
    expect([member.formatVersion, member.node.status().executed, member.health().ready]).toEqual([6, 1, true]);
  }
});

test('a test cluster refuses a requestBytes that its upgrade would exceed', async () => {
  await expect(testCluster({ ...counter, accept: () => true, requestBytes: 256 })).rejects.toThrow('at least 257');
});

test.each([3, 4, 5])('maxFormatVersion: %i is rejected with the remedy', async (maxFormatVersion) => {
  await expect(testCluster({ ...counter, accept: () => true, maxFormatVersion })).rejects.toMatchObject({
    code: 'bad-option',
    message: expect.stringMatching(/^maxFormatVersion must be at least 6 \(remove the option/),
  });
});
