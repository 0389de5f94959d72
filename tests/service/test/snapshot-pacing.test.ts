import { describe, expect, test } from 'vitest';
import { customPayload } from '../../../packages/core/src/replicated/log-format.ts';
import { deadlineIn } from '../../../packages/core/src/service/deadline.ts';
import { customMachine } from './custom-machine.ts';
import { gate, PROTOCOL_NAMES, scenario } from './scenario.ts';

const MIB = 2 ** 20;

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  /** The log has outrun the leader's snapshot, and a follower's write is waiting. */
  async function outrun() {
    const [progress, end] = [gate(), gate()];
    const machine = customMachine({
      async *snapshot() {
        await progress.opened;
        yield new Uint8Array(MIB);
        await end.opened;
      },
    });
    const s = await scenario(protocol, { ...machine, nodeOptions: { snapshotAfterBytes: MIB } });
    const [leader, follower] = [s.leader(), s.followers()[0]];
    s.member(leader).node.takeSnapshot();
    await s.advance(20);
    for (let i = 0; i < 2; i++) await s.run(s.member(leader).propose(new Uint8Array(MIB / 2)));

    let isApplied = false;
    s.member(follower)
      .propose(Uint8Array.of(1))
      .then(() => (isApplied = true));
    await s.advance(60);
    expect(isApplied).toBe(false);
    return { s, leader, follower, progress, end, isApplied: () => isApplied };
  }

  test.each([
    ['the snapshot progresses', ({ progress }) => progress.open()],
    [
      'a system entry follows it',
      ({ s, follower }) => s.replica(follower).trySystem({ type: 'cancelRepair', repairIndex: 0 }),
    ],
    [
      'an internal call, such as a lease checkpoint, follows it',
      ({ s, leader }) =>
        s
          .replica(leader)
          .caller.call(customPayload(Uint8Array.of(2)), deadlineIn(s.clock, 1_000), { isInternal: true }),
    ],
  ])('a write that outruns a snapshot waits until %s', async (_, trigger) => {
    const context = await outrun();
    const { s, progress, end, isApplied } = context;
    let isDone = false;
    void Promise.resolve(trigger(context)).then(() => (isDone = true));
    await s.advance(60);
    const outcome = [isApplied(), isDone];
    progress.open();
    end.open();
    expect(outcome).toEqual([true, true]);
  });

  test('members with a custom state machine take their snapshots at different entries', async () => {
    const s = await scenario(protocol, { ...customMachine(), nodeOptions: { snapshotAfterEntries: 60 } });
    for (let i = 0; i < 60; i++) await s.run(s.member(s.leader()).propose(Uint8Array.of(i)));
    expect(new Set(['n1', 'n2', 'n3'].map((id) => s.member(id).node.status().snapshotIndex)).size).toBe(3);
  });
});
