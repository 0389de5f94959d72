/** Concurrent calls share a log entry, and behave as if each had its own. */
import { describe, expect, test } from 'vitest';
import { PROTOCOL_NAMES, RequestFailed, type Scenario, scenario } from './scenario.ts';
import { type counter, IDS } from './virtual-cluster.ts';

const ALONE = { ids: ['n1'] };
const times = <T>(count: number, call: () => Promise<T>) => Promise.all(Array.from({ length: count }, call));
const outcomesOf = (s: Scenario, calls: Promise<unknown>[]) =>
  s.run(Promise.all(calls.map((call) => call.catch(({ name, code }) => `${name} ${code}`))));

/** Returns the number of log entries for 100 concurrent calls. */
async function entriesFor(s: Scenario, add: (n: number) => Promise<number>): Promise<number> {
  const count = await s.run(add(0));
  const lastIndex = () => s.member(s.leader()).node.status().lastIndex;
  const before = lastIndex();
  expect(await s.run(times(100, () => add(1)))).toEqual(Array.from({ length: 100 }, (_, i) => count + i + 1));
  return lastIndex() - before;
}

describe.each(PROTOCOL_NAMES)('batches on %s', (protocol) => {
  test('the leader, a follower and a client share entries, and each call has its own outcome', async () => {
    const s = await scenario(protocol);
    for (const { call } of [s.member(s.leader()), s.member(s.followers()[0]!), await s.connect()]) {
      expect(await entriesFor(s, call.add)).toBe(2);
      const count = await s.run(call.add(0));
      const calls = [call.add(1), call.addThenThrow(), Reflect.get(call, 'missing')(), call.add(1)];
      expect(await outcomesOf(s, calls)).toEqual([
        count + 1,
        'CommandFailed command-failed',
        'NotApplied unsupported-command',
        count + 2,
      ]);
    }
  });

  test('this.index rises and random() differs across a replay, a snapshot and a restore', async () => {
    const s = await scenario(protocol, ALONE);
    const drawn: number[][] = [];
    const announced: number[] = [];
    async function startAndDraw(options = {}) {
      const db = await s.run(s.start('n1', options));
      db.on('applied', ({ index }) => announced.push(index));
      const contexts = [...(await s.run(times(70, () => db.call.context()))), await s.run(db.call.context())];
      expect(contexts.at(-1)![0]! - contexts[0]![0]!).toBe(70);
      drawn.push(...contexts);
    }
    await startAndDraw();
    await startAndDraw();
    await s.run(s.member('n1').snapshot());
    const backup = await s.backUp('n1');
    await startAndDraw();
    await startAndDraw(await s.restore(backup, 'second'));
    const indexes = drawn.map(([index]) => index!);
    expect(indexes).toEqual([...new Set(indexes)].sort((a, b) => a - b));
    expect(announced).toEqual(indexes);
    expect(new Set(drawn.map(([, , random]) => random)).size).toBe(drawn.length);
  });
});

test('a batch whose reply is lost is applied once', async () => {
  const s = await scenario('Raft', ALONE);
  const { call } = await s.connect();
  await s.run(call.add(0));
  let attempts = 0;
  s.faults.intercept = async ({ type }, deliver) => {
    const reply = await deliver();
    if (type === 'submit' && ++attempts === 1) throw new RequestFailed('lost', 'connection reset');
    return reply;
  };
  expect([await s.run(times(3, () => call.add(1))), attempts]).toEqual([[1, 2, 3], 2]);
  expect(await s.run(call.add(0))).toBe(3);
});

test('calls that time out or are aborted without a leader are never applied, and the others succeed', async () => {
  const s = await scenario('Raft');
  const db = s.member(s.followers()[0]!);
  s.isolate(db.id);
  await s.until(() => db.leader === null);
  const controller = new AbortController();
  const patient = times(2, () => db.call.add(1));
  const impatient = [{ timeoutMs: 100 }, { signal: controller.signal }].map((options) =>
    times(2, () => db.with(options).call.add(100)),
  );
  controller.abort();
  expect(await outcomesOf(s, impatient)).toEqual(['NotApplied timeout', 'NotApplied aborted']);
  s.heal();
  expect([await s.run(patient), await s.run(db.query.count())]).toEqual([[1, 2], 2]);
});

test("calls succeed if only their batch exceeds the leader's maxCommandBytes", async () => {
  const s = await scenario('Raft', { maxCommandBytes: 1_024 });
  await s.run(s.start(s.followers()[0]!, { maxCommandBytes: 100_000 }));
  for (const id of IDS) await s.run(times(3, () => s.member(id).call.keep('x'.repeat(450))));
  expect(await s.run(s.member('n1').read(({ things }) => things.length))).toBe(9);
});

test("a client's invalid call fails alone, and the metrics count each of the others", async () => {
  const s = await scenario('Raft', ALONE);
  const { call } = await s.connect();
  const repeated = Array(2_000).fill(['x'.repeat(10_000)]);
  expect(await outcomesOf(s, [call.add(1), call.keep(repeated), call.add(1)])).toEqual([1, 'NotApplied rejected', 2]);
  await outcomesOf(s, [call.add(1), call.addThenThrow(), call.add(1)]);
  const metrics = s.member('n1').metricsText();
  expect(metrics).toMatch(/command_duration_seconds_count.*"add".* 4\n/);
  expect(metrics).toMatch(/command_errors_total.*"addThenThrow".* 1\n/);
});

test('a client receives results that are together too large for one reply, and each call runs once', async () => {
  const add = (state: typeof counter.state, bytes: number) => new Uint8Array(bytes).fill(++state.count, 0, 1);
  const s = await scenario('Raft', { ...ALONE, commands: { add } });
  const { call } = await s.connect();
  await s.run(call.add(1));
  const before = s.member('n1').node.status().lastIndex;
  // A result has a header of 6 bytes, so the first two are exactly at the limits of a batch and of a result.
  const results = await s.run(Promise.all([2 ** 19 - 6, 2 ** 24 - 6, 2 ** 20].map((bytes) => call.add(bytes))));
  expect(results.map((result) => (result as unknown as Uint8Array)[0])).toEqual([2, 3, 4]);
  expect(s.member('n1').node.status().lastIndex - before).toBe(2);
});
