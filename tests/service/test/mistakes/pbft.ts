/** Mistakes in PBFT's service. */
import { expect } from 'vitest';
import { add, COUNTER, codeIn, depthOf, PLAN, refuse, row, type Untyped, withCommands } from './workbench.ts';

/** Adds 3 in three slots, and returns the count. */
async function passCheckpoint(db: Untyped): Promise<number> {
  await db.call.add(1);
  await db.call.add(1);
  return db.call.add(1);
}

export const PBFT_ROWS = [
  row('a command returns the next state', 'warned', async (bench) => {
    const db = await bench.start(withCommands({ set: (state: Untyped, count: number) => ({ ...state, count }) }));
    await db.call.set(1);
    await bench.reported('warned', /"set" returned.*change the state in place/);
  }),
  row('accept is async', 'refused', async (bench) => {
    await bench.refused(bench.start({ ...COUNTER, accept: async () => true }), /synchronous/);
  }),
  row('a command reads this.now', 'refused', async (bench) => {
    function time(this: Untyped) {
      return this.now;
    }
    const db = await bench.start(withCommands({ time }));
    await bench.refused(db.call.time(), /Pass the time as an argument/);
  }),
  row('a query changes the state', 'works', async (bench) => {
    const db = await bench.start({ ...COUNTER, queries: { next: add } });
    expect([await db.query.next(1), await db.query.next(1)]).toEqual([1, 1]);
  }),
  row('a command has versions', 'refused', async (bench) => {
    await bench.refused(bench.start(withCommands({ add: [add, add] })), /version/);
  }),
  row('a command changes the state and then throws', 'works', async (bench) => {
    const db = await bench.start(withCommands({ take: (state: Untyped) => add(state, 1) && refuse() }));
    await expect(db.call.take()).rejects.toMatchObject({ name: 'CommandFailed' });
    expect(await passCheckpoint(db)).toBe(3);
  }),
  row('a command or accept throws a text that resembles a lack of memory', 'works', async (bench) => {
    const db = await bench.start({
      ...withCommands({ refuse }),
      accept: (_: string, name: string) => name !== 'all' || refuse(),
    });
    await expect(db.call.refuse()).rejects.toMatchObject({ name: 'CommandFailed' });
    await expect(db.query.all()).rejects.toMatchObject({ name: 'NotApplied' });
    expect(await passCheckpoint(db)).toBe(3);
  }),
  row('a command stores a large module constant', 'works', async (bench) => {
    const db = await bench.start(withCommands({ join: ({ items }: Untyped) => items.push(PLAN) }));
    await db.call.join();
    await passCheckpoint(db);
    await bench.deploy({}, ['n4']);
    await db.call.join();
    expect(await passCheckpoint(db)).toBe(6);
  }),
  row('a field is added', 'warned', async (bench) => {
    // The client of a test cluster calls only the names in its first definition.
    const db = await bench.start(withCommands({ addField: refuse }));
    await passCheckpoint(db);
    await bench.sleep(500);
    await bench.restartAll({ state: { ...COUNTER.state, next: 1 } });
    const warning = await bench.reported('warned', /lacks state.next.*deploy a command that runs/);
    await bench.restartAll({ commands: { add, addField: new Function('state', codeIn(warning)) } });
    await db.call.addField();
    expect(await db.query.all()).toMatchObject({ count: 3, next: 1 });
  }),
  row('a command is edited on one member', 'repaired', async (bench) => {
    const db = await bench.start(COUNTER);
    await bench.deploy({ commands: { add: (state: Untyped) => add(state, 2) } }, ['n4']);
    expect(await passCheckpoint(db)).toBe(3);
    await bench.reported('repaired', /differ.*restart/i);
    await bench.cluster.restart('n4', COUNTER);
    expect(await passCheckpoint(db)).toBe(6);
  }),
  row('a command stores an instance of a class', 'refused', async (bench) => {
    const db = await bench.start(withCommands({ keep: ({ items }: Untyped) => items.push(/a/) }));
    await bench.refused(db.call.keep(), /items\[0\] cannot be stored.*Use JSON values/);
    expect(await passCheckpoint(db)).toBe(3);
  }),
  row('an argument overflows the stack of every member', 'repaired', async (bench) => {
    const db = await bench.start(withCommands({ depth: (_: Untyped, n: number) => depthOf(n) }));
    await expect(db.with({ timeoutMs: 1_000 }).call.depth(-1)).rejects.toMatchObject({ name: 'OutcomeUnknown' });
    await bench.reported('repaired', /call stack.*restart/i);
    await bench.restartAll(withCommands({ depth: (_: Untyped, n: number) => (n < 0 ? refuse() : depthOf(n)) }));
    expect(await passCheckpoint(db)).toBe(3);
  }),
];
