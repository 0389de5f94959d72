/** Instances of registered classes in a transaction. `transactions.test.ts` also runs random commands on them. */
import { describe, expect, test } from 'vitest';
import { draftOf } from '../../src/replicated/transactions/draft.ts';
import { original } from '../../src/replicated/transactions/original.ts';
import { Queue, SavingQueue, TYPES } from './instance-types.ts';
import { bytesOf, call, FACTS, runnerOf } from './runner.ts';

function refuse(): never {
  throw new Error('refused');
}

describe.each([
  ['without a savepoint', Queue],
  ['with a savepoint', SavingQueue],
])('an instance %s', (_, Class) => {
  const itemsOf = (runner) => runner.read(({ queue }) => queue.items);

  test('keeps the changes of a command, but not those of a failed command or a query', () => {
    const runner = runnerOf({ queue: new Class() }, TYPES);
    call(runner, ({ queue }) => queue.items.push(1));
    expect(() => call(runner, ({ queue }) => [queue.items.push(2), refuse()])).toThrow('refused');
    expect(() => call(runner, (state) => [state.queue.items.push(3), void (state.x = refuse)])).toThrow('state.x');
    expect(runner.read(({ queue }) => queue.items.push(4))).toBe(2);
    expect([itemsOf(runner), runner.visibleState.queue.items]).toEqual([[1], [1]]);
  });

  test('can be the whole state', () => {
    const runner = runnerOf(new Class(), TYPES);
    call(runner, ({ items }) => items.push(1));
    expect(() => call(runner, ({ items }) => [items.push(2), refuse()])).toThrow('refused');
    expect(runner.read(({ items }) => items)).toEqual([1]);
  });

  test('shows its changes in a result that is a view of its container', () => {
    const runner = runnerOf({ queue: new Class() }, TYPES);
    expect(call(runner, (state) => state.queue.items.push(1) && state).queue.items).toEqual([1]);
    expect(runner.read((state) => state).queue.items).toEqual([1]);
  });

  test.each<[string, (state, queue: Queue) => unknown, (state) => Queue]>([
    ['an existing field', (s, queue) => (s.field = queue), (s) => s.field],
    ['a new field', (s, queue) => (s.x = queue), (s) => s.x],
    ['an item', (s, queue) => (s.list[0] = queue), (s) => s.list[0]],
    ['an item that moves', (s, queue) => [s.list.push(queue), s.list.shift()], (s) => s.list[1]],
    ['a key', (s, queue) => s.map.set(queue, 1), (s) => [...s.map.keys()][0]],
    ['a new record', (s, queue) => (s.x = { list: [queue] }), (s) => s.x.list[0]],
  ])('that is a constant is copied into %s, with the changes after its insertion', (_, insert, find) => {
    const runner = runnerOf({ field: 0, list: [0, 0], map: new Map() }, TYPES);
    const constant = new Class();
    call(runner, (state) => void [insert(state, constant), find(state).items.push(1)]);
    expect(() => call(runner, () => [constant.items.push(2), refuse()])).toThrow('refused');
    call(runner, (state) => find(state).items.push(3));

    expect([runner.read((state) => find(state).items), constant.items]).toEqual([
      [1, 3],
      [1, 2],
    ]);
  });
});

describe('an instance without a savepoint', () => {
  test('holds its own copy of a record from the next call on, as it would after a restart', () => {
    const runner = runnerOf({ job: { priority: 1 }, queue: new Queue() }, TYPES);
    call(runner, ({ job, queue }) => queue.items.push(job));
    call(runner, ({ job }) => (job.priority = 9));
    expect(call(runner, ({ queue }) => queue.items)).toEqual([{ priority: 1 }]);
  });

  test('fails the command if its toBytes throws at the commit', () => {
    const runner = runnerOf({ n: 0, queue: new Queue() }, TYPES);
    const before = bytesOf(runner);
    expect(() => call(runner, (state) => [state.n++, state.queue.items.push(1n)])).toThrow('BigInt');
    expect(() => call(runner, (state) => void [state.n++, (state.x = new Queue([1n]))])).toThrow('BigInt');
    expect(bytesOf(runner)).toBe(before);
  });

  test('may reuse the buffer of its toBytes, and keep the argument of its fromBytes', () => {
    const buffer = new Uint8Array(1);
    const cell = {
      is: (value: object) => value instanceof Int8Array,
      toBytes: (value: Int8Array) => buffer.fill(value[0]!),
      fromBytes: (bytes: Uint8Array) => new Int8Array(bytes.buffer, bytes.byteOffset, 1),
    };
    const runner = runnerOf([Int8Array.of(1), Int8Array.of(5)], { cell });
    call(runner, (cells) => [cells[0][0]++, cells[1][0]++, cells.push(Int8Array.of(8), Int8Array.of(9))]);
    expect(() => call(runner, (cells) => [cells[0][0]++, refuse()])).toThrow('refused');
    expect(runner.read((cells) => cells.map(([n]) => n))).toEqual([2, 6, 8, 9]);
  });
});

