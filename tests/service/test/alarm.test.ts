import { randomUUID } from 'node:crypto';
import { ManualClock } from '@dsys/core/driver';
import { defineService, NotApplied } from '@dsys/core/service';
import { FormatRange } from '@dsys/core/service/internal';
import * as pbft from '@dsys/pbft/service-testing';
import { defineSharded, testShardedCluster } from '@dsys/raft/shards-testing';
import { describe, expect, test, vi } from 'vitest';
import { PROTOCOL_NAMES, type Scenario, scenario } from './scenario.ts';
import { IDS, PROTOCOLS } from './virtual-cluster.ts';

const BATCH = 10;

const holds = defineService({
  state: { holds: [] as { until: number }[], runs: [] as number[], isBroken: false },
  commands: {
    hold(state, forMs: number, count = 1) {
      for (let i = 0; i < count; i++) state.holds.push({ until: this.now + forMs });
      return this.now + forMs;
    },
    expire(state) {
      state.runs.push(this.now);
      for (let i = 0; i < BATCH && state.holds[0]?.until <= this.now; i++) state.holds.shift();
    },
    setBroken: (state, isBroken: boolean) => void (state.isBroken = isBroken),
  },
  alarm: { command: 'expire', at: (state) => state.holds[0]?.until },
});

const withExpire = (expire: unknown) => ({ commands: { ...holds.commands, expire } });
const withAt = (at: unknown) => ({ alarm: { command: 'expire', at } });
const start = (protocol: (typeof PROTOCOL_NAMES)[number], options = {}) => scenario(protocol, { ...holds, ...options });
const single = (options = {}) => start('Raft', { ids: ['n1'], ...options });
const hold = (s: Scenario, forMs: number, count = 1) => s.run(s.member(s.leader()).call.hold(forMs, count));
const stateOf = (s: Scenario, id = s.leader()) => s.replica(id).runner!.state as typeof holds.state;
const lastIndexOf = (s: Scenario) => s.member(s.leader()).node.status().lastIndex;
const warningsOf = (s: Scenario, id = s.leader()) => s.health(id).warnings.filter(({ code }) => /^alarm/.test(code));
const warning = (code: string, detail: string) => [{ code, detail: expect.stringContaining(detail) }];

