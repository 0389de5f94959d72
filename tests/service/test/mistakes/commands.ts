/** Commands and queries that break the rules of `replicate()`. */
import { expect } from 'vitest';
import { add, COUNTER, depthOf, PLAN, refuse, row, type Untyped, withCommands } from './workbench.ts';

export const COMMAND_ROWS = [
  row('a command returns the next state', 'warned', async (bench) => {
    const reducer = (state: Untyped, n: number) => ({ ...state, count: state.count + n });
    const db = await bench.start(withCommands({ add: reducer }));
    await db.call.add(1);
    await bench.reported('warned', /"add" returned.*change the state in place.*new version/);
    await bench.deploy(withCommands({ add: [reducer, add] }));
    expect(await db.call.add(2)).toBe(2);
  }),
  row('a command is async', 'refused', async (bench) => {
    await bench.refused(bench.start(withCommands({ add: async () => 1 })), /synchronous function; do any I\/O before/);
  }),
  row('a command reads the clock and draws a random number', 'works', async (bench) => {
    const db = await bench.start(
      withCommands({ stamp: ({ items }: Untyped) => items.push(new Date(), Math.random()) }),
    );
    await db.call.stamp();
    await bench.cluster.member('n3').checkState();
  }),
  row('a command stores a random ID', 'refused', async (bench) => {
    const create = ({ items }: Untyped) => items.push(crypto.randomUUID());
    const db = await bench.start(withCommands({ create }));
    await bench.refused(db.call.create(), /"create" is not deterministic.*as an argument/);
    await bench.deploy(withCommands({ create: [create, ({ items }: Untyped, id: string) => items.push(id)] }));
    expect(await db.call.create(crypto.randomUUID())).toBe(1);
  }),
  row('a command stores a random ID after its trials', 'repaired', async (bench) => {
    const create = ({ items }: Untyped, isPreview: boolean) => isPreview || items.push(crypto.randomUUID());
    function corrected(this: Untyped, { items }: Untyped) {
      return items.push(this.index);
    }
    const db = await bench.start(withCommands({ create }));
    await bench.useUpTrials((member) => member.call.create(true));
    await db.call.create();
    await bench.reported('repaired', /not deterministic.*repair\(\{ from: ID \}\)/);
    await bench.deploy(withCommands({ create: [create, corrected] }));
    await bench.cluster.member('n2').repair({ from: 'n1' });
    expect(await db.call.create()).toBe(2);
  }),
  row('a command changes the state and then throws', 'works', async (bench) => {
    const db = await bench.start(withCommands({ take: (state: Untyped) => add(state, 1) && refuse() }));
    await expect(db.call.take()).rejects.toThrow('the pool is empty');
    expect(await db.call.add(1)).toBe(1);
  }),
  row("an error's text resembles a lack of memory", 'works', async (bench) => {
    const db = await bench.start(withCommands({ refuse }));
    await expect(db.call.refuse()).rejects.toMatchObject({ name: 'CommandFailed' });
    expect(await db.call.add(1)).toBe(1);
  }),
  row('an argument overflows the stack of every member', 'repaired', async (bench) => {
    const db = await bench.start(withCommands({ depth: (_: Untyped, n: number) => depthOf(n) }));
    await db.call.add(1);
    await expect(db.with({ timeoutMs: 2_000 }).call.depth(-1)).rejects.toMatchObject({ name: 'OutcomeUnknown' });
    await bench.reported('repaired', /command .*depth.*acknowledged.*--stack-size.*in place.*restart them/);
    await bench.restartAll(withCommands({ depth: (_: Untyped, n: number) => (n < 0 ? refuse() : depthOf(n)) }));
    expect(await db.call.add(1)).toBe(2);
  }),
  row('a command stores a large module constant', 'works', async (bench) => {
    const db = await bench.start(withCommands({ join: ({ items }: Untyped) => items.push({ plan: PLAN }) }));
    await db.call.join();
    await bench.deploy({}, ['n3']);
    await db.call.join();
    await bench.cluster.member('n3').checkState();
  }),
  row('a command changes a module constant that it has stored', 'refused', async (bench) => {
    const tags: number[] = [];
    const db = await bench.start(withCommands({ join: ({ items }: Untyped) => items.push(tags) && tags.push(1) }));
    await bench.refused(db.call.join(), /not deterministic.*variable outside the state/);
  }),
  row('a command changes a module constant in a way that a trial misses', 'repaired', async (bench) => {
    /** Each process has its own constant. Both runs of a trial set the same flag. */
    const joinWith =
      (flags: boolean[]) =>
      ({ items }: Untyped) => {
        flags[items.length] = true;
        return items.push([flags.filter(Boolean).length]);
      };
    const db = await bench.start(COUNTER);
    for (const id of bench.ids) await bench.deploy(withCommands({ join: joinWith([]) }), [id]);
    await db.call.join();
    await bench.deploy(withCommands({ join: joinWith([]) }), ['n3']);
    await db.call.join();
    await bench.reported('repaired', /not deterministic/);
    await bench.reported('repaired', /^repaired this member/);
    await bench.deploy(withCommands({ join: [joinWith([]), ({ items }: Untyped) => items.push([1])] }));
    expect(await db.call.join()).toBe(3);
  }),
  row('a command stores an instance of a class', 'refused', async (bench) => {
    const db = await bench.start(
      withCommands({ keep: ({ items }: Untyped) => items.push(new URL('https://example.com')) }),
    );
    await bench.refused(db.call.keep(), /items\[0\] cannot be stored.*instance of URL.*Use JSON values/);
  }),
  row('a command uses an array as a dictionary', 'refused', async (bench) => {
    const db = await bench.start(withCommands({ set: ({ items }: Untyped) => (items.ada = 1) }));
    await bench.refused(db.call.set(), /state.items cannot be stored.*"ada".*Use a Map/);
  }),
  row('a caller omits an argument, in a strict test', 'warned', async (bench) => {
    const db = await bench.start({ ...COUNTER, strict: true });
    await db.call.add();
    await bench.reported('warned', /state.count is NaN. Check the arguments/);
  }),
  row('a caller passes a function', 'refused', async (bench) => {
    const db = await bench.start(COUNTER);
    await bench.refused(
      db.call.add(() => 1),
      /Use JSON values/,
    );
  }),
  row('a caller changes a result', 'works', async (bench) => {
    const db = await bench.start(COUNTER);
    (await bench.cluster.member('n1').read((state: Untyped) => state)).count = 9;
    expect(await db.call.add(1)).toBe(1);
  }),
  row('a read sorts the state in place', 'works', async (bench) => {
    const db = await bench.start({ ...COUNTER, state: { count: 0, items: [2, 1] } });
    await bench.cluster.member('n3').read(({ items }: Untyped) => items.sort());
    await db.call.add(1);
    expect(await bench.cluster.member('n3').query.all()).toEqual({ count: 1, items: [2, 1] });
  }),
  row('a caller proposes to the node', 'refused', async (bench) => {
    const db = await bench.start(COUNTER);
    for (const id of bench.ids)
      await bench.refused(bench.cluster.member(id).node.propose(new Uint8Array(40).fill(1)), /Use db.call/);
    expect(await db.call.add(1)).toBe(1);
  }),
];