describe('a savepoint', () => {
  const typesWith = (beginSavepoint: unknown) => ({
    saving: SavingQueue,
    custom: {
      is: (value) => value instanceof Int8Array,
      toBytes: () => Uint8Array.of(),
      fromBytes: refuse,
      beginSavepoint,
    },
  });

  test('begins once for each instance that a call reads, and ends once', () => {
    const events: string[] = [];
    const begin = ([n]) => {
      events.push(`begin ${n}`);
      return { commit: () => events.push(`commit ${n}`), rollBack: () => events.push(`rollBack ${n}`) };
    };
    const runner = runnerOf([Int8Array.of(1), Int8Array.of(2)], typesWith(begin));
    call(runner, (list) => list[0] === list.at(0));
    runner.read((list) => list[1].length);
    expect(events).toEqual(['begin 1', 'commit 1', 'begin 2', 'rollBack 2']);
  });

  test('must begin with a function', () => {
    class Odd extends Queue {}
    Object.assign(Odd.prototype, { beginSavepoint: true });
    expect(() => runnerOf({}, typesWith(5))).toThrow(/types.custom.beginSavepoint must be a function/);
    expect(() => runnerOf({}, { odd: Odd })).toThrow(/types.odd.beginSavepoint must be a function/);
  });

  test.each([undefined, { commit: refuse }, { rollBack: refuse }])('fails the command if it is %o', (savepoint) => {
    const runner = runnerOf(
      [0, Int8Array.of(1)],
      typesWith(() => savepoint),
    );
    expect(() => call(runner, (list) => [list[0]++, list[1][0]++])).toThrow('an object with commit() and rollBack()');
    expect(runner.state).toEqual([0, Int8Array.of(1)]);
  });

  test.each([
    ['commit', () => 0, [1]],
    ['rollBack', refuse, []],
  ])('stops the member if its %s throws, and the other savepoints still end', (end, finish, items) => {
    const state = { odd: Int8Array.of(1), queue: new SavingQueue() };
    const runner = runnerOf(
      state,
      typesWith(() => ({ commit: refuse, rollBack: refuse })),
    );
    const command = ({ odd, queue }) => [odd.length, queue.items.push(1), finish()];
    expect(() => runner.execute('command', FACTS, command)).toThrow(`type "custom" threw in ${end}(): refused`);
    expect(state.queue.items).toEqual(items);
  });
});

describe('original() in a query', () => {
  const records = () => Array.from({ length: 150 }, (_, n) => ({ n, tags: [] }));
  const isFast = (runner, name: string) => runner.read((state) => draftOf(original(state[name])) === undefined);

  test('returns a view only of a part that leads to an instance without a savepoint', () => {
    const queue = new Queue();
    const cycle = { list: [] };
    cycle.list.push(cycle);
    const plain = { records: records(), cycle, saving: [new SavingQueue()] };
    const hidden = {
      deep: [{ a: [queue] }],
      key: new Map([[queue, 1]]),
      value: new Map([[1, queue]]),
      set: new Set([queue]),
    };
    const runner = runnerOf({ ...plain, ...hidden }, TYPES);
    expect(Object.keys(runner.state).filter((name) => isFast(runner, name))).toEqual(Object.keys(plain));
    expect(runner.read(({ deep }) => [original(deep), original(deep)].every((each) => each === deep))).toBe(true);
  });

  test.each<[string, (state) => unknown]>([
    ['a new instance', (state) => (state.records[5].queue = new Queue())],
    ['a stored instance', (state) => (state.records[5].queue = state.other.queue)],
    ['a record that has an instance', (state) => state.records[5].tags.push(state.other)],
  ])('notices that a large part has gained %s', (_, change) => {
    const runner = runnerOf({ records: records(), other: { queue: new Queue() } }, TYPES);
    expect([isFast(runner, 'records'), isFast(runner, 'records')]).toEqual([true, true]);
    call(runner, (state) => void change(state));
    expect(isFast(runner, 'records')).toBe(false);

    call(runner, (state) => void state.records.splice(5, 1));
    expect(isFast(runner, 'records')).toBe(true);
  });

  test('searches a large part once, while commands only add new plain data to it', () => {
    let searches = 0;
    const is = (value: object) => ++searches > 0 && value instanceof SavingQueue;
    const counted = { is, toBytes: refuse, fromBytes: refuse, beginSavepoint: refuse };
    const runner = runnerOf({ records: [...records(), new SavingQueue()] }, { counted, queue: Queue });

    expect(isFast(runner, 'records')).toBe(true);
    call(runner, (state) => state.records.push({ n: 0 }));
    expect([isFast(runner, 'records'), searches]).toEqual([true, 1]);
  });

  test('works after the query has read an instance', () => {
    const runner = runnerOf({ queue: new Queue(), list: [] }, TYPES);
    expect(runner.read(({ queue, list }) => queue.items && original(list) !== list)).toBe(true);
  });
});
