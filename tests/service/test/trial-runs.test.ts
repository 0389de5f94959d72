/** A member runs a command's first calls twice before it logs them, and refuses one whose runs write different values. */
import { randomBytes, randomUUID } from 'node:crypto';
import { BloomFilter } from '@dsys/bloom';
import { FormatRange } from '@dsys/core/service/internal';
import { describe, expect, test } from 'vitest';
import { INTERNAL } from '../../../packages/core/src/service/client/calls.ts';
import { PROTOCOL_NAMES, RequestFailed, scenario } from './scenario.ts';
import { IDS, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

const REFUSED = { name: 'NotApplied', code: 'rejected', message: expect.stringContaining('is not deterministic') };

type Orders = Map<string, string>;

const orders = {
  state: new Map() as Orders,
  commands: {
    create: (state: Orders, item: string, id: string = randomUUID()) => void state.set(id, item),
    put: (state: Orders, id: string, item: string) => void state.set(id, item),
  },
  queries: { items: (state: Orders) => [...state.values()] },
};

/** Starts a single member, on which each call runs once, apart from its trials. `work` is the body of its command. */
async function counted(work: (state, ...args) => unknown = (state) => state.count++, options: object = {}) {
  const s = await scenario('Raft', { ids: ['n1'], isStarted: false });
  let runs = 0;
  const commands = {
    work(state, ...args) {
      runs++;
      return work.call(s.clock, state, ...args);
    },
    other: (state, ...args) => commands.work(state, ...args),
  };
  const db = await s.run(s.start('n1', { commands, ...options }));

  /** Returns how often the command runs for one call. */
  async function runsOf(call: () => Promise<unknown> = () => db.call.work()): Promise<number> {
    const before = runs;
    await s.run(call().catch(() => undefined));
    return runs - before;
  }

  async function runsOfCalls(count: number): Promise<number[]> {
    const all: number[] = [];
    while (all.length < count) all.push(await runsOf());
    return all;
  }

  return { ...s, db, runsOf, runsOfCalls };
}

describe.each(PROTOCOLS)('testCluster on %s', (_, testCluster) => {
  test('every member, and a client, refuses a command that stores a random ID, and nothing is stored', async () => {
    const { cluster, run, member } = await virtualCluster(testCluster, orders);
    for (const db of [...IDS.map(member), await run(cluster.connect())]) {
      await expect(run(db.call.create('milk'))).rejects.toMatchObject(REFUSED);
    }

    await run(member('n1').call.create('tea', 'order-1'));
    for (const id of IDS) expect(await run(member(id).query.items())).toEqual(['tea']);
  });

  test('commands that use time, random numbers, a sketch and their arguments have one effect per call', async () => {
    const { cluster, run, member } = await virtualCluster(testCluster, {
      types: { bloom: BloomFilter },
      state: { rows: [], seen: BloomFilter.forItems({ expected: 100, falsePositiveRate: 0.001 }) },
      commands: {
        record(state, key: string, queue: number[]) {
          const day = globalThis.Temporal?.Now.plainDateISO('Asia/Tokyo').toString();
          const isNew = !state.seen.has(key);
          state.seen.add(key);
          state.rows.push([this.index, this.now, this.random(), Math.random(), new Date(), day, queue.shift()]);
          return { isNew, rows: state.rows.length, queue };
        },
      },
      queries: {},
    });

    for (const [i, id] of IDS.entries()) {
      expect(await run(member(id).call.record(id, [1, 2]))).toEqual({ isNew: true, rows: i + 1, queue: [2] });
    }
    await run(Promise.all(IDS.map((id) => member(id).read(() => null))));
    for (const id of IDS) expect(cluster.stateOf(id).rows).toEqual(cluster.stateOf('n1').rows);
    expect(await run(member('n1').checkState())).toHaveProperty('index');
  });
});

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  test.each(['member', 'client'])('the other calls in the batch of a refused one succeed on a %s', async (caller) => {
    const s = await scenario(protocol, orders);
    const db = caller === 'client' ? await s.connect() : s.member('n2');
    const { create, put } = db.call;
    const calls = [put('a', 'tea'), create('rice', 'b'), create('salt', 'c'), create('milk'), put('d', 'jam')];

    const outcomes = await s.run(Promise.allSettled(calls));
    expect(outcomes.filter(({ status }) => status === 'rejected')).toMatchObject([{ reason: REFUSED }]);
    expect(await s.run(db.query.items())).toEqual(['tea', 'rice', 'salt', 'jam']);

    const metrics = IDS.map((id) => s.member(id).metricsText()).join('');
    expect(metrics.match(/^.*"rejected".*$/gm)).toEqual([expect.stringMatching(/command="create".* 1$/)]);
  });

  test('a refusal after an attempt that may be in the log is not reported as NotApplied', async () => {
    let isRandom = false;
    const put = (state: Orders) => void state.set('id', isRandom ? randomUUID() : 'fixed');
    const s = await scenario(protocol, { ...orders, commands: { ...orders.commands, put } });
    const client = await s.connect();
    await s.run(client.call.create('tea', 'first'));

    const refusals: string[] = [];
    s.faults.intercept = async (request, deliver) => {
      const reply = await deliver();
      if (reply.type === 'refused') refusals.push(reply.reason);
      if (request.type !== 'submit' || isRandom) return reply;
      await Promise.all(IDS.map((id) => s.member(id).read(() => null)));
      isRandom = true;
      throw new RequestFailed('lost', 'connection reset');
    };

    await expect(s.run(client.with({ timeoutMs: 500 }).call.put())).rejects.toMatchObject({ name: 'OutcomeUnknown' });
    expect(refusals).toContain('bad-request');
    expect(await s.run(client.query.items())).toEqual(['tea', 'fixed']);
  });

  test('a call that fails on the state of a lagging follower still succeeds', async () => {
    const rename = (state: Orders, id: string) => void state.set(id, state.get(id)!.toUpperCase());
    const s = await scenario(protocol, { ...orders, commands: { ...orders.commands, rename } });
    const [follower] = s.followers();
    s.isolate(follower);
    await s.run(s.member(s.leader()).call.put('a', 'tea'));

    const renamed = s.member(follower).call.rename('a');
    s.heal();
    await s.run(renamed);
    expect(await s.run(s.member(follower).query.items())).toEqual(['TEA']);
    expect(s.logs.join('\n')).not.toContain('programming-error');
  });
});