describe.each(PROTOCOL_NAMES)('an alarm on %s', (protocol) => {
  test('runs its command once, within 200 ms after its time', async () => {
    const s = await start(protocol);
    for (const [i, forMs] of [0, 1, 999, 1_000.5].entries()) {
      const until = await hold(s, forMs);
      await s.advance(1_500);
      const { runs } = stateOf(s, s.followers()[0]);
      expect(runs).toHaveLength(i + 1);
      expect(runs[i]).toSatisfy((now: number) => now >= until && now <= until + 200);
    }
  });

  test('survives a failover, a restart of all members and a restore', async () => {
    const s = await start(protocol);
    for (const forMs of [500, 6_000, 12_000]) await hold(s, forMs);
    const backup = await s.backUp('n1');
    await s.run(s.crash(s.leader()));
    await s.advance(4_000);
    expect(stateOf(s).holds).toHaveLength(2);

    await s.run(Promise.all(IDS.map((id) => s.start(id))));
    await s.until(() => stateOf(s, 'n1').holds.length === 1);

    await s.run(s.start('n1', await s.restore(backup, 'second')));
    await s.until(() => stateOf(s).holds.length === 0);
  });

  test('is not early if its call is lost, and the next leader has a slower clock', async () => {
    const s = await start(protocol);
    const until = await hold(s, 1_000);
    await s.run(s.member(s.leader()).call.hold(-1));
    const [first, next] = [s.leader(), s.followers()];
    for (const id of next) s.faults.wallOffsetMs[id] = -20_000;
    s.faults.isLost = ({ from, to }) => from === first || to === first;
    await s.advance(5_000);
    s.faults.isLost = () => false;
    await s.advance(5_000);
    expect([s.leader() === first, stateOf(s).runs]).toEqual([false, []]);

    await s.advance(12_000);
    expect(stateOf(s).runs).toEqual([expect.toSatisfy((now: number) => now >= until)]);
  });

  test('does not blame a call that found nothing to do for work that became due after its time', async () => {
    function expire(state) {
      while (state.holds[0]?.until <= this.now) state.holds.shift();
    }
    const commands = { ...holds.commands, expire, buy: (state) => void state.holds.shift() };
    const s = await start(protocol, { commands });
    await hold(s, 0); // It opens the alarm's session.
    await s.advance(500);
    const db = s.member(s.leader());
    await s.run(Promise.all([db.call.hold(20), db.call.hold(150)]));

    // The log gets the purchase of the first hold, the alarm's call for it, and a call after the end of the second.
    s.isolate(db.id);
    const bought = db.call.buy();
    await s.advance(160);
    const held = db.call.hold(60_000);
    await s.advance(20);
    s.heal();
    await s.run(Promise.all([bought, held]));
    await s.advance(500);
    expect([stateOf(s).holds.length, s.logs.filter((line) => line.includes('alarm-failing'))]).toEqual([1, []]);
  });

  test('is refused if its command stores a random ID for what is due, and runs a corrected version', async () => {
    function expire(state) {
      while (state.holds[0]?.until <= this.now) state.runs.push([state.holds.shift(), randomUUID()]);
    }
    const s = await start(protocol, withExpire(expire));
    await hold(s, 1_000);
    await s.advance(3_000);
    expect(warningsOf(s)).toEqual(warning('alarm-failing', '"expire" is not deterministic'));
    expect(stateOf(s).runs).toEqual([]);

    for (const id of IDS) await s.run(s.start(id, withExpire([expire, holds.commands.expire])));
    await s.until(() => IDS.every((id) => stateOf(s, id).holds.length === 0));
    await s.advance(200);
    expect([stateOf(s).runs, warningsOf(s)]).toEqual([[expect.any(Number)], []]);
    expect(await s.run(s.member('n1').checkState())).toHaveProperty('index');
  });

  test('stays paused across a failover, a restart from a snapshot and a restore, until it is resumed', async () => {
    const s = await start(protocol);
    await s.run(s.member(s.followers()[0]!).pauseAlarm());
    await hold(s, 0);
    await s.run(s.start(s.leader()));
    await s.advance(1_000);
    for (const id of IDS) expect(warningsOf(s, id)).toEqual(warning('alarm-paused', 'resume-alarm'));

    await s.run(Promise.all(IDS.map((id) => s.member(id).snapshot())));
    await s.run(Promise.all(IDS.map((id) => s.start(id))));
    await s.advance(1_000);
    await s.run(s.start('n1', await s.restore(await s.backUp('n1'), 'second')));
    await s.advance(1_000);
    expect(stateOf(s).runs).toEqual([]);

    await s.run(s.member('n1').resumeAlarm());
    await s.advance(200);
    expect([stateOf(s).holds, warningsOf(s)]).toEqual([[], []]);
  });

  test('is paused by the option pauseAlarm before a restored member can run it', async () => {
    const s = await start(protocol);
    await hold(s, 1_000);
    const options = await s.restore(await s.backUp('n1'), 'second');
    await s.advance(2_000);
    await s.run(s.start('n1', { ...options, pauseAlarm: true }));
    await s.run(s.start('n1', options));
    await s.advance(1_000);
    expect([stateOf(s).runs, warningsOf(s)]).toEqual([[], warning('alarm-paused', 'resumeAlarm()')]);
  });
});

describe('the time of an alarm', () => {
  test('can be a Date', async () => {
    const s = await single(withAt((state) => state.holds[0] && new Date(state.holds[0].until)));
    const until = await hold(s, 500);
    await s.advance(700);
    expect(stateOf(s).runs).toEqual([expect.toSatisfy((now: number) => now >= until)]);
  });

  test.each([null, Number.POSITIVE_INFINITY])(
    'can be %s while nothing is pending, which delays no later time',
    async (idle) => {
      const s = await single(withAt((state) => state.holds[0]?.until ?? idle));
      await s.advance(14_000);
      const until = await hold(s, 500);
      await s.advance(700);
      expect([stateOf(s).runs, s.logs.filter((line) => line.includes('alarm'))]).toEqual([
        [expect.toSatisfy((now: number) => now >= until)],
        [],
      ]);
    },
  );

  test('follows a step of the wall clock', async () => {
    const s = await single();
    await hold(s, 3_600_000);
    await s.advance(300);
    s.faults.wallOffsetMs.n1 = 3_600_000;
    await s.advance(200);
    expect(stateOf(s).holds).toEqual([]);
  });

  test('is checked again before the proposal, in case the clock has just been set back', async () => {
    const s = await single();
    await hold(s, 3_600_000);
    const { node } = s.replica('n1');
    const { propose } = node;
    // The first proposal opens the alarm's session.
    node.propose = (...args) => {
      s.faults.wallOffsetMs.n1 = 0;
      return propose(...args);
    };
    s.faults.wallOffsetMs.n1 = 3_600_000;
    await s.advance(500);
    expect([s.faults.wallOffsetMs.n1, stateOf(s).runs]).toEqual([0, []]);
  });

  test('is not reached by a this.now that a wrong clock has left in the future', async () => {
    const s = await single();
    await s.run(s.member('n1').pauseAlarm());
    s.faults.wallOffsetMs.n1 = 5_000;
    const until = await hold(s, 0);
    s.faults.wallOffsetMs.n1 = 0;
    await s.run(s.member('n1').resumeAlarm());
    await s.advance(1_000);
    await s.run(s.member('n1').resetClock());
    await s.advance(4_500);
    expect(stateOf(s).runs).toEqual([expect.toSatisfy((now: number) => now >= until)]);
  });

  test('comes from a function that cannot change the state', async () => {
    const s = await single(withAt((state) => state.holds.sort((a, b) => a.until - b.until)[0]?.until));
    const times = [await hold(s, 9_000), await hold(s, 8_000)];
    await s.advance(300);
    expect(stateOf(s).holds.map(({ until }) => until)).toEqual(times);
  });
});

