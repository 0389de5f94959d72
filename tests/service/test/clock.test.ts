import type { CommandContext } from '@dsys/core/service';
import { describe, expect, test } from 'vitest';
import { PROTOCOL_NAMES, type Scenario, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

const DAY_MS = 86_400_000;

const commands = {
  context(this: CommandContext, state: { things: unknown[] }) {
    state.things.push([this.now, this.clockEpoch]);
    return [this.now, this.clockEpoch];
  },
};

const warnings = (s: Scenario, id: string) => s.health(id).warnings.filter(({ code }) => code === 'clock-ahead');

/** Runs one command while the leader's clock is ahead, and then corrects the clock. Returns the command's time. */
async function callWithClockAhead(s: Scenario, aheadMs: number): Promise<number> {
  const leader = s.leader();
  s.faults.wallOffsetMs[leader] = aheadMs;
  const [now] = await s.run(s.member(leader).call.context());
  s.faults.wallOffsetMs[leader] = 0;
  return now!;
}

describe.each(PROTOCOL_NAMES)('a wrong clock on %s', (protocol) => {
  test('every member warns until resetClock, which a replay and a snapshot preserve', async () => {
    const s = await scenario(protocol, { commands });
    const future = await callWithClockAhead(s, 365 * DAY_MS);
    await s.advance(1_000);
    const [replaying, restoring] = s.followers() as [string, string];
    expect(await s.run(s.member(replaying).call.context())).toEqual([future, 0]);
    const detail = expect.stringMatching(/365 days ahead.*resetClock\(\).*dsys raft reset-clock/);
    for (const id of IDS) expect(warnings(s, id)).toEqual([{ code: 'clock-ahead', detail }]);

    const reset = await s.run(s.member(replaying).resetClock());
    expect(reset).toEqual({ now: expect.closeTo(s.clock.wallNow(), -3), clockEpoch: 1 });
    expect(await s.run(s.member(restoring).call.context())).toEqual([expect.closeTo(s.clock.wallNow(), -3), 1]);
    s.member(restoring).node.takeSnapshot();
    await s.advance(100);
    for (const id of [replaying, restoring]) await s.run(s.start(id));
    await s.run(s.member(replaying).call.context());
    const [first, ...others] = await s.run(Promise.all(IDS.map((id) => s.member(id).read(({ things }) => things))));
    expect(others).toEqual([first, first]);
    expect(IDS.flatMap((id) => warnings(s, id))).toEqual([]);
  });

  test('this.now does not decrease under a leader whose clock is behind', async () => {
    const s = await scenario(protocol, { ids: ['n1'], commands });
    const before = await callWithClockAhead(s, 0);
    expect(await callWithClockAhead(s, -DAY_MS)).toBe(before);
  });

  test('a state check under a leader whose clock is behind does not reset this.now', async () => {
    const s = await scenario(protocol, { ids: ['n1'], commands });
    const before = await callWithClockAhead(s, DAY_MS);
    expect(await s.run(s.replica('n1').trySystem({ type: 'check' }))).toBe(true);
    expect(await callWithClockAhead(s, 0)).toBe(before);
  });
});

test.each([
  [60_000, null],
  [90_000, '90 seconds'],
  [3_600_000, '60 minutes'],
  [9 * 3_600_000, '9 hours'],
])('if this.now is %i ms ahead, the warning is %j', async (aheadMs, duration) => {
  const s = await scenario('Raft', { ids: ['n1'], commands });
  await callWithClockAhead(s, aheadMs);
  expect(warnings(s, 'n1').map(({ detail }) => /is (\d+ \w+) ahead/.exec(detail)![1])[0] ?? null).toBe(duration);
});

test('a custom state machine has no clock to warn about or to reset', async () => {
  const stateMachine = { apply: () => [], async *snapshot() {}, async restore() {} };
  const s = await scenario('Raft', { ids: ['n1'], state: undefined, commands: undefined, stateMachine });
  s.faults.wallOffsetMs.n1 = -DAY_MS;
  expect(warnings(s, 'n1')).toEqual([]);
  await expect(s.run(s.member('n1').resetClock())).rejects.toThrow('requires the commands option');
});
