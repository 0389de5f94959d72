/** Entries of format level 7 must replay as they first ran, so these results and texts must never change. */
import { serialize } from 'node:v8';
import { describe, expect, test } from 'vitest';
import { draftOf } from '../../src/replicated/transactions/draft.ts';
import { original } from '../../src/replicated/transactions/original.ts';
import { contentsOf } from '../../src/values/contents.ts';
import { encodeValue } from '../../src/values/values.ts';
import { Queue, TYPES } from './instance-types.ts';
import { bytesOf, call, FACTS, level7RunnerOf } from './runner.ts';

describe('at format level 7', () => {
  test('a write to an heir of a view changes the state', () => {
    const runner = level7RunnerOf({ discount: 0 });
    call(runner, (state) => (Object.create(state).discount = 50));
    expect(runner.state).toEqual({ discount: 50 });
  });

  test('a failed command keeps its changes to an instance, and an inserted instance is not copied', () => {
    const [runner, queue] = [level7RunnerOf({}, TYPES), new Queue()];
    call(runner, (state) => void (state.queue = queue));
    expect(() => call(runner, (state) => [state.queue.items.push(1), refuse()])).toThrow('refused');
    expect([queue.items, runner.visibleState === runner.state]).toEqual([[1], true]);
  });

  test('a failed command loses the bytes that it has transferred, but undoes other changes to bytes and dates', () => {
    const state = { bytes: Uint8Array.of(1), since: new Date(5) };
    const runner = level7RunnerOf(state);
    expect(() => call(runner, ({ bytes, since }) => [bytes[0]++, since.setTime(6), refuse()])).toThrow('refused');
    expect(() => call(runner, ({ since }) => (since.zone = 'UTC'))).toThrow('state.since cannot');
    expect([state, Object.keys(state.since)]).toEqual([{ bytes: Uint8Array.of(1), since: new Date(5) }, []]);

    expect(() => call(runner, ({ bytes }) => [bytes.buffer.transfer(), refuse()])).toThrow('detached');
    expect(state.bytes).toHaveLength(0);
  });

  test('a command gets the stored Date itself', () => {
    const since = new Date(5);
    expect(call(level7RunnerOf([since]), ([date]) => date === since)).toBe(true);
  });

  test.each<[(state) => unknown, RegExp]>([
    [(s) => Object.freeze(s.list), /because it was frozen or sealed\. Freeze a copy instead\.$/],
    [(s) => serialize(s.set), /: Symbol\(a Map or Set of the replicated state\) could not be cloned\.$/],
    [(s) => void (s.x = Set.prototype.union.call(s.set, new Set())), /because it is a symbol\. Use JSON values/],
  ])('an error keeps its text: %s', (command, text) => {
    expect(() => call(level7RunnerOf(initial()), command)).toThrow(text);
  });

  test('the length of an array cannot be defined', () => {
    const shorten = (list) => Object.defineProperty(list, 'length', { value: 0 });
    expect(() => call(level7RunnerOf([1]), shorten)).toThrow('its property "length" is a getter');
  });

  test('the view of a collection has the native prototype, and read-only methods of its own', () => {
    const runner = level7RunnerOf({ map: new Map(), set: new Set([1]) });
    const describeViews = ({ map, set }) => [
      Object.getPrototypeOf(map) === Map.prototype && Object.getPrototypeOf(set) === Set.prototype,
      Object.hasOwn(map, 'get') && Object.hasOwn(set, 'union'),
      set.union(new Set([2])),
    ];
    expect(call(runner, describeViews)).toEqual([true, true, new Set([1, 2])]);
    for (const name of ['add', 'union']) {
      expect(() => call(runner, ({ set }) => (set[name] = 1))).toThrow(
        `Cannot assign to read only property '${name}' of object '#<Set>'`,
      );
    }
  });
});

const shop = () => ({ users: new Map([['ada', {}]]), list: [{ n: 1 }, { n: 2 }] });

const initial = () => ({
  list: [{ n: 1 }, { n: 2 }, { n: 3 }],
  record: { b: {} },
  map: new Map<unknown, unknown>(Object.entries({ a: 1, b: 2, c: 3 })),
  set: new Set([1, 2, 3]),
});

function refuse(): never {
  throw new Error('refused');
}

