/** Bugs in a command, on all three protocols. Endless loops need real processes, and are in `poison-calls.extended.ts`. */
import { expect } from 'vitest';
import { add, codeIn, depthOf, row, type Untyped, withCommands } from './workbench.ts';

export const DEBUGGING_ROWS = [
  row('a function that a command calls has a misspelt field', 'warned', async (bench) => {
    const appendItem = (state: Untyped) => state.item.push('tea');
    const db = await bench.start(withCommands({ order: (state: Untyped) => appendItem(state) }));
    await expect(db.call.order()).rejects.toMatchObject({ name: 'CommandFailed' });
    await bench.reported('warned', /"order" threw TypeError.*at appendItem/);
  }),
  row('a command resets the state, and returns its previous values', 'works', async (bench) => {
    function flush(state: Untyped) {
      const previous = { ...state };
      state.count = 0;
      return previous;
    }
    const db = await bench.start(withCommands({ flush }));
    await db.call.add(5);
    expect(await db.call.flush()).toMatchObject({ count: 5 });
    expect(bench.logs.join()).not.toContain('returned-state');
  }),
  row('a command assigns to a property of a Map', 'refused', async (bench) => {
    const db = await bench.start({
      ...withCommands({
        book: ({ seats }: Untyped, seat: string) => (seats[seat] = 'Ada'),
        rebook: ({ seats }: Untyped, seat: string) => void seats.set(seat, 'Ada'),
        guest: ({ seats }: Untyped, seat: string) => seats.get(seat),
      }),
      state: { count: 0, seats: new Map() },
    });
    await bench.refused(db.call.book('A1'), /state.seats cannot be stored.*"A1".*set\(key, value\)/);
    await db.call.rebook('A1');
    await bench.deploy({});
    expect(await db.call.guest('A1')).toBe('Ada');
  }),
  row('an endless recursion is refused with the printed statement', 'repaired', async (bench) => {
    const beginningWith = (statement: string) =>
      withCommands({
        nest(state: Untyped, n: number) {
          new Function(statement).call(this);
          return add(state, depthOf(n));
        },
      });
    const db = await bench.start(beginningWith(''));
    await db.call.nest(3);
    await expect(db.with({ timeoutMs: 2_000 }).call.nest(-1)).rejects.toMatchObject({ name: 'OutcomeUnknown' });
    const message = await bench.reported('repaired', /nest.*may have been acknowledged.*--stack-size/);
    await bench.restartAll(beginningWith(codeIn(message)));
    expect(await db.call.nest(1)).toBe(4);
  }),
];