describe('the trials of an alarm', () => {
  test('see the this.now of its entry, and end after three calls', async () => {
    const seen: number[] = [];
    function expire(state) {
      seen.push(this.now);
      holds.commands.expire.call(this, state);
    }
    const s = await single(withExpire(expire));
    s.faults.wallOffsetMs.n1 = 0.5;
    for (let i = 0; i < 4; i++) {
      await hold(s, 300);
      await s.advance(500);
    }
    const [a, b, c, d] = stateOf(s).runs;
    expect(seen).toEqual([a, a, a, b, b, b, c, c, c, d]);
  });

  test('hold back a call without a warning if a trial is needed, and the member is too busy for it', async () => {
    const s = await single();
    const { trials } = s.replica('n1');
    const refusalOf = vi.spyOn(trials, 'refusalOf');
    await hold(s, 300);
    refusalOf.mockReturnValue(new NotApplied('overloaded', 'busy'));
    await s.advance(600);
    expect([stateOf(s).runs, warningsOf(s)]).toEqual([[], []]);

    refusalOf.mockRestore();
    await s.advance(200);
    expect(stateOf(s).holds).toEqual([]);
  });

  test('keep the warning of a refusal while the member is too busy for the next one', async () => {
    const s = await single(withExpire((state) => state.runs.push(randomUUID())));
    await hold(s, 0);
    await s.advance(200);
    vi.spyOn(s.replica('n1').trials, 'refusalOf').mockReturnValue(new NotApplied('overloaded', 'busy'));
    await s.advance(1_000);
    expect(warningsOf(s)).toEqual(warning('alarm-failing', 'is not deterministic'));
  });
});

describe('the cost of an alarm', () => {
  test('an idle cluster writes nothing, and evaluates nothing', async () => {
    const at = vi.fn(holds.alarm.at);
    const s = await start('Raft', { ...withAt(at), checkIntervalMs: 0 });
    await hold(s, 3_600_000);
    await s.advance(500);
    const before = [lastIndexOf(s), at.mock.calls.length];
    await s.advance(10_000);
    expect([lastIndexOf(s), at.mock.calls.length]).toEqual(before);
  });

  test('a busy cluster evaluates it ten times a second', async () => {
    const at = vi.fn(holds.alarm.at);
    const s = await start('Raft', withAt(at));
    at.mockClear();
    const startMs = s.clock.now();
    while (s.clock.now() < startMs + 2_000) {
      await hold(s, 3_600_000);
      await s.advance(20);
    }
    expect(at.mock.calls.length).toSatisfy((count: number) => count >= 19 && count <= 21);
  });

  test('work that becomes due all the time is done in ten calls a second', async () => {
    const s = await single();
    for (let forMs = 100; forMs < 1_100; forMs += 20) await hold(s, forMs);
    await s.advance(1_300);
    expect([stateOf(s).holds, stateOf(s).runs.length <= 11]).toEqual([[], true]);
  });

  test.each([
    ['the same time', (s: Scenario) => hold(s, 0, 500)],
    [
      'different times',
      (s: Scenario) => Promise.all(Array.from({ length: 500 }, (_, i) => s.member('n1').call.hold(i - 500))),
    ],
  ])('a backlog with %s is worked off without a pause', async (_, fill) => {
    const s = await single();
    await s.run(fill(s));
    await s.advance(120);
    const { holds: left, runs } = stateOf(s);
    expect([left, runs.length, new Set(runs).size, warningsOf(s)]).toEqual([[], 500 / BATCH, 1, []]);
  });

  test('a backlog that lasts a minute causes a warning, which ends with it', async () => {
    const seen: unknown[] = [];
    const s = await single();
    s.member('n1').on('applied', () => {
      seen.push(warningsOf(s)[0]?.code);
      s.faults.jumpMs.n1 = (s.faults.jumpMs.n1 ?? 0) + 25_000;
    });
    await hold(s, 0, 5 * BATCH);
    await s.until(() => stateOf(s).holds.length === 0);
    await s.advance(100);
    expect([seen.slice(1), warningsOf(s)]).toEqual([
      [...Array(3).fill(undefined), 'alarm-backlog', 'alarm-backlog'],
      [],
    ]);
  });
});