describe('a trial refuses', () => {
  let outside = 0;

  test.each([
    ['random bytes', (state) => state.things.push(new Uint8Array(randomBytes(16)))],
    ['a variable outside the state', (state) => (state.count = ++outside)],
    ['a write in every second run', (state) => ++outside % 2 === 0 && state.count++],
    ['a random key in a sketch', (state) => state.seen.add(randomUUID())],
  ])('%s', async (_, work) => {
    const seen = BloomFilter.forItems({ expected: 10_000, falsePositiveRate: 0.001 });
    const s = await counted(work, { types: { bloom: BloomFilter }, state: { count: 0, things: [], seen } });
    await expect(s.run(s.db.call.work())).rejects.toMatchObject(REFUSED);
    expect(await s.run(s.db.read((state) => [state.count, state.things, state.seen.toBytes()]))).toEqual([
      0,
      [],
      seen.toBytes(),
    ]);
  });

  test('the active version of a command, although an earlier one has passed its trials', async () => {
    const { put, create } = orders.commands;
    const s = await scenario('Raft', { ...orders, ids: ['n1'] });
    for (const id of 'abcd') await s.run(s.member('n1').call.put(id, 'tea'));

    await s.run(s.member('n1').close());
    const db = await s.run(s.start('n1', { commands: { create, put: [put, (state, id) => create(state, id)] } }));
    await s.until(() => db.status().release.active.commands.put === 2);
    await expect(s.run(db.call.put('e', 'tea'))).rejects.toThrow('version 2 of the command "put" is not deterministic');
  });

  test('no command whose result alone varies, or whose second run fails', async () => {
    const varying = await counted((state) => [state.count++, randomUUID()]);
    expect(await varying.run(varying.db.call.work())).toEqual([0, expect.any(String)]);

    let runs = 0;
    const failing = await counted((state) => {
      if (++runs === 2) throw new RangeError('Array buffer allocation failed');
      return ++state.count;
    });
    expect(await failing.run(failing.db.call.work())).toBe(1);
  });
});

