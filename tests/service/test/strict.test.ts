import { ManualClock } from '@dsys/core/driver';
import { type Commands, defineService, original, type Queries } from '@dsys/core/service';
import * as paxos from '@dsys/paxos/service-testing';
import * as raft from '@dsys/raft/service-testing';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { currencies, currenciesOnly, depositV2, first, fragile } from './ledger.ts';
import { virtualTime } from './virtual-cluster.ts';

type State = { items: unknown[] };

function timed() {
  const clock = new ManualClock(1_000_000);
  return { clock, ...virtualTime(clock, []) };
}

async function strictCluster<C extends Commands<State>, Q extends Queries<State>>(
  commands: C,
  queries: Q,
  options = {},
) {
  const { clock, run } = timed();
  const state: State = { items: [2, 1] };
  const warnings: string[] = [];
  const log = (level: string, message: string) => level === 'warn' && warnings.push(message);
  const cluster = await run(
    raft.testCluster({ strict: true, members: ['n1'], clock, log, state, commands, queries, ...options }),
  );
  return { run, warnings, db: cluster.member('n1'), close: () => run(cluster.close()) };
}

describe('a strict test cluster', () => {
  let outside = 0;
  test.each<[string, () => unknown, string]>([
    ['a random UUID', () => new Map([[crypto.randomUUID(), 1]]), 'differ in state.items[2].keys()'],
    ['a variable outside the state', () => ({ n: new Set([outside++]) }), 'differ in state.items[2].n[0]'],
    ['a class instance', () => /a/, 'cannot be serialized'],
  ])('rejects a command that stores %s, and fails again at close()', async (_, value, text) => {
    const { run, db, close } = await strictCluster({ keep: ({ items }) => void items.push(value()) }, {});
    await expect(run(db.call.keep())).rejects.toThrow(text);
    await expect(close()).rejects.toThrow('the command "keep"');
  });

  test('rejects a result that is not deterministic', async () => {
    const { run, db, close } = await strictCluster({ next: () => outside++ }, {});
    await expect(run(db.call.next())).rejects.toThrow('differ in outcome.result');
    await expect(close()).rejects.toMatchObject({ code: 'strict-check-failed' });
  });

  test.each<[string, () => unknown]>([
    ['Math.random()', () => Math.random() < 2],
    ['Date.now()', () => Math.floor(Date.now() / 86_400_000)],
    ['new Date()', () => new Date()],
  ])('accepts a command that stores %s', async (_, value) => {
    const { run, db, close } = await strictCluster({ keep: ({ items }) => items.push(value()) }, {});
    expect(await run(db.call.keep())).toBe(3);
    await close();
  });

  test('accepts changes that are undone: those of a query, and of a command that throws', async () => {
    const take = ({ items }: State) => {
      items.pop();
      throw new RangeError('sold out');
    };
    const { run, db, warnings, close } = await strictCluster({ take }, { sorted: ({ items }) => items.sort() });
    await expect(run(db.call.take())).rejects.toThrow('take failed: sold out');
    expect([await run(db.query.sorted()), await run(db.read(({ items }) => items.pop()))]).toEqual([[1, 2], 1]);
    expect([await run(db.read(({ items }) => items)), warnings]).toEqual([[2, 1], []]);
    await close();
  });

  test('rejects a change through original() in a query, and a savepoint that does not undo a change', async () => {
    class Cell {
      n = 0;
      static fromBytes = ([n]: Uint8Array) => Object.assign(new Cell(), { n });
      toBytes() {
        return Uint8Array.of(this.n);
      }
      beginSavepoint() {
        return { commit: () => undefined, rollBack: () => undefined };
      }
    }
    const count = ({ cell }) => {
      cell.n++;
      throw new RangeError('sold out');
    };
    const options = { types: { cell: Cell }, state: { items: [2, 1], cell: new Cell() } };
    const { run, db, close } = await strictCluster(
      { count },
      { sorted: (state) => original(state).items.sort() },
      options,
    );
    await expect(run(db.query.sorted())).rejects.toThrow(
      'changed state.items[0]. It must only read the result of original()',
    );
    await expect(run(db.call.count())).rejects.toThrow('changed state.cell and then failed. A savepoint must undo');
    await expect(close()).rejects.toThrow('"sorted"');
  });

  describe('rolls back a command that succeeds', () => {
    type Places = Map<string, number>;
    const takeFirst = ({ line }) => line.places.delete(line.places.keys().next().value);

    /** `restore` receives the current and the earlier contents. */
    function lineOptions(restore: (places: Places, before: Places) => void) {
      class Line {
        places: Places = new Map(Object.entries({ a: 1, b: 2 }));
        static fromBytes(bytes: Uint8Array) {
          return Object.assign(new Line(), { places: new Map(JSON.parse(new TextDecoder().decode(bytes))) });
        }
        toBytes() {
          return new TextEncoder().encode(JSON.stringify([...this.places]));
        }
        beginSavepoint() {
          const before = new Map(this.places);
          return { commit: () => undefined, rollBack: () => restore(this.places, before) };
        }
      }
      return { types: { line: Line }, state: { line: new Line() } };
    }

    const putBack = (places: Places, before: Places) => before.forEach((place, key) => void places.set(key, place));

    test('and rejects a savepoint that restores a Map in another order', async () => {
      const { run, db, close } = await strictCluster({ takeFirst }, {}, lineOptions(putBack));
      await expect(run(db.call.takeFirst())).rejects.toThrow(/"line" did not undo .*"takeFirst"/);
      await expect(close()).rejects.toMatchObject({ code: 'strict-check-failed' });
    });

    test('and rejects a savepoint that throws', async () => {
      let rollbacks = 0;
      const throwOnce = () => {
        if (++rollbacks === 1) throw new Error('broken');
      };
      const { run, db, close } = await strictCluster({ takeFirst }, {}, lineOptions(throwOnce));
      await expect(run(db.call.takeFirst())).rejects.toThrow('did not undo');
      await expect(close()).rejects.toThrow('did not undo');
    });

    test('on a copy, so that the command keeps its effect if the savepoint is correct', async () => {
      const restore = (places: Places, before: Places) => {
        places.clear();
        putBack(places, before);
      };
      const { run, db, close } = await strictCluster({ takeFirst }, {}, lineOptions(restore));
      expect(await run(db.call.takeFirst())).toBe(true);
      expect(await run(db.read(({ line }) => [...line.places.keys()]))).toEqual(['b']);
      await close();
    });
  });

  test('warns once about a stored NaN', async () => {
    const keep = ({ items }: State) => items.push(new Map([['a', Number.NaN]]));
    const { run, db, warnings, close } = await strictCluster({ keep }, {});
    await run(Promise.all([db.call.keep(), db.call.keep()]));
    expect(warnings).toEqual([expect.stringContaining('state.items[2].get(a) is NaN')]);
    await close();
  });

  test('accepts the context, shared constants, cycles and errors, and restores the globals', async () => {
    const [constant, globals] = [{ plan: 'free' }, [Date, Math.random]];
    const { run, db, close } = await strictCluster(
      {
        keep(state) {
          state.items.push(constant, state, Number.NaN, this.random(), this.random(), new Date(this.now), this.index);
        },
        refuse() {
          throw new RangeError('sold out');
        },
      },
      {},
    );
    await run(Promise.all([db.call.keep(), db.call.keep()]));
    await expect(run(db.call.refuse())).rejects.toThrow('refuse failed: sold out');
    await close();
    expect([Date, Math.random]).toEqual(globals);
  });
});