describe('a job that sets its next time only after its last batch', () => {
  /** `counter` holds the number of remaining batches. */
  const job = (counter: unknown, read: (counter) => number, write: (counter, value: number) => void) => ({
    checkIntervalMs: 0,
    state: { counter, nextRunAt: null },
    commands: {
      plan(state, batches: number) {
        write(state.counter, batches);
        state.nextRunAt = this.now;
      },
      work(state) {
        write(state.counter, read(state.counter) - 1);
        if (read(state.counter) === 0) state.nextRunAt = null;
      },
    },
    alarm: { command: 'work', at: (state) => state.nextRunAt },
  });
  const inRecord = job(
    { n: 0 },
    (record) => record.n,
    (record, n) => void (record.n = n),
  );
  const plan = (s: Scenario, batches: number) => s.run(s.member('n1').call.plan(batches));

  class Tally {
    n = 0;
  }
  const tally = {
    is: (value: object) => value instanceof Tally,
    toBytes: ({ n }: Tally) => Uint8Array.of(n),
    fromBytes: ([n]: Uint8Array) => Object.assign(new Tally(), { n }),
  };

  test.each([
    ['a record', inRecord],
    [
      'a Date',
      job(
        new Date(0),
        (date) => date.getTime(),
        (date, n) => void date.setTime(n),
      ),
    ],
    [
      'bytes',
      job(
        new Uint8Array(1),
        (bytes) => bytes[0],
        (bytes, n) => void (bytes[0] = n),
      ),
    ],
    [
      'an instance',
      {
        ...job(
          new Tally(),
          ({ n }) => n,
          (each, n) => void (each.n = n),
        ),
        types: { tally },
      },
    ],
  ])('runs without a pause if it keeps its position in %s', async (_, definition) => {
    for (const maxFormatLevel of [new FormatRange(7), undefined]) {
      const s = await single({ ...definition, maxFormatLevel });
      await plan(s, 20);
      await s.advance(120);
      expect([stateOf(s).nextRunAt, warningsOf(s)]).toEqual([null, []]);
    }
  });

  test('backs off after 2,000 calls, reports a backlog, and recovers when its time changes', {
    tags: 'extended',
  }, async () => {
    const s = await single(inRecord);
    await plan(s, 2_010);
    await s.advance(120);
    expect([stateOf(s).counter.n, warningsOf(s)]).toEqual([10, warning('alarm-backlog', 'Let each call do more work')]);

    await s.advance(30_000);
    expect(stateOf(s).counter.n).toBe(3);
    expect(s.logs.filter((line) => line.includes('alarm-backlog'))).toHaveLength(1);

    await plan(s, 2_000);
    await s.advance(10_200);
    expect([stateOf(s).nextRunAt, warningsOf(s)]).toEqual([null, []]);
  });

  test('gets 2,000 calls again for the same time, once it has caught up', { tags: 'extended' }, async () => {
    const s = await single({ ...inRecord, alarm: { command: 'work', at: (state) => state.nextRunAt && 0 } });
    for (let i = 0; i < 2; i++) {
      await plan(s, 1_100);
      await s.advance(120);
      expect([stateOf(s).nextRunAt, warningsOf(s)]).toEqual([null, []]);
    }
  });

  test('backs off if it only reads a Date and bytes, while other commands write', async () => {
    const s = await single({
      checkIntervalMs: 0,
      state: { due: new Date(0), bytes: new Uint8Array(1), writes: 0 },
      commands: { work: (state) => state.due.getTime() + state.bytes[0], write: (state) => state.writes++ },
      alarm: { command: 'work', at: (state) => state.due },
    });
    const before = lastIndexOf(s);
    for (let i = 0; i < 20; i++) {
      await s.run(s.member('n1').call.write());
      await s.advance(50);
    }
    expect(warningsOf(s)).toEqual(warning('alarm-failing', '"work" has written nothing'));
    expect(lastIndexOf(s) - before).toBeLessThan(30);
  });
});