describe('the trials of a command', () => {
  test('end after three calls that write', async () => {
    expect(await (await counted()).runsOfCalls(5)).toEqual([3, 3, 3, 1, 1]);
  });

  test.each([
    ['write nothing', (state) => state.count, 3],
    ['fail', (state) => state.missing.count++, 2],
    ['store a function', (state) => state.things.push(() => 1), 2],
    ['return a function', (state) => () => state.count, 2],
  ])('end after ten calls that %s', async (_, work, runs) => {
    expect(await (await counted(work)).runsOfCalls(12)).toEqual([...Array(10).fill(runs), 1, 1]);
  });

  test.each([
    [9, [3, 3, 3, 1]],
    [10, [3, 3, 1, 1]],
    [99, [3, 3, 1, 1]],
    [100, [2, 2, 1, 1]],
  ])('that takes %i ms make its first calls run %j times', async (costMs, runs) => {
    const s = await counted(function (state) {
      this.stall(costMs);
      state.count++;
    });
    expect(await s.runsOfCalls(4)).toEqual(runs);
  });

  test('continue if only its first run is slow', async () => {
    const costsMs = [50];
    const s = await counted(function (state) {
      this.stall(costsMs.pop() ?? 0);
      state.count++;
    });
    expect(await s.runsOfCalls(4)).toEqual([3, 3, 3, 1]);
  });

  test('continue after a cold call that takes 12 ms and throws', async () => {
    const s = await counted(function (state, isValid: boolean) {
      if (isValid) return state.things.push(randomUUID());
      this.stall(12);
      throw new RangeError('invalid address');
    });
    await expect(s.run(s.db.call.work(false))).rejects.toThrow('invalid address');
    await expect(s.run(s.db.call.work(true))).rejects.toMatchObject(REFUSED);
  });

  test('continue after slow trials that are not in a row', async () => {
    const s = await counted(function (_, costMs: number) {
      this.stall(costMs);
    });
    const runs: number[] = [];
    for (const costMs of [20, 0, 20, 0, 20, 20, 0]) runs.push(await s.runsOf(() => s.db.call.work(costMs)));
    expect(runs).toEqual([3, 3, 3, 3, 3, 3, 1]);
  });

  test('compare three calls that write, although the first one was too slow to be repeated', async () => {
    const costsMs = [100];
    const s = await counted(function (state) {
      this.stall(costsMs.pop() ?? 0);
      state.count++;
    });
    expect(await s.runsOfCalls(5)).toEqual([2, 3, 3, 3, 1]);
  });

  test.each([0, 20])('never end while they refuse calls that take %i ms', async (costMs) => {
    const s = await counted(function (state) {
      this.stall(costMs);
      state.things.push(randomUUID());
    });
    for (let i = 0; i < 12; i++) await expect(s.run(s.db.call.work())).rejects.toMatchObject(REFUSED);
  });

  test('begin again after a refusal', async () => {
    const s = await counted((state, id = randomUUID()) => state.things.push(id));
    for (let round = 0; round < 3; round++) {
      for (const id of ['a', 'b']) await s.run(s.db.call.work(id));
      await expect(s.run(s.db.call.work())).rejects.toMatchObject(REFUSED);
    }
  });

  test('cause no warning or event', async () => {
    const s = await counted((state, n: number) => ({ ...state, count: n }));
    const seen: unknown[] = [];
    s.db.on('applied', (event) => seen.push(event));

    s.storage('n1').crash();
    void s.db.call.work(1).catch(() => undefined);
    await s.advance(100);
    expect(seen).toEqual([]);
    expect(s.logs.join('\n')).not.toContain('returned-state');
  });

  test('stop the member if a savepoint cannot undo one, and the call is not logged', async () => {
    class Tally {
      count = 0;
    }
    const rollBack = () => {
      throw new Error('broken');
    };
    const type = {
      is: (value: unknown) => value instanceof Tally,
      toBytes: ({ count }: Tally) => Uint8Array.of(count),
      fromBytes: ([count]: Uint8Array) => Object.assign(new Tally(), { count }),
      beginSavepoint: () => ({ commit() {}, rollBack }),
    };
    const s = await counted((state) => state.tally.count++, { types: { tally: type }, state: { tally: new Tally() } });
    const closed = new Promise((resolve) => s.db.on('closed', resolve));

    await expect(s.run(s.db.call.work())).rejects.toMatchObject({ name: 'NotApplied', code: 'closed' });
    expect(await s.run(closed)).toMatchObject({ error: { message: expect.stringContaining('threw in rollBack()') } });
  });
});