test('a test cluster without a log prints one warning about a command that returns the next state', async () => {
  const { clock, run } = timed();
  const print = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => print.mockRestore());
  const cluster = await run(raft.testCluster({ clock, state: { n: 0 }, commands: { set: (_, n: number) => ({ n }) } }));
  for (const id of ['n1', 'n2']) expect(await run(cluster.member(id).call.set(1))).toEqual({ n: 1 });
  await run(cluster.close());
  expect(print.mock.calls).toEqual([[expect.stringContaining('"set" returned a changed copy')]]);
});

describe('rehearseUpgrade', () => {
  test.each([
    ['Raft', raft],
    ['Multi-Paxos', paxos],
  ])('on %s, it runs old calls at every step, and new calls from the activation on', async (_, { rehearseUpgrade }) => {
    const { clock, run } = timed();
    const rehearsal = rehearseUpgrade({
      clock,
      from: first,
      to: currencies,
      oldCalls: (db) => db.call.deposit(1),
      newCalls: (db) => db.call.deposit(1, 'USD'),
    });
    const { state, release, rounds } = await run(rehearsal);
    expect([Object.fromEntries(state.totals), release.stateVersion, rounds]).toEqual([{ EUR: 8, USD: 2 }, 2, 8]);
  });

  const { signature, run } = currencies.commands.deposit;
  const stamped = defineService({ ...currencies, migrate: () => ({ ...currencies.state, migrations: Date.now() }) });
  const withUuid = { ...currencies, migrate: () => ({ ...currencies.state, id: crypto.randomUUID() }) };
  const outside = structuredClone(currencies.state);
  const reusing = { ...currencies, migrate: () => Object.assign(outside, { migrations: outside.migrations + 1 }) };
  test.each([
    ['a migration with a random ID', withUuid, /not deterministic.*result\.id/],
    ['a migration that fills an outside object', reusing, /not deterministic.*result\.migrations/],
    ['an edited command', { ...first, commands: { deposit: depositV2 } }, /the command "deposit" was edited/],
    ['a missing migration', currenciesOnly, /"upgrade n1".*state version 1/],
    ['a migration that throws', fragile, /"activate".*overdrawn/],
    ['a migration that reads the clock', stamped, /migration to state version 2 is not deterministic/],
    ['a missing older signature', { ...currencies, commands: { deposit: { signature, run } } }, /no longer accepts/],
  ])('it reports %s', async (_, to, message) => {
    const { clock, run } = timed();
    const rehearsal = raft.rehearseUpgrade({ clock, from: first, to, oldCalls: (db) => db.call.deposit(-1) });
    await expect(run(rehearsal)).rejects.toThrow(message);
  });
});