describe('an alarm that fails', () => {
  const ifBroken = (broken: (state) => unknown, working: (state) => unknown) =>
    function (this: unknown, state) {
      return (state.isBroken ? broken : working).call(this, state);
    };
  const fail = () => {
    throw new Error('no such seat');
  };
  const returning = (time: unknown) => withAt(ifBroken(() => time, holds.alarm.at));

  test.each([
    ['at throws', withAt(ifBroken(fail, holds.alarm.at)), 'alarm.at has thrown: no such seat'],
    ['the command throws', withExpire(ifBroken(fail, holds.commands.expire)), 'no such seat'],
    [
      'the command writes nothing',
      withExpire(ifBroken(() => 0, holds.commands.expire)),
      '"expire" has written nothing',
    ],
    ...['2030-01-01', Number.NaN, Number.NEGATIVE_INFINITY, 1n, new Date(Number.NaN)].map((time) => [
      `at returns ${time}`,
      returning(time),
      'alarm.at must be a number of milliseconds, a valid Date',
    ]),
  ])('backs off and warns once if %s, and recovers', async (_, options, detail) => {
    const s = await single({ ...options, checkIntervalMs: 0 });
    await s.run(s.member('n1').call.setBroken(true));
    await hold(s, 0);
    const before = lastIndexOf(s);
    await s.advance(30_000);
    expect(lastIndexOf(s) - before).toBeLessThan(20);
    expect(warningsOf(s)).toEqual(warning('alarm-failing', detail));
    expect(s.logs.filter((line) => line.includes('alarm-failing'))).toHaveLength(1);

    await s.run(s.member('n1').call.setBroken(false));
    await s.advance(10_200);
    expect([stateOf(s).holds, warningsOf(s)]).toEqual([[], []]);
  });

  test('no longer warns on a member that has stopped leading', async () => {
    const s = await start('Raft', withExpire(fail));
    await hold(s, 0);
    await s.advance(500);
    const [first, next] = [s.leader(), s.followers()[0]!];
    await s.run(s.member(first).node.transferLeadership(next));
    await s.advance(500);
    expect([warningsOf(s, first), warningsOf(s, next)]).toEqual([[], warning('alarm-failing', 'no such seat')]);
  });
});

describe('a release that omits the alarm of its previous', () => {
  const after = (previous, more = {}) =>
    defineService({
      stateVersion: (previous.stateVersion ?? 1) + 1,
      previous,
      migrate: (state) => state,
      state: holds.state,
      commands: holds.commands,
      ...more,
    });
  const REFUSAL = 'alarm must be listed, because previous has an alarm';

  test.each(PROTOCOLS)('is refused by a test cluster of %s, also in a restart', async (_, testCluster) => {
    await expect(testCluster(after(holds))).rejects.toThrow(REFUSAL);

    await using cluster = await testCluster({ ...holds, members: ['n1'] });
    await expect(cluster.restart('n1', after(holds))).rejects.toThrow(REFUSAL);
    await cluster.restart('n1', after(holds, { alarm: undefined }));
  });

  test('starts if a later release follows it', async () => {
    const s = await single(after(after(holds), { alarm: holds.alarm }));
    await hold(s, 0);
    await s.advance(200);
    expect(stateOf(s).holds).toEqual([]);

    const [[, testCluster]] = PROTOCOLS;
    await (await testCluster({ ...after(after(holds)), members: ['n1'] })).close();
  });
});

