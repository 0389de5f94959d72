/** Commands that take time on the event loop. They advance the virtual clock. */
import { describe, expect, test } from 'vitest';
import { customMachine } from './custom-machine.ts';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';
import { times, workload } from './workload.ts';

/** Calls with different signals get separate log entries. */
const alone = (db) => db.with({ signal: new AbortController().signal }).call;

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  const single = () => scenario(protocol, { ids: ['n1'], isStarted: false });

  test('a custom state machine gets batches of about 10 ms, and large ones again once it is fast', async () => {
    const s = await single();
    const load = workload(s.clock, 2);
    const sizes: number[] = [];
    const apply = (entries) => {
      sizes.push(entries.length);
      entries.forEach(load.work);
      return entries.map(({ bytes }) => bytes);
    };
    const db = await s.run(s.start('n1', customMachine({ apply })));
    const results = await s.run(times(200, (i) => db.propose(Uint8Array.of(i))));
    expect(results.map(([i]) => i)).toEqual([...results.keys()]);
    expect(load.longestMs).toBeLessThanOrEqual(20);

    load.costMs = 0;
    await s.run(times(400, () => db.propose(Uint8Array.of(0))));
    expect(Math.max(...sizes)).toBeGreaterThan(200);
  });

  test.each([
    ['between entries', alone],
    ['between the calls of an entry', (db) => db.call],
  ])('typed commands that suddenly become slow yield %s', async (_, callOf) => {
    const s = await single();
    const load = workload(s.clock, 0);
    const db = await s.run(s.start('n1', { commands: { work: load.work } }));
    await s.run(times(200, () => alone(db).work()));

    load.costMs = 2;
    await s.run(times(256, () => callOf(db).work()));
    expect(load.longestMs).toBe(10);
  });

  test('a member that works through one batch for seconds is not stalled', async () => {
    const s = await single();
    const load = workload(s.clock, 10);
    let wasReady = true;
    const work = () => {
      load.work();
      wasReady &&= !s.replica('n1').stall.isStalled;
    };
    const db = await s.run(s.start('n1', { commands: { work } }));
    load.costMs = 0;
    await s.run(times(200, () => alone(db).work()));
    load.costMs = 50;
    await s.run(times(200, () => alone(db).work()));
    expect(wasReady).toBe(true);
  });

  test('members whose batches end at different entries compute the same results and snapshots', async () => {
    const s = await scenario(protocol, { isStarted: false });
    const start = (id: string, i: number) => {
      const load = workload(s.clock, [0, 0.5, 3][i]);
      function draw(state, n: number) {
        load.work();
        state.things.push([n, this.index, this.now, this.random()]);
        if (n % 7 === 0) throw new RangeError(`${n}`);
        return state.things.at(-1);
      }
      return s.start(id, {
        commands: { draw },
        queries: { all: ({ things }) => things },
        nodeOptions: { snapshotAfterEntries: 30 },
      });
    };
    const members = await s.run(Promise.all(IDS.map(start)));

    const call = (n: number) => (n % 20 < 10 ? alone(members[n % 3]) : members[n % 3].call).draw(n);
    const [results] = await s.run(
      Promise.all([times(150, (n) => call(n).catch(({ message }) => message)), members[2].checkState()]),
    );
    members[2] = await s.run(start('n3', 1));

    const [all, ...others] = await s.run(Promise.all(members.map((db) => db.query.all())));
    expect(others).toEqual([all, all]);
    const rows = new Map(all.map((row) => [row[0], row]));
    expect(results).toEqual(results.map((_, n) => rows.get(n) ?? `draw failed: ${n}`));
    expect([...rows.keys()].filter((n) => n % 7 === 0)).toEqual([]);
  });
});
