/** A new cluster's first call waits for one bounded round of level negotiation, and so is already a transaction. */
import { FORMAT_LEVEL } from '@dsys/core/service/internal';
import { describe, expect, test } from 'vitest';
import { MIN_FORMAT_LEVEL as FLOOR } from '../../../packages/core/src/replicated/format-level.js';
import { FIRST_CALL_MS, MAX_FIRST_CALL_MS } from '../../../packages/core/src/service/member/first-call.js';
import { holdLevel } from './old-level.js';
import { PROTOCOL_NAMES, RequestFailed, type Scenario, scenario } from './scenario.js';
import { IDS, PROTOCOLS, virtualCluster } from './virtual-cluster.js';

const HELD = { maxFormatLevel: FLOOR };
/** Longer than a call takes that does not wait for a member. */
const PROMPT_MS = 100;

/** Makes a call, and resolves with the level at which `id` ran it, and with its duration. */
async function timed(s: Scenario, id: string, call: () => Promise<unknown> = () => s.member(id).call.add(1)) {
  const startMs = s.clock.now();
  const { runner, machine } = s.replica(id);
  const run = runner!.run.bind(runner);
  const level = new Promise<number>((resolve) => {
    runner!.run = (...args) => {
      resolve(machine.formatLevel);
      return run(...args);
    };
  });
  await call();
  return { level: await level, tookMs: s.clock.now() - startMs };
}

/** Makes the level requests to these members fail, so that the cluster cannot rise in the background. */
function silence(s: Scenario, ids: readonly string[]): void {
  s.faults.intercept = ({ type, to }, deliver) =>
    type === 'level' && ids.includes(to) ? Promise.reject(new RequestFailed('lost', 'no response')) : deliver();
}

test.each(PROTOCOLS)('the first call of a test cluster on %s changes nothing if it throws', async (_, testCluster) => {
  const { member, run } = await virtualCluster(testCluster);
  await expect(run(member('n2').call.addThenThrow())).rejects.toThrow('out of stock');
  expect(await run(member('n1').query.count())).toBe(0);
});