test('trials between the slices of a snapshot leave its bytes as they are, and still refuse a call', async () => {
  const state = new Map(Array.from({ length: 5_000 }, (_, i) => [`key ${i}`, { tags: [i] }]));
  const s = await counted(
    (records) => {
      for (const key of ['key 0', 'key 2500', 'key 4999']) records.get(key).tags.unshift(randomUUID());
      for (const key of ['key 1', 'key 2501', 'key 4998']) records.delete(key);
      records.set(randomUUID(), { tags: [] });
    },
    { state, checkIntervalMs: 0 },
  );
  const { serializer } = s.replica('n1').runner;
  const snapshot = () => s.run(Array.fromAsync(serializer.snapshot(), (chunk: Uint8Array) => chunk.toHex()));
  const undisturbed = await snapshot();

  // Each reading of the clock now ends a time slice.
  let jumpMs = 0;
  Object.defineProperty(s.faults.jumpMs, 'n1', { get: () => ++jumpMs });
  const outcomes: Promise<unknown>[] = [];
  const callInEachTurn = (): void => {
    if (serializer.concurrent.saved === undefined) return;
    outcomes.push(s.db.call.work().catch((error) => error.code));
    s.clock.nextTurn(callInEachTurn);
  };
  s.clock.nextTurn(callInEachTurn);

  expect(await snapshot()).toEqual(undisturbed);
  expect(outcomes.length).toBeGreaterThan(2);
  expect(new Set(await s.run(Promise.all(outcomes)))).toEqual(new Set(['rejected']));
});

describe('the trials of one turn', () => {
  /** `work` and `other` take a duration, and store a random ID unless they get one. */
  const timed = () =>
    counted(function (state, costMs: number, id: string = randomUUID()) {
      this.stall(costMs);
      state.things.push(id);
    });

  test.each([
    [49, 3 + 3],
    [50, 3 + 1],
  ])('have 100 ms, so after two runs of %i ms, two calls make %i runs', async (costMs, runs) => {
    const { db, runsOf } = await timed();
    expect(await runsOf(() => Promise.all([db.call.work(costMs, 'a'), db.call.other(0, 'b')]))).toBe(runs);
  });

  test('leave the trial of a call beyond that budget to a later one', async () => {
    const { db, run } = await timed();
    await run(Promise.all([db.call.work(70, 'a'), db.call.other(70)]));
    expect(await run(db.read((state) => state.things))).toEqual(['a', expect.any(String)]);
    await expect(run(db.call.other(70))).rejects.toMatchObject(REFUSED);
  });

  test('do not count a trial whose second run no longer fits', async () => {
    const { db, runsOf } = await timed();
    for (const id of 'ab') {
      expect(await runsOf(() => Promise.all([db.call.work(40, id), db.call.other(20, id)]))).toBe(3 + 2);
    }
    expect(await runsOf(() => db.call.other(20, 'c'))).toBe(3);
  });

  test('let no call of a command that was refused pass without a trial', async () => {
    const { db, run } = await timed();
    const outcomes = await run(Promise.allSettled([30, 50, 0].map((costMs) => db.call.work(costMs))));
    expect(outcomes.map(({ reason }) => reason?.code)).toEqual(['rejected', 'rejected', 'overloaded']);

    await run(db.call.work(0, 'given'));
    expect(await run(db.read((state) => state.things))).toEqual(['given']);
  });

  test('make a client send such a call again, so that it gets its trial', async () => {
    const { db, run, connect } = await timed();
    const client = await connect();
    await expect(run(client.call.other(0))).rejects.toMatchObject(REFUSED);

    const { work, other } = client.call;
    const outcomes = await run(Promise.allSettled([work(50, 'a'), other(0, 'b'), other(0)]));
    expect(outcomes.map(({ reason }) => reason?.code)).toEqual([undefined, undefined, 'rejected']);
    expect(await run(db.read((state) => state.things))).toEqual(['a', 'b']);
  });
});

