/** The wait for a witness, and the checks that it starts. */
import { expect, test, vi } from 'vitest';
import { WitnessWait } from '../../../../src/service/divergence/replay/replay-witness.ts';
import { StartingCheck } from '../../../../src/service/divergence/replay/starting-check.ts';
import { peers, registryOf, scriptedNetwork } from '../../fakes.ts';

const AGREEING = ['n1', 'n2'];

/** n1 has replayed the call at index 4 without a digest, and has agreed with n2 in the check at index 5. */
function waitingMember(serving: string[]) {
  const view = { type: 'view', clusterId: 'x', lastIndex: 5, members: [] };
  const { clock, sender } = scriptedNetwork(({ to }) => ({ ...view, isReady: serving.includes(to) }));
  const checksums = AGREEING.map((id) => ({ id, checksum: 'a', standing: 'copy' }));
  const registry = { ...registryOf({}), checkIndex: 5, checksums };
  const quarantine = { agreedAt: 5, isExcluded: false, provenance: { confirmedAt: 0 } };
  const stateCheck = { hasMissedCheck: false, pendingCheck: undefined, reportTimeoutMs: 2_000 };
  const objections = { senders: new Set(), latestAtMs: 0, receive: vi.fn(), send: vi.fn() };
  const checkTimes: number[] = [];
  const context = {
    id: 'n1',
    clock,
    machine: { registry },
    node: { status: () => ({ members: { voters: peers('n1', 'n2', 'n3'), learners: [] } }) },
    quarantine,
    registry: () => registry,
    sender,
    settings: {},
    signal: sender.signal,
    trySystem: vi.fn(async () => checkTimes.push(clock.now()) > 0),
  };
  const journal = { unverified: { first: 4, last: 4 } };
  const waits = { expecting: vi.fn(), waitingFor: vi.fn() };
  const check = new StartingCheck(context as never, { journal, replay: {} } as never);
  const wait = new WitnessWait(context as never, { check, objections, stateCheck, waits } as never);

  /** Repeats the attempts for a time, and returns when the member may serve, or null. */
  async function runFor(ms: number): Promise<number | null> {
    let servedAtMs: number | null = null;
    const endMs = clock.now() + ms;
    void (async () => {
      while (servedAtMs === null && clock.now() < endMs) if (await wait.attempt()) servedAtMs = clock.now();
    })();
    for (await clock.settle(); clock.now() < endMs; await clock.settle()) clock.advance(50);
    return servedAtMs;
  }

  return { checkTimes, clock, context, journal, objections, quarantine, registry, runFor, stateCheck, wait, waits };
}

test('a peer that serves but has not reported causes checks, with growing pauses', async () => {
  const { checkTimes, runFor } = waitingMember(['n3']);
  expect(await runFor(6_000)).toBeNull();
  expect(checkTimes).toEqual([0, 250, 1_250, 3_250, 5_250]);
});

test('a peer that is still starting causes no check and no warning', async () => {
  const { checkTimes, runFor, waits } = waitingMember([]);
  await runFor(500);
  expect([checkTimes, waits.waitingFor.mock.calls]).toEqual([[], []]);
  expect(waits.expecting).toHaveBeenCalledWith(expect.stringContaining('all voters'));
});

test.each(['missed', 'suspect'])('a member whose own report is %s starts a check', async (kind) => {
  const { checkTimes, registry, runFor, stateCheck } = waitingMember([]);
  if (kind === 'missed') stateCheck.hasMissedCheck = true;
  if (kind === 'suspect') registry.checksums[0].standing = 'suspect';
  await runFor(100);
  expect(checkTimes).toEqual([0]);
});

test('no check starts while the member hashes, and the pause begins after its own hash', async () => {
  const { checkTimes, clock, context, runFor, stateCheck } = waitingMember(['n3']);
  function hashFor(ms: number): void {
    stateCheck.pendingCheck = new Promise((resolve) => clock.wakeAfter(ms, resolve)).then(() => {
      stateCheck.pendingCheck = undefined;
    });
  }
  hashFor(1_020);
  context.trySystem.mockImplementationOnce(async () => {
    checkTimes.push(clock.now());
    await null;
    hashFor(3_000);
  });
  await runFor(5_000);
  expect(checkTimes.map((ms) => Math.floor(ms / 100))).toEqual([10, 43]);
});

test.each([
  ['before the call', 3, true],
  ['after the call', 5, false],
])('after a repair that has chosen this state %s, at index %i, the wait is due: %s', (_, index, expected) => {
  const { registry, wait } = waitingMember([]);
  Object.assign(registry, { repair: { index } });
  expect(wait.isDue).toBe(expected);
});

test('the wait remains due during a repair in which the member has not agreed yet', () => {
  const { registry, wait } = waitingMember([]);
  Object.assign(registry, { repair: { index: 6 } });
  expect(wait.isDue).toBe(true);
});

test('the reports of a check that the member has not hashed do not make a serving peer count', async () => {
  const { registry, runFor } = waitingMember(['n2']);
  registry.checkIndex = 8;
  expect(await runFor(100)).toBeNull();
});

test('a member that is excluded while it asks its peers does not serve', async () => {
  const { quarantine, wait } = waitingMember(['n2']);
  const attempt = wait.attempt();
  quarantine.isExcluded = true;
  expect(await attempt).toBe(false);
});

test('no wait is due for a member that has all digests, or no peers', () => {
  const verified = waitingMember([]);
  verified.journal.unverified = null;
  const sole = waitingMember([]);
  sole.context.node.status = () => ({ members: { voters: peers('n1'), learners: [] } });
  expect([verified.wait.isDue, sole.wait.isDue]).toEqual([false, false]);
});

test('a member serves next to a peer that does, if no check has had a majority', async () => {
  const { quarantine, runFor } = waitingMember(['n3']);
  quarantine.agreedAt = 0;
  expect(await runFor(100)).toBe(0);
});

test.each([
  ['independent', true],
  ['suspect', false],
])('a differing report with the standing %s is an objection: %s', async (standing, isObjection) => {
  const { objections, registry, runFor } = waitingMember([]);
  registry.checksums.push({ id: 'n3', checksum: 'b', standing });
  await runFor(100);
  expect(objections.receive.mock.calls.length > 0).toBe(isObjection);
});

test('a peer that serves another state is an objector, and causes no check', async () => {
  const { checkTimes, objections, registry, runFor } = waitingMember(['n3']);
  registry.checksums.push({ id: 'n3', checksum: 'b', standing: 'independent' });
  expect([await runFor(100), checkTimes]).toEqual([null, []]);
  expect(objections.receive).toHaveBeenCalledWith('n3');
});

test('only an objection contests the replay, and its repetitions do not overlap', async () => {
  const { objections, quarantine, runFor } = waitingMember([]);
  await runFor(100);
  expect(quarantine.isReplayContested).toBe(false);

  objections.senders.add('n3');
  objections.send.mockReturnValue(new Promise(() => undefined));
  await runFor(500);
  expect([quarantine.isReplayContested, objections.send.mock.calls.length]).toEqual([true, 1]);
});

test('no second check starts while the first waits for its commit', async () => {
  const { context, runFor } = waitingMember(['n3']);
  context.trySystem.mockReturnValue(new Promise(() => undefined));
  await runFor(500);
  expect(context.trySystem).toHaveBeenCalledOnce();
});