describe.each(PROTOCOL_NAMES)('the first call on %s', (protocol) => {
  /** Starts a cluster that could rise now, but whose next round in the background is seconds away. */
  async function unraisedCluster() {
    const s = await scenario(protocol, { isStarted: false });
    silence(s, IDS);
    await s.run(Promise.all(IDS.map((id) => s.start(id))));
    await s.advance(4_000);
    silence(s, []);
    expect(s.replica('n1').machine.formatLevel).toBe(FLOOR);
    return s;
  }

  /** A cluster is created only while all founders run. Here n3 crashes before it has received the log. */
  async function withoutLastFounder() {
    const s = await scenario(protocol, { isStarted: false });
    s.isolate('n3');
    s.startInBackground('n3');
    await s.run(Promise.all([s.start('n1'), s.start('n2')]));
    await s.run(s.crash('n3'));
    s.heal();
    return s;
  }

  test.each(['leader', 'follower', 'client'])('runs at the newest level if it is made on a %s', async (caller) => {
    const s = await unraisedCluster();
    const id = caller === 'leader' ? s.leader() : s.followers()[0]!;
    const db = caller === 'client' ? await s.connect() : s.member(id);
    const { level, tookMs } = await s.run(timed(s, id, () => db.call.add(1)));
    expect([level, tookMs < PROMPT_MS]).toEqual([FORMAT_LEVEL, true]);
  });

  test.each([[['n1']], [IDS]])(
    'runs at the newest level if each of %j calls as soon as it has started',
    async (ids) => {
      const s = await scenario(protocol, { ids, isStarted: false });
      const calls = await s.run(Promise.all(ids.map((id) => s.start(id).then(() => timed(s, id)))));
      expect(calls.map(({ level }) => level)).toEqual(ids.map(() => FORMAT_LEVEL));
    },
  );

  test.each([
    ['changes nothing', {}, 0],
    ['changes nothing under maxFormatLevel', HELD, 0],
  ])('%s if it throws', async (_, options, expected) => {
    const s = await scenario(protocol, options);
    await expect(s.run(s.member('n1').call.addThenThrow())).rejects.toThrow('out of stock');
    expect(await s.run(s.member('n1').query.count())).toBe(expected);
  });

  test('waits for a founder that starts after it, and the waiting calls keep their order', async () => {
    const s = await withoutLastFounder();
    await s.advance(3 * FIRST_CALL_MS);
    const db = s.member(s.leader());
    const first = timed(s, db.id);
    await s.advance(FIRST_CALL_MS / 4);
    const later = [db.call.add(10), s.advance(20).then(() => db.call.add(100))];
    await s.advance(FIRST_CALL_MS / 4);
    await s.run(s.start('n3'));
    expect((await s.run(first)).level).toBe(FORMAT_LEVEL);
    expect(await s.run(Promise.all(later))).toEqual([11, 111]);
  });

  test('waits again on a new leader, and runs once', async () => {
    const s = await withoutLastFounder();
    const [leader, follower] = [s.leader(), s.leader() === 'n1' ? 'n2' : 'n1'];
    const first = timed(s, leader);
    await s.advance(FIRST_CALL_MS / 2);
    await s.run(s.member(leader).node.transferLeadership(follower));
    await s.advance(FIRST_CALL_MS * 0.6);
    await s.run(s.start('n3'));
    expect((await s.run(first)).level).toBe(FORMAT_LEVEL);
    expect(await s.run(s.member('n3').call.add(1))).toBe(2);
  });

  test('runs at the floor after a bounded wait if a founder is down, and later calls do not wait', async () => {
    const s = await withoutLastFounder();
    const { level, tookMs } = await s.run(timed(s, 'n1'));
    expect([level, Math.floor(tookMs / PROMPT_MS)]).toEqual([FLOOR, FIRST_CALL_MS / PROMPT_MS]);
    expect((await s.run(timed(s, 'n2'))).tookMs).toBeLessThan(PROMPT_MS);

    await s.run(s.start('n3'));
    await s.until(() => s.replica('n1').machine.formatLevel === FORMAT_LEVEL);
  });

  test('waits longer, but not for ever, for a founder that answers and has yet to join', async () => {
    const s = await withoutLastFounder();
    s.isolate('n3');
    s.startInBackground('n3');
    const { level, tookMs } = await s.run(timed(s, 'n1'));
    expect([level, Math.floor(tookMs / PROMPT_MS)]).toEqual([FLOOR, MAX_FIRST_CALL_MS / PROMPT_MS]);
  });

  test('does not wait if a founder runs an older release', async () => {
    const s = await unraisedCluster();
    holdLevel(s, s.followers().slice(1), FLOOR, FLOOR);
    const { level, tookMs } = await s.run(timed(s, s.leader()));
    expect([level, tookMs < PROMPT_MS]).toEqual([FLOOR, true]);
  });

  test('does not wait if maxFormatLevel holds the level', async () => {
    const s = await scenario(protocol, HELD);
    const { level, tookMs } = await s.run(timed(s, 'n1'));
    expect([level, tookMs < PROMPT_MS]).toEqual([FLOOR, true]);
  });

  test('runs at the newest level if the cluster was closed before it had risen', async () => {
    const s = await unraisedCluster();
    silence(s, IDS);
    await s.run(Promise.all(IDS.map((id) => s.member(id).close())));
    await s.run(Promise.all(IDS.map((id) => s.start(id))));
    await s.advance(4_000);
    silence(s, []);
    expect((await s.run(timed(s, 'n1'))).level).toBe(FORMAT_LEVEL);
  });

  test.each(['crash', 'close'])(
    'after a %s, an existing cluster does not wait for a member that is down',
    async (how) => {
      const s = await scenario(protocol, HELD);
      await s.run(s.member('n1').call.add(1));
      await s.run(Promise.all(IDS.map((id) => (how === 'crash' ? s.crash(id) : s.member(id).close()))));
      await s.run(Promise.all(['n1', 'n2'].map((id) => s.start(id, { maxFormatLevel: undefined }))));
      const { level, tookMs } = await s.run(timed(s, 'n1'));
      expect([level, tookMs < PROMPT_MS]).toEqual([FLOOR, true]);
    },
  );

  test('of an upgraded sole member runs at the newest level', async () => {
    const s = await scenario(protocol, { ...HELD, ids: ['n1'] });
    await s.run(s.member('n1').call.add(1));
    const { level } = await s.run(s.start('n1', { maxFormatLevel: undefined }).then(() => timed(s, 'n1')));
    expect(level).toBe(FORMAT_LEVEL);
  });
});
