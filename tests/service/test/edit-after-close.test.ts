/** Members close while calls arrive, and start again with an edited command. No acknowledged call may change. */
import { MemoryStorage } from '@dsys/wal';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { PROTOCOL_NAMES, type Scenario, scenario } from './scenario.ts';
import { counter, IDS } from './virtual-cluster.ts';

const EDITED = { commands: { ...counter.commands, keep: (state, key) => void state.things.push({ key, tax: 25 }) } };
const ORIGINAL = {
  commands: { ...counter.commands, keep: (state, key) => void state.things.push({ key, tax: 20 }) },
  queries: { things: (state) => state.things },
};
const ORIGINAL_TAX = new Set([20]);

const ignore = () => undefined;
/** An observer of state checks that reports none. */
const SILENT = { onCheck: ignore };

function removeSideFiles() {
  const spy = vi.spyOn(MemoryStorage.prototype, 'sideFile').mockReturnValue(undefined);
  onTestFinished(() => spy.mockRestore());
}

/** Advances the time in small steps, and makes a call on a member in each. */
function caller(s: Scenario, id: string) {
  const db = s.member(id);
  const acknowledged: number[] = [];
  let calls = 0;

  async function callUntil(end: Promise<unknown>) {
    let hasEnded = false;
    const ended = end.finally(() => {
      hasEnded = true;
    });
    while (!hasEnded) {
      const key = calls++;
      db.call.keep(key).then(() => acknowledged.push(key), ignore);
      await s.clock.settle();
      s.clock.advance(1);
    }
    await ended;
  }

  const callFor = (ms: number) => callUntil(new Promise<void>((resolve) => s.clock.wakeAfter(ms, resolve)));
  return { acknowledged, callUntil, callFor };
}

const close = (s: Scenario, ids: string[]) => Promise.all(ids.map((id) => s.member(id).close()));

/** Starts members with the edit. Each that serves is asked for its state at once. */
async function startEdited(s: Scenario, ids: string[]) {
  const starts = ids.map((id) => s.start(id, EDITED).then((db) => db.query.things()));
  const outcomes = await s.run(Promise.allSettled(starts));
  return outcomes.map((outcome) => outcome.value ?? outcome.reason.cause?.code ?? outcome.reason);
}

const taxesOf = (things, keys: number[]) => new Set(keys.map((key) => things.find((each) => each.key === key)?.tax));