describe('releases', () => {
  test('only the alarm of the active state version runs, also after a rollback', async () => {
    const next = defineService({
      stateVersion: 2,
      previous: holds,
      migrate: (state) => ({ ...state, swept: 0 }),
      state: { ...holds.state, swept: 0 },
      commands: { ...holds.commands, sweep: (state) => void (state.swept = state.holds.length) },
      alarm: { command: 'sweep', at: (state) => (state.swept < state.holds.length ? 0 : undefined) },
    });
    const s = await single({ activation: 'manual' });
    for (const release of [next, holds, next]) {
      await hold(s, 500);
      await s.run(s.start('n1', release));
      await s.advance(700);
    }
    expect(stateOf(s)).toEqual({ holds: [], runs: expect.objectContaining({ length: 3 }), isBroken: false });

    await s.run(s.member('n1').activate());
    await hold(s, 0);
    await s.advance(300);
    expect(stateOf(s)).toMatchObject({ holds: { length: 1 }, runs: { length: 3 }, swept: 1 });
  });

  test('an alarm whose command is not active yet writes nothing, and runs after the activation', async () => {
    const { expire: _, ...commands } = holds.commands;
    const s = await single({ commands, alarm: undefined, activation: 'manual', checkIntervalMs: 0 });
    await hold(s, 0);
    await s.run(s.start('n1', holds));
    const before = lastIndexOf(s);
    await s.advance(1_000);
    expect([lastIndexOf(s), warningsOf(s)]).toEqual([before, warning('alarm-failing', 'is not active yet')]);

    await s.run(s.member('n1').activate());
    await s.until(() => stateOf(s).holds.length === 0);
  });

  test('an alarm calls the active signature of its command', async () => {
    const s = await single({ activation: 'manual' });
    const { expire } = holds.commands;
    await s.run(s.start('n1', withExpire([expire, { signature: 2, run: expire }])));
    for (const step of [async () => undefined, () => s.member('n1').activate()]) {
      await s.run(step());
      await hold(s, 0);
      await s.advance(200);
      expect(stateOf(s).holds).toEqual([]);
    }
  });
});

test('a leader that knows of a divergence does not run the alarm', async () => {
  const s = await start('Raft', { ids: ['n1', 'n2'] });
  await hold(s, 3_000);
  stateOf(s).isBroken = true;
  await s.run(
    s
      .member('n1')
      .checkState()
      .catch(() => undefined),
  );
  await s.advance(5_000);
  expect([s.health(s.leader()).ready, stateOf(s).runs]).toEqual([false, []]);
});

test.each(PROTOCOLS)('an alarm runs in a strict test cluster of %s on a ManualClock', async (_, testCluster) => {
  const clock = new ManualClock();
  const cluster = await testCluster({ ...holds, clock, strict: true });
  const db = cluster.member('n1');
  await db.call.hold(5_000);
  await clock.advanceAsync(4_999);
  expect(await db.read((state) => state.holds.length)).toBe(1);
  await clock.advanceAsync(200);
  expect(await db.read((state) => state.holds.length)).toBe(0);
  await cluster.close();
});

describe('an invalid alarm is refused', () => {
  const { at } = holds.alarm;

  test.each([
    [{ command: 'exprie', at }, 'alarm.command must be the name of a command (hold, expire, setBroken)'],
    [{ at }, 'alarm.command must be'],
    [{ command: 'expire', at: 5_000 }, 'alarm.at must be a synchronous function'],
    [{ command: 'expire', at: async () => 0 }, 'alarm.at must be a synchronous function'],
    [{ command: 'expire', at, everyMs: 1 }, 'unknown option "everyMs"'],
    ['expire', 'alarm must be an object'],
    [null, 'alarm must be an object'],
  ])('in a definition: %j', (alarm, message) => {
    expect(() => defineService({ ...holds, alarm })).toThrow(message);
  });

  test('on shards', async () => {
    const sharded = { initial: () => ({}), commands: { expire() {} } };
    expect(() => defineSharded({ ...sharded, alarm: holds.alarm })).toThrow('shards have no alarm');
    await expect(testShardedCluster(sharded, { alarm: holds.alarm })).rejects.toThrow('shards have no alarm');
    await expect(testShardedCluster(sharded, { pauseAlarm: true })).rejects.toThrow('shards have no alarm');
  });

  test('on PBFT', async () => {
    await expect(pbft.testCluster({ ...holds, accept: () => true })).rejects.toThrow(/alarm must be omitted.*PBFT/);
  });

  test('with a custom state machine', async () => {
    const stateMachine = { apply: () => [], async *snapshot() {}, async restore() {} };
    const custom = { state: undefined, commands: undefined, stateMachine };
    await expect(single(custom)).rejects.toThrow('alarm must be omitted if stateMachine is set');
    await expect(single({ ...custom, alarm: undefined, pauseAlarm: true })).rejects.toThrow(
      'pauseAlarm must be omitted',
    );
    const s = await single({ ...custom, alarm: undefined });
    await expect(s.member('n1').pauseAlarm()).rejects.toThrow('requires a replicate() service with commands');
  });
});
