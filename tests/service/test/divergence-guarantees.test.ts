/** A wrong state is never served, never outvotes a correct one, and does not replace the log that can rebuild it. */
import { expect, test } from 'vitest';
import { encodeCall } from '../../../packages/core/src/replicated/log-format.ts';
import { deadlineIn } from '../../../packages/core/src/service/deadline.ts';
import { gate, scenario } from './scenario.ts';
import { counter } from './virtual-cluster.ts';

const withAdd = (add: typeof counter.commands.add) => ({ commands: { ...counter.commands, add } });
const EDITED = withAdd((state, n) => (state.count += n + 5));

/** Starts a cluster that n1 leads, and in which n3 runs an edited `add`. Repairs wait for `heal`. */
async function withEditedMember(options: object = {}) {
  const s = await scenario('Raft', { isStarted: false, checkIntervalMs: 200, ...options });
  const start = (id: string) => s.start(id, id === 'n3' ? EDITED : {});
  await s.run(Promise.all(['n1', 'n2', 'n3'].map(start)));
  if (s.leader() !== 'n1') await s.run(s.member(s.leader()).node.transferLeadership('n1'));
  await s.until(() => s.member('n3').leader === 'n1');
  s.faults.isLost = ({ channel }) => channel === 'repair';
  return {
    ...s,
    add: (n: number) => s.run(s.member('n1').call.add(n)),
    isExcluded: (id: string) => s.health(id).reasons.some(({ code }) => code === 'excluded'),
  };
}

/** Lets n1 and n2 run a command and report the next check, while n3 receives nothing but keeps its leader. */
async function withMissedReports(options: object = {}) {
  const s = await withEditedMember({ nodeOptions: { electionTimeoutMs: { min: 1_500, max: 2_000 } }, ...options });
  s.faults.isLost = ({ to }) => to === 'n3';
  await s.add(10);
  await s.advance(500);
  return {
    ...s,
    reconnect() {
      s.faults.isLost = ({ channel }) => channel === 'repair';
    },
  };
}

test('core C37: a call that follows the reports of a majority in one batch of entries gets no result', async () => {
  const s = await withMissedReports();
  const call = s.member('n3').call.add(1);
  await s.advance(20);
  s.reconnect();
  await expect(s.run(call)).rejects.toMatchObject({ name: 'OutcomeUnknown', code: 'diverged' });
});

test('reads that wait for a time slice when the member is outvoted do not run', async () => {
  let slowRead = (): unknown => null;
  const s = await withMissedReports({ queries: { count: () => slowRead() } });
  slowRead = () => {
    s.clock.stall(10);
    return s.isExcluded('n3') ? 'ran while excluded' : 'ran';
  };
  const { query } = s.member('n3').with({ stale: true, timeoutMs: 1_000 });
  const reads = Array.from({ length: 50 }, () => query.count().catch(() => 'rejected'));
  s.reconnect();
  await s.run(s.member('n1').members.list());
  await s.add(0);
  expect([...new Set(await s.run(Promise.all(reads)))]).toEqual(['ran', 'rejected']);
});

test('an excluded member does not help a second wrong member to outvote the correct one', async () => {
  const s = await withEditedMember();
  // After `add(10)` and `add(1)`, n2 and n3 both count 21.
  await s.run(
    s.start(
      'n2',
      withAdd((state, n) => (state.count += n === 1 ? 11 : n)),
    ),
  );
  await s.add(10);
  await s.until(() => s.isExcluded('n3'));
  await s.add(1);
  await s.advance(1_000);
  expect(s.health('n1').reasons).toMatchObject([{ detail: expect.stringContaining('no state has a majority') }]);
});

test('core C38: a repaired member stays excluded, also on disk, until a snapshot of the repaired state is durable', async () => {
  const s = await withEditedMember();
  await s.add(10);
  await s.until(() => s.isExcluded('n3'));
  const { snapshots } = s.storage('n3');
  const hasMarker = async () => (await snapshots.list()).some(({ name }) => name.startsWith('excluded'));
  const create = snapshots.create.bind(snapshots);
  const disk = gate();
  let isWriting = false;
  snapshots.create = async (name) => {
    if (!name.startsWith('taken')) return create(name);
    isWriting = true;
    await disk.opened;
    return create(name);
  };
  s.heal();
  await s.until(() => isWriting);
  await s.advance(300);
  const whileWriting = [s.isExcluded('n3'), await hasMarker()];
  disk.open();
  await s.until(() => !s.isExcluded('n3'));
  expect([whileWriting, await hasMarker()]).toEqual([[true, true], false]);
});

test('core C39: an edited replay takes no snapshot before its check, so the previous code still starts', async () => {
  const s = await scenario('Raft', { ids: ['n1'], checkIntervalMs: 200 });
  // Raft applies 4,096 entries at a time, and then finds a snapshot due. The caller makes an entry of each call.
  const add = () => s.replica('n1').caller.call(encodeCall('add', [1]), deadlineIn(s.clock, 30_000));
  await s.run(Promise.all(Array.from({ length: 4_300 }, add)));
  await s.advance(500);
  // The replay is slow, so that a snapshot would be durable before it reaches the check.
  const slow = withAdd((state, n) => {
    s.clock.stall(1);
    return EDITED.commands.add(state, n);
  });
  const edited = s.start('n1', { ...slow, nodeOptions: { snapshotAfterBytes: 4_096, limits: { applyBytes: 256 } } });
  await expect(s.run(edited)).rejects.toMatchObject({ cause: { code: 'replay-mismatch' } });
  await s.run(s.start('n1'));
  expect(await s.run(s.member('n1').query.count())).toBe(4_300);
});

test('a member that was outvoted before it could report is still excluded after a crash, and is repaired', async () => {
  const s = await withEditedMember();
  s.faults.isLost = ({ from, channel }) => from === 'n3' && channel !== 'log';
  await s.add(10);
  await s.until(() => s.logs.some((line) => line.includes('stored the exclusion')));
  const { started } = s.startInBackground('n3', EDITED);
  await s.advance(300);
  expect(s.isExcluded('n3')).toBe(true);
  s.heal();
  expect(await s.run((await s.run(started)).query.count())).toBe(10);
});