describe('at format level 7, a view', () => {
  test('that outlives its command changes the stored object directly', () => {
    const runner = level7RunnerOf({ record: { a: 1, b: 2 }, map: new Map([[1, 1]]) });
    let kept = {};
    call(runner, (state) => void (kept = { ...state }));
    Object.assign(kept.record, { a: 3, c: 4 });
    delete kept.record.b;
    kept.map.clear();
    expect(runner.state).toEqual({ record: { a: 3, c: 4 }, map: new Map() });
  });

  test('that moves into an instance of a registered class behaves like a plain object', () => {
    class Queue {
      items = [];
      static fromBytes = () => new Queue();
    }
    const types = {
      queue: {
        is: (value: object) => value instanceof Queue,
        toBytes: (queue: Queue) => encodeValue(queue.items, 'items'),
        fromBytes: Queue.fromBytes,
      },
    };
    const commands: ((state) => unknown)[] = [
      (state) => state.queue.items.push(state.jobs.pop(), state.map, state.jobs, delete state.map, delete state.jobs),
      ({ queue: { items }, owner }) => [items[0].tries++, items[0].log.push(owner), delete items[0].name],
      ({ queue: { items } }) => [items[1].set(2, 2).delete(1), items[1].size, items[2].push(1), [...items[1]]],
      ({ queue: { items } }) => items[1].clear(),
      (state) => (state.done = { job: state.queue.items.shift().tries, rest: state.queue.items.splice(0) }),
    ];
    const initial = () => ({
      queue: new Queue(),
      jobs: [{ tries: 0, name: 'a', log: [] }],
      map: new Map([[1, 1]]),
      owner: {},
    });
    const [atomic, plain] = [level7RunnerOf(initial(), types), level7RunnerOf(initial(), types)];

    for (const command of commands) {
      expect(atomic.execute('command', FACTS, command)).toEqual(plain.resultOf(() => command(plain.state), true));
      expect(bytesOf(atomic)).toBe(bytesOf(plain));
    }
    expect(contentsOf(atomic.state as object, 1e6)!.some(draftOf)).toBe(false);
  });

  test('views that outlive their command read and write the state directly', () => {
    const state = initial();
    let kept = {};
    call(level7RunnerOf(state), (view) => void (kept = { ...view, written: view.list.push(4) }));
    kept.list.push(kept.list.shift());
    Object.assign(kept.list, { 0: 0, x: 1, length: 3 });
    delete kept.list.x;
    kept.map.set('x', { n: 2 }).delete('a');
    kept.set.clear();
    kept.set.add(4);

    expect([state.list, [...state.map.keys()], [...kept.set]]).toEqual([[0, { n: 3 }, 4], ['b', 'c', 'x'], [4]]);
    expect(kept.record.b).toBe(state.record.b);
    expect(original(kept.list)).toBe(state.list);
  });

  test('a view that outlives a failed command writes the state directly too', () => {
    const runner = level7RunnerOf({});
    let kept = {};
    expect(() => call(runner, (view) => [(kept = view), refuse()])).toThrow('refused');
    kept.a = 1;
    expect(runner.state).toEqual({ a: 1 });
  });
});

describe('at format level 7, original()', () => {
  test('opens no object, and the records that it returns stay shared when they are stored again', () => {
    const records = Array.from({ length: 10 }, (_, n) => ({ n }));
    const opened: number[] = [];
    const runner = level7RunnerOf({ list: records, first: records[0] }, undefined, {
      onLargeScan: (_, cost) => opened.push(cost.openedObjects),
    });

    call(runner, (state) => void (state.list = original(state.list).filter(({ n }) => n < 2)));
    expect(call(runner, (state) => [state.list.length, state.list[0] === state.first])).toEqual([2, true]);
    expect(opened).toEqual([2, 3]);
  });

  test('throws after a change, and returns any other value as it is', () => {
    const runner = level7RunnerOf(shop());
    expect(() => call(runner, (state) => [state.list.pop(), original(state.users)])).toThrow(
      'original() was called after a change to the state. Call it before the first change.',
    );
    expect([original(5), original(runner.state)]).toEqual([5, shop()]);
  });

  test('may follow operations that have changed nothing', () => {
    const scan = (state) => [delete state.x, delete state.list[9], state.map.delete('x'), original(state.set)];
    expect(call(level7RunnerOf(initial()), scan)).toEqual([true, true, false, new Set([1, 2, 3])]);
  });

  test('does not let a frozen object, or the view of an earlier command, into the state', () => {
    const runner = level7RunnerOf({ a: { n: 1 } });
    let kept = {};
    call(runner, ({ a }) => void (kept = a));
    call(runner, (state) => void [original(state), (state.b = Object.freeze({ n: 1 })), (state.c = kept)]);
    call(runner, ({ b, c }) => [b.n++, c.n++]);
    expect(runner.state).toEqual({ a: { n: 1 }, b: { n: 2 }, c: { n: 2 } });
  });
});