describe('there is no trial', () => {
  test('at format level 7', async () => {
    expect(await (await counted(undefined, { maxFormatLevel: new FormatRange(7) })).runsOf()).toBe(1);
  });

  test('of an internal call', async () => {
    const s = await counted();
    expect(await s.runsOf(() => s.db.with(INTERNAL).call.work())).toBe(1);
  });

  test('of a command that does not exist', async () => {
    const s = await counted();
    await expect(s.run(s.db.call.unknown())).rejects.toMatchObject({ code: 'unsupported-command' });
  });

  test('while a migration copies the state', async () => {
    const s = await counted();
    const { serializer, state } = s.replica('n1').runner;
    const copied = serializer.copy(state);
    expect(await s.runsOf()).toBe(1);
    await copied;
    expect(await s.runsOfCalls(4)).toEqual([3, 3, 3, 1]);
  });

  test('between the time slices of a batch', async () => {
    let call: Promise<unknown> | undefined;
    let lateRuns = 0;
    const s = await counted(function (state, kind: string) {
      if (kind === 'late') lateRuns++;
      if (kind === 'slow') this.stall(20);
      state.count++;
    });
    await s.runsOfCalls(3); // A trial between the two slow calls would put them into separate batches.
    const { machine } = s.replica('n1');
    const callMidBatch = (): void => {
      if (machine.isMidBatch) call = s.db.call.other('late');
      else s.clock.nextTurn(callMidBatch);
    };

    callMidBatch();
    await s.run(Promise.all([s.db.call.work('slow'), s.db.call.work('slow')]));
    await s.run(call!);
    expect(lateRuns).toBe(1);
  });

  test('inside a read, whose transaction is open', async () => {
    const s = await counted();
    let call: Promise<unknown> | undefined;
    expect(await s.runsOf(() => s.db.read(() => void (call = s.db.call.work())).then(() => call))).toBe(1);
    expect(await s.runsOf()).toBe(3);
  });

  test.each(['isRestoring', 'isReplacing'])('while the state is replaced, with %s', async (flag) => {
    const s = await counted();
    const { replaceable } = s.replica('n1');
    replaceable[flag] = true;
    const runs = s.runsOf();
    replaceable[flag] = false;
    expect(await runs).toBe(1);
  });

  test('on a member that has closed', async () => {
    const s = await counted();
    await s.run(s.db.close());
    expect(await s.runsOf()).toBe(0);
  });

  test('on a member that has diverged', async () => {
    const s = await scenario('Raft', orders);
    const put = (state: Orders, id: string) => void state.set(id, 'edited');
    await s.run(s.member('n3').close());
    const db = await s.run(s.start('n3', { commands: { ...orders.commands, put } }));
    s.faults.isLost = ({ channel }) => channel === 'repair';
    await s.run(s.member('n1').call.put('a', 'tea'));
    await s.until(() => s.health('n3').reasons.some(({ code }) => code === 'excluded'));

    await expect(s.run(db.call.create('milk'))).rejects.toMatchObject({ code: 'diverged' });
  });

  test('in a strict test, which names the path that differs', async () => {
    let runs = 0;
    const commands = { count: (state) => void (state.runs = ++runs) };
    const cluster = await PROTOCOLS[0][1]({ state: { runs: 0 }, commands, members: ['n1'], strict: true, log() {} });
    await expect(cluster.member('n1').call.count()).rejects.toThrow('two runs differ in state.runs');
    expect(runs).toBe(2);
    await expect(cluster.close()).rejects.toThrow('Strict check failed');
  });
});
