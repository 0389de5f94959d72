/** A batch of slow calls takes several time slices. Nothing may see half of it, and its readers must not starve. */
import { describe, expect, test } from 'vitest';
import { INTERNAL } from '../../../packages/core/src/service/client/calls.ts';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';
import { times, workload } from './workload.ts';

const BATCH = 16;

/** Each call takes 4 ms and counts itself, so `count` is a multiple of `BATCH` unless a batch is half applied. */
async function slowCounter(protocol: (typeof PROTOCOL_NAMES)[number], ids = ['n1']) {
  const s = await scenario(protocol, { ids, isStarted: false });
  const load = workload(s.clock, 4);
  const definition = {
    state: { count: 0 },
    commands: {
      work(state) {
        load.work();
        state.count++;
        return this.index;
      },
    },
    queries: { count: (state) => state.count },
  };

  function batch() {
    // Calls with different signals get separate log entries.
    const { call } = s.member('n1').with({ signal: new AbortController().signal });
    return times(BATCH, () => call.work());
  }

  return {
    ...s,
    load,
    definition,
    batch,
    startAll: (options = {}) => s.run(Promise.all(ids.map((id) => s.start(id, { ...definition, ...options })))),
    /** Runs `observe` from the middle of a batch, while further batches follow without a gap until it has finished. */
    async during<T>(observe: () => Promise<T>, id = 'n1'): Promise<T> {
      let isDone = false;
      const stream = times(3, async (i) => {
        await new Promise<void>((resolve) => s.clock.wakeAfter(i, resolve));
        for (let n = 0; !isDone; n++) {
          if (n === 50) throw new Error('the batches have starved the observer');
          await batch();
        }
      });
      const observed = midBatch(s, id)
        .then(observe)
        .finally(() => (isDone = true));
      return (await s.run(Promise.all([observed, stream])))[0];
    },
  };
}

async function midBatch(s, id: string) {
  while (!s.replica(id).machine.isMidBatch) await new Promise<void>((resolve) => s.clock.nextTurn(resolve));
}

const isWhole = (count: number) => count > 0 && count % BATCH === 0;

describe.each(PROTOCOL_NAMES)('a slow batch on %s', (protocol) => {
  test('gives its calls consecutive indexes, and those of the next batch higher ones', async () => {
    const s = await slowCounter(protocol);
    await s.startAll();
    const [first, second] = [await s.run(s.batch()), await s.run(s.batch())];
    expect(first).toEqual(first.map((_, i) => first[0] + i));
    expect(second[0]).toBeGreaterThan(first.at(-1));
  });

  test.each([
    ['a query', (db) => db.query.count()],
    ['a stale query', (db) => db.with({ stale: true }).query.count()],
    ['an internal query', (db) => db.with(INTERNAL).with({ stale: true }).query.count()],
    ['read', (db) => db.read((state) => state.count, { stale: true })],
  ])('is whole for %s', async (_, read) => {
    const s = await slowCounter(protocol);
    await s.startAll();
    expect(await s.during(() => read(s.member('n1')))).toSatisfy(isWhole);
  });

  test('is whole for a live query', async () => {
    const s = await slowCounter(protocol);
    await s.startAll();
    const counts = s.member('n1').subscribe.count()[Symbol.asyncIterator]();
    expect((await s.run(counts.next())).value).toBe(0);

    const nextThree = async () => [await counts.next(), await counts.next(), await counts.next()];
    for (const { value } of await s.during(nextThree)) expect(value).toSatisfy(isWhole);
    await s.run(counts.return());
  });

  test('is whole for alarm.at, which runs after each batch', async () => {
    const s = await slowCounter(protocol);
    s.load.costMs = 20;
    const seen: number[] = [];
    const { promise: fifth, resolve } = Promise.withResolvers<void>();
    const at = ({ count }) => {
      if (count > 0 && seen.push(count / BATCH) === 5) resolve();
      return undefined;
    };
    await s.startAll({ alarm: { command: 'work', at } });

    await s.during(() => fifth);
    expect(seen.slice(0, 5)).toEqual([0, 1, 2, 3, 4].map((i) => Math.round(seen[0]) + i));
  });

  test('is whole for the copy that a dry run migrates', async () => {
    const s = await slowCounter(protocol);
    await s.startAll();
    const { runner } = s.replica('n1');
    expect((await s.during(() => runner.serializer.copy(runner.state))).count).toSatisfy(isWhole);
  });

  test('is whole for a copy that repairs another member', async () => {
    const s = await slowCounter(protocol);
    await s.startAll();
    const { replaceable, runner } = s.replica('n1');
    const countAtCapture = async () => {
      const { rest } = await replaceable.capture();
      const { count } = runner.state;
      await rest.return();
      return count;
    };
    expect(await s.during(countAtCapture)).toSatisfy(isWhole);
  });

  test('is whole for a state check and a snapshot', async () => {
    const s = await slowCounter(protocol, IDS);
    s.load.costMs = 1;
    await s.startAll();
    await s.during(() => Promise.all([s.member('n2').checkState(), s.member('n2').snapshot()]), 'n2');

    await s.run(s.start('n2', s.definition));
    const counts = await s.run(Promise.all(IDS.map((id) => s.member(id).query.count())));
    expect(counts).toEqual([counts[0], counts[0], counts[0]]);
  });

  test('is whole in the snapshot of close()', async () => {
    const s = await slowCounter(protocol);
    await s.startAll();
    const calls = times(BATCH, () => s.member('n1').call.work().catch(String));
    await s.run(Promise.all([midBatch(s, 'n1').then(() => s.member('n1').close()), calls]));

    const commands = { ...s.definition.commands, work: () => expect.unreachable('the snapshot has every call') };
    const db = await s.run(s.start('n1', { ...s.definition, commands }));
    expect(await s.run(db.query.count())).toBe(BATCH);
  });
});