const checkIndexOf = (s: Scenario, id: string) => s.replica(id)!.registry().checkIndex;

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  describe('a closing member', () => {
    test('has a snapshot of each call that it acknowledged to the leader', async () => {
      const s = await scenario(protocol, ORIGINAL);
      const [leader, followers] = [s.leader(), s.followers()];
      const { acknowledged, callFor, callUntil } = caller(s, leader);
      await callFor(50);
      await callUntil(close(s, followers));
      await callUntil(close(s, [leader]));

      // The leader, which has answered the calls, is not there to contradict the followers.
      const states = await startEdited(s, followers);
      expect(states.map((things) => taxesOf(things, acknowledged))).toEqual([ORIGINAL_TAX, ORIGINAL_TAX]);
    });

    test.each([
      ['leader', 0],
      ['follower', 0],
      ['leader', 1],
      ['follower', 3],
    ])('keeps the calls on a %s if all close %i ms after the last', async (role, delayMs) => {
      const s = await scenario(protocol, ORIGINAL);
      const { acknowledged, callFor } = caller(s, role === 'leader' ? s.leader() : s.followers()[0]);
      await callFor(50);
      s.clock.advance(delayMs);
      const startMs = s.clock.now();
      await s.run(close(s, IDS));
      expect(s.clock.now() - startMs).toBeLessThanOrEqual(100);

      const states = await startEdited(s, IDS);
      expect(states.map((things) => taxesOf(things, acknowledged))).toEqual(IDS.map(() => ORIGINAL_TAX));
    });

    test('waits for an election timeout if its last call is never committed', async () => {
      const s = await scenario(protocol, { ...ORIGINAL, checkIntervalMs: 0 });
      const [leader, [follower, other]] = [s.leader(), s.followers()];
      s.faults.isLost = ({ from, to }) => from === follower || to === other;
      void s.member(leader).call.keep(1).catch(ignore);
      await s.advance(20);
      const startMs = s.clock.now();
      await s.run(close(s, [follower]));
      expect(s.clock.now() - startMs).toBeCloseTo(1_020, -2);
      expect(s.logs.filter((line) => line.includes('closing without a snapshot'))).toEqual([]);
    });

    test('refuses forwarded calls while it still leads', async () => {
      const s = await scenario(protocol, { ...ORIGINAL, checkIntervalMs: 0 });
      const [leader, [follower]] = [s.leader(), s.followers()];
      s.replica(leader)!.stop();
      const call = s.member(follower).with({ timeoutMs: 200 }).call.keep(1);
      await expect(s.run(call)).rejects.toMatchObject({ code: 'timeout' });
      expect(await s.run(s.member(follower).query.things())).toEqual([]);
    });
  });

  describe('a member that has missed calls', () => {
    async function afterMissedCall(options = {}) {
      const s = await scenario(protocol, { ...ORIGINAL, checkIntervalMs: 3_600_000, ...options });
      const [leader, [late, other]] = [s.leader(), s.followers()];
      await s.run(s.crash(late));
      await s.run(s.member(leader).call.keep(1));
      await s.advance(20);
      return { s, late, leader, other };
    }

    test.each([['has'], ['lacks']])('is repaired before it serves, if its storage %s digests', async (digests) => {
      if (digests === 'lacks') removeSideFiles();
      const { s, late } = await afterMissedCall();
      expect(await startEdited(s, [late])).toEqual([[{ key: 1, tax: 20 }]]);
      await s.advance(200);
      expect(s.health(late).warnings).toMatchObject([{ code: 'state-replaced' }]);
    });

    test('does not serve while only one other member is up, and is repaired once the third starts', async () => {
      const { s, late, other } = await afterMissedCall();
      await s.run(s.crash(other));
      const db = await s.run(s.start(late, EDITED));
      await expect(s.run(db.query.things())).rejects.toMatchObject({ code: 'diverged' });

      await s.run(s.start(other));
      await s.until(() => IDS.every((id) => s.health(id).ready));
      expect(await s.run(db.query.things())).toEqual([{ key: 1, tax: 20 }]);
    });

    test('takes no snapshot if it is closed before the verdict', async () => {
      const { s, late, leader, other } = await afterMissedCall();
      for (const id of [leader, other]) s.replica(id)!.checks.passTo(SILENT);
      const aborting = new AbortController();
      const { started } = s.startInBackground(late, { ...EDITED, signal: aborting.signal });
      await s.until(() => checkIndexOf(s, leader) > 0);
      aborting.abort();
      await expect(s.run(started)).rejects.toThrow('aborted');
      expect(s.logs.filter((line) => line.startsWith('wrote a snapshot'))).toEqual([]);
    });

    test('starts without delay after one check if its code is unchanged', async () => {
      const { s, late } = await afterMissedCall();
      const startMs = s.clock.now();
      await s.run(s.start(late));
      expect(s.replica(late)!.registry().checksums).toHaveLength(3);
      expect(s.clock.now() - startMs).toBeLessThan(200);
    });

    test('runs no check if one in its log covers the calls', async () => {
      const { s, late, leader } = await afterMissedCall();
      const { index } = await s.run(s.member(leader).checkState());
      await s.run(s.start(late));
      expect(checkIndexOf(s, late)).toBe(index);
    });

    test('runs no check if checkIntervalMs is 0', async () => {
      const { s, late } = await afterMissedCall({ checkIntervalMs: 0 });
      await s.run(s.start(late));
      expect(checkIndexOf(s, late)).toBe(0);
    });

    test('serves after three attempts if no other member reports', async () => {
      const { s, late, leader, other } = await afterMissedCall();
      const onCheck = vi.fn();
      for (const id of [leader, other]) s.replica(id)!.checks.passTo({ ...SILENT, onCheck });
      const startMs = s.clock.now();
      await s.run(s.start(late));
      expect(onCheck).toHaveBeenCalledTimes(2 * 3);
      expect(s.clock.now() - startMs).toBeCloseTo(3_400, -3);
    });
  });

  test('a member that has a digest of each call runs no check at its start', async () => {
    const s = await scenario(protocol, ORIGINAL);
    await s.run(s.member('n1').call.keep(1));
    await s.run(s.start('n1'));
    expect(checkIndexOf(s, 'n1')).toBe(0);
  });

  describe('if a majority has started with an edit, and only the third member has the digest', () => {
    async function afterEditOnFollowers() {
      const s = await scenario(protocol, ORIGINAL);
      const [leader, followers] = [s.leader(), s.followers()];
      await s.run(s.member(leader).call.keep(1));
      await s.run(Promise.all(IDS.map(s.crash)));
      await s.run(Promise.all(followers.map((id) => s.start(id, EDITED))));
      const states = () => s.run(Promise.all(IDS.map((id) => s.member(id).query.things())));
      return { s, leader, followers, states };
    }

    test('the third is refused in spite of their later checks, and the previous code restores the call', async () => {
      const { s, leader, followers, states } = await afterEditOnFollowers();
      await s.run(s.member(followers[0]).checkState());
      await expect(s.run(s.start(leader, EDITED))).rejects.toThrow(/"keep".*previous code/);

      await s.run(Promise.all(followers.map(s.crash)));
      await s.run(Promise.all(IDS.map((id) => s.start(id))));
      await s.until(() => IDS.every((id) => s.health(id).ready));
      expect(await states()).toEqual(IDS.map(() => [{ key: 1, tax: 20 }]));
    });

    test('the third keeps its state with the previous code, and can repair them', async () => {
      const { s, leader, followers, states } = await afterEditOnFollowers();
      const start = s.startInBackground(leader);
      await s.advance(5_000);
      expect(start.isReady).toBe(false);

      await s.run(Promise.all([s.member(followers[0]).repair({ from: leader }), start.started]));
      await s.until(() => s.health(leader).warnings.every(({ code }) => code !== 'repair-pending'));
      await s.until(() => IDS.every((id) => s.health(id).ready));
      expect(await states()).toEqual(IDS.map(() => [{ key: 1, tax: 20 }]));
    });
  });

  describe('if a follower has crashed, and the others have closed with a call in flight and started with an edit', () => {
    async function afterRefusal() {
      const s = await scenario(protocol, ORIGINAL);
      const [leader, [crashed, closed]] = [s.leader(), s.followers()];
      await s.run(s.member(leader).call.keep(1));
      await s.advance(200);
      await s.run(s.crash(crashed));
      s.faults.isLost = ({ from }) => from === closed;
      void s.member(leader).call.keep(2).catch(ignore);
      await s.advance(20);
      await s.run(close(s, [leader, closed]));
      s.heal();
      await startEdited(s, [leader, closed]);
      return { s, crashed, others: [leader, closed] };
    }

    test('all can return to the previous code if no call has run since', async () => {
      const { s, others } = await afterRefusal();
      await s.run(Promise.all(others.map(s.crash)));
      await s.run(Promise.all(IDS.map((id) => s.start(id))));
      await s.until(() => IDS.every((id) => s.health(id).ready));
      for (const id of IDS) expect(taxesOf(await s.run(s.member(id).query.things()), [1, 2])).toEqual(ORIGINAL_TAX);
    });

    test('the previous code is refused if it would change a new call, and the remedy keeps all calls', async () => {
      const { s, crashed, others } = await afterRefusal();
      await s.run(s.member(others[0]).call.keep(3));
      await s.run(s.member(others[0]).checkState());
      await s.run(Promise.all(others.map(s.crash)));
      const starts = others.map((id) => s.startInBackground(id).started);
      await expect(s.run(Promise.race(starts))).rejects.toThrow('gives a different state');

      await s.wipe(crashed);
      await s.run(Promise.all(others.map(s.crash)));
      for (const things of await startEdited(s, IDS)) expect(things.map(({ tax }) => tax)).toEqual([20, 25, 25]);
    });
  });

  test('a sole member runs no check at its start', async () => {
    removeSideFiles();
    const s = await scenario(protocol, { ...ORIGINAL, ids: ['n1'] });
    await s.run(s.member('n1').call.keep(1));
    await s.run(s.start('n1'));
    expect(checkIndexOf(s, 'n1')).toBe(0);
  });
});
