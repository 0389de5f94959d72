/** The corners of JavaScript's objects, arrays and collections, which the random commands of `transactions.test.ts` miss. */
import { inspect } from 'node:util';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { decodeCallResult } from '../../src/replicated/log-format.ts';
import { original } from '../../src/replicated/transactions/original.ts';
import { bytesOf, call, runnerOf } from './runner.ts';

type Command = (state) => unknown;

const numbers = (length: number) => Array.from({ length }, (_, i) => i);
const FIELD = { writable: true, enumerable: true, configurable: true };

const initial = () => ({
  list: [{ n: 1 }, { n: 2 }, { n: 3 }],
  record: { a: 1, b: { n: 1 }, toString: 'own' },
  dictionary: Object.assign(Object.create(null), { a: 1 }),
  map: new Map<unknown, unknown>([
    ['a', 1],
    ['b', { n: 1 }],
    ['c', 3],
  ]),
  undefinedKey: new Map().set(1, 1).set(undefined, 2),
  set: new Set<unknown>([1, 2, 3]),
  since: new Date(5),
  bytes: Uint8Array.of(1, 2),
  // An entry from before transactions can have stored these.
  frozenList: Object.freeze([{ n: 1 }, 2]),
  sealedList: Object.seal([1, 2]),
  frozen: Object.freeze({ a: 1, b: { n: 1 } }),
  sealed: Object.seal({ a: 1 }),
  closed: Object.preventExtensions({ a: 1, b: 2 }),
});

function refuse(): never {
  throw new Error('refused');
}

/** Returns the result of each step, or the name of its error. */
const outcomesOf = (...steps: (() => unknown)[]) =>
  steps.map((step) => {
    try {
      return step();
    } catch (error) {
      return (error as Error).name;
    }
  });

/** Returns the keys that a loop visits, if it makes a change at the first one. */
function visitedWith(map: Map<unknown, unknown>, change: () => unknown): unknown[] {
  const keys: unknown[] = [];
  for (const key of map.keys()) if (keys.push(key) === 1) change();
  return keys;
}

const ARRAYS: Record<string, Command> = {
  'reads its prototype': ({ list }) => [
    Reflect.get(list, '__proto__') === Array.prototype,
    list[Symbol.unscopables] === Array.prototype[Symbol.unscopables],
    list.constructor === Array,
    list[Symbol.toStringTag],
  ],
  'reads descriptors': ({ list }) => ['length', '0', '3'].map((key) => Object.getOwnPropertyDescriptor(list, key)),
  'assigns the index after the last': ({ list }) => (list[3] = 4),
  'overwrites an item': ({ list }) => (list[2] = 4),
  'defines an item': ({ list }) => Object.defineProperty(list, 0, { value: 4 }),
  'deletes an item, and assigns it again': ({ list }) => [delete list[0], 0 in list, (list[0] = 4)],
  'deletes what it cannot': ({ list }) => ['length', '9', 'x'].map((key) => Reflect.deleteProperty(list, key)),
  'has a property for a while': ({ list }) => [(list.x = 1), (list.x = 2), Object.keys(list), delete list.x],
  'is shortened': ({ list }) => [(list.length = 1), list.push(4)],
  'is extended, and then filled': ({ list }) => [(list.length = 5), list.fill(0, 3)],
  'gets an invalid length': ({ list }) => outcomesOf(() => (list.length = -1)),
  'is emptied from both ends': ({ list }) => [list.pop(), list.shift(), list.pop(), list.pop(), list.shift()],
  'grows at its start': ({ list }) => list.unshift(4, 5),
  'is spliced at its ends': ({ list }) => [list.splice(), list.splice(3, 0, 4), list.splice(9, 1, 5), list.splice(-1)],
  'is spliced inside': ({ list }) => [list.splice(1, 0, 4), list.splice(-9, -1, 5), list.splice(0, 2), list.splice(1)],
  'gets thousands of items inside': ({ list }) => list.splice(1, 1, ...numbers(5_000)),
  'changes more often than it has items': ({ list }) => numbers(40).map((i) => list.push(list.shift().n + i, {})),
  'is sorted and reversed': ({ list }) => [list.sort((a, b) => b.n - a.n) === list, list[0].n++, list.reverse()],
  'is reversed with a hole': ({ list }) => [delete list[0], Object.keys(list.reverse()), list.pop()],
  'is visited without a function': ({ list }) => outcomesOf(() => list.splice(0) && list.map(5)),
  'passes all arguments to a callback': ({ list }) =>
    list.map(function (item, i, all) {
      return [this, item === list[i], all === list];
    }, 'self'),
  'changes the items of a loop': ({ list }) => {
    for (const item of list) item.n++;
  },
  'is changed through a proxy': ({ list }) => [new Proxy(list, {}).push(4), (new Proxy(list, {}).length = 2)],
  'lends its methods': ({ list, record }) => [list.slice.call([1, 2], 1), list.push.call(record, 4)],
  'is frozen': ({ frozenList: list }) => [
    ...['0', '2', 'x', 'length'].map((key) => Reflect.set(list, key, 2)),
    ...['0', '9'].map((key) => Reflect.deleteProperty(list, key)),
    list[0].n++,
  ],
  'is sealed': ({ sealedList: list }) => [
    ...[2, 1].map((length) => Reflect.set(list, 'length', length)),
    ...outcomesOf(
      () => list.push(3),
      () => list.shift(),
    ),
    ...numbers(40).map((i) => (list[i % 2] = i)),
  ],
};

const OBJECTS: Record<string, Command> = {
  'reads its prototype': ({ record, dictionary }) => [
    Reflect.get(record, '__proto__') === Object.prototype,
    [record, dictionary].map((each) => ['a', 'x', 'valueOf', '__proto__'].map((key) => key in each)),
    record[Symbol.toStringTag],
  ],
  'reads descriptors': ({ record }) => ['a', 'x', 'valueOf'].map((key) => Object.getOwnPropertyDescriptor(record, key)),
  'changes one field twice': ({ record }) => [record.a++, record.a++],
  'changes two fields': ({ record }) => [record.a++, (record.b = 2), record.a++],
  'adds a field, and then changes another': ({ record }) => [(record.x = 1), record.a++, record.b.n++],
  'deletes a field, and adds it again': ({ record }) => [
    delete record.a,
    record.a,
    (record.a = 2),
    Object.keys(record),
  ],
  'deletes a field that it has changed': ({ record }) => [record.a++, delete record.a, Object.keys(record)],
  'deletes a field that hides an inherited one': ({ record }) => [delete record.toString, String(record)],
  'deletes a field of a dictionary': ({ dictionary }) => [delete dictionary.a, dictionary.a, 'a' in dictionary],
  'hides an inherited field': ({ record }) => (record.valueOf = 1),
  'has a symbol key for a while': ({ record }) => [(record[Symbol.match] = 1), delete record[Symbol.match]],
  'assigns "__proto__" where that is an ordinary key': ({ record, dictionary }) => {
    Object.defineProperty(record, '__proto__', { ...FIELD, value: 1 });
    return [record, dictionary].map((each) => Reflect.set(each, '__proto__', { n: 1 }));
  },
  'assigns a number to "__proto__"': ({ record }) => Reflect.set(record, '__proto__', 5),
  'has an heir that is written to': ({ record, frozen }) => [
    { ...Object.assign(Object.create(record), { a: 2, x: 3 }) },
    Reflect.set(Object.create(frozen), 'a', 2),
  ],
  'is changed through a proxy': ({ record }) => [new Proxy(record, {}).a++, (new Proxy(record, {}).x = 1)],
  'defines a field again': ({ record }) => Object.defineProperty(record, 'a', { enumerable: true }),
  'is frozen': ({ frozen }) => [
    ...['a', 'x'].flatMap((key) => [Reflect.set(frozen, key, 2), Reflect.deleteProperty(frozen, key)]),
    frozen.b.n++,
  ],
  'is sealed': ({ sealed }) => [
    ...['a', 'x'].flatMap((key) => [Reflect.set(sealed, key, 2), Reflect.deleteProperty(sealed, key)]),
    Reflect.defineProperty(sealed, 'a', { value: 3 }),
    Reflect.defineProperty(sealed, 'a', { ...FIELD, value: 4 }),
  ],
  'cannot get a field by definition': ({ closed }) => Reflect.defineProperty(closed, 'x', FIELD),
  'cannot be extended': ({ closed }) => [Reflect.set(closed, 'x', 1), delete closed.a, closed.b++],
};

const COLLECTIONS: Record<string, Command> = {
  'counts its entries': ({ map }) => [map.set('a', 2).size, map.set('x', 1).size, map.delete('a'), map.size],
  'deletes a key twice': ({ map }) => [map.delete('a'), map.delete('a'), map.get('a'), map.has('a'), map.size],
  'deletes a key that it has added': ({ map }) => [map.set('x', 1).delete('x'), map.size, [...map]],
  'is cleared, and filled again': ({ map }) => [map.set('x', 1).clear(), map.size, [...map.set('b', 2)], map.get('a')],
  'is iterated after a change': ({ map }) => [...map.set('x', 1).set('c', 4).set('a', 2)],
  'is iterated after its first keys are deleted': ({ map }) => [map.delete('a'), map.delete('b'), [...map]],
  'evicts its oldest key in a loop': ({ map }) => numbers(5).map((i) => map.delete([...map.set(i, i).keys()][0])),
  'loses and gains keys in a loop': ({ map }) => visitedWith(map, () => map.set('x', 1).delete('b')),
  'moves its first key in a loop': ({ map }) => visitedWith(map.set('c', 4), () => map.delete('a') && map.set('a', 2)),
  'is cleared in a loop': ({ map }) => visitedWith(map, () => [map.clear(), map.set('c', 4)]),
  'has undefined as a key': ({ undefinedKey: map }) => visitedWith(map, () => map.set('x', 1)),
  'passes all arguments to a callback': ({ map }) => {
    const seen: unknown[] = [];
    map.forEach(function (value, key, all) {
      seen.push([this, value === map.get(key), all === map]);
    }, 'self');
    return seen;
  },
  'turns -0 into 0': ({ set }) => [...set.add(-0).add('a').entries()],
  'moves an item to the end': ({ set }) => [set.delete(1), [...set.add(1).add(2)]],
  'is printed': ({ map, set, list }) => inspect([map.set('x', 1), set.add(4), list]),
  'has a constructor': ({ map, set }) => [map.constructor === Map, set.constructor === Set],
};

const INSERTIONS: Record<string, Command> = {
  'changes a Date and bytes after it has inserted them': (state) => {
    const [date, bytes] = [new Date(1), Uint8Array.of(1)];
    Object.assign(state, { x: date, y: bytes });
    return [state.x === date, date.setTime(2), bytes[0]++];
  },
  'changes a stored Date and bytes': ({ since, bytes }) => [since.setTime(6), bytes[0]++],
  'stores a Date in a second place': (state) => [(state.x = state.since), state.x.setTime(6)],
  'looks up a new object': ({ set, list }) => {
    const item = {};
    return [set.has(item), set.add(item).has(item), list.push(item), list.indexOf(item), set.delete(item)];
  },
  'compares many objects': (state) => {
    const items = numbers(20).map((n) => ({ n }));
    const { record } = state;
    state.list.push(...items);
    return [record === state.record, items.map((item) => state.list.indexOf(item))];
  },
  'puts views into new containers after original()': (state) => {
    original(state);
    const [a, b] = state.list;
    state.x = [new Map().set(a, b).set(1, 1), new Set([a, 1]), { a }, Object.freeze({ b })];
  },
};

describe.each([
  ['an array that', ARRAYS],
  ['an object that', OBJECTS],
  ['a collection that', COLLECTIONS],
  ['a command that', INSERTIONS],
])('a transaction behaves like a plain run, and can be undone, for %s', (_, commands) => {
  test.each(Object.entries(commands))('%s', (_, command) => {
    const [atomic, plain] = [runnerOf(initial()), runnerOf(initial())];

    expect(() => call(atomic, (view) => [command(view), refuse()])).toThrow('refused');
    expect(bytesOf(atomic)).toBe(bytesOf(plain));
    expect(Object.keys(atomic.state.list)).toEqual(['0', '1', '2']);

    const expected = decodeCallResult(
      'command',
      plain.resultOf(() => command(plain.state), true),
    );
    expect([call(atomic, command), bytesOf(atomic)]).toEqual([expected, bytesOf(plain)]);
  });
});

describe('an array from before transactions', () => {
  test('keeps its items if it cannot be extended, because they could not be put back', () => {
    const runner = runnerOf(Object.preventExtensions([1, 2]));
    const remove: Command = (list) => [Reflect.deleteProperty(list, 1), Reflect.set(list, 'length', 1)];
    expect([call(runner, remove), runner.state]).toEqual([
      [false, false],
      [1, 2],
    ]);
  });

  test('gets its items back after a failure, if it is long and sealed', () => {
    const runner = runnerOf(Object.seal(numbers(5_000)));
    expect(() => call(runner, (list) => [list.fill(0), refuse()])).toThrow('refused');
    expect(runner.state).toEqual(numbers(5_000));
  });

  test('with a property can change its items, and gets that property back after a failure', () => {
    const runner = runnerOf(Object.assign([1], { label: 'a' }));
    call(runner, (list) => [(list[1] = 2), (list.length = 2), delete list[5]]);
    expect(() => call(runner, (list) => (list.label = 'b'))).toThrow('with the property "label"');
    expect({ ...(runner.state as object) }).toEqual({ 0: 1, 1: 2, label: 'a' });
  });
});

describe('a view of a collection', () => {
  test('does not show what an earlier command has done to it', () => {
    const runner = runnerOf(new Map(numbers(100).map((i) => [i, i])));
    call(runner, (map) => void Object.preventExtensions(map));
    expect(call(runner, (map) => Object.isExtensible(map))).toBe(true);
    expect(() => call(runner, (map) => (map.x = 1))).toThrow('with the property "x"');
    expect(call(runner, (map) => [map.x, map.size])).toEqual([undefined, 100]);
  });

  test('has no own properties, which would take memory and make V8 copy every Set slowly', () => {
    expect(call(runnerOf(initial()), ({ map, set }) => [map, set].flatMap(Reflect.ownKeys))).toEqual([]);
  });

  test('shows the changes of earlier commands once', () => {
    const runner = runnerOf(new Set([1]));
    call(runner, (set) => void set.add(2));
    expect(call(runner, (set) => [set.add(3).size, [...set]])).toEqual([3, [1, 2, 3]]);
    expect(runner.state).toEqual(new Set([1, 2, 3]));
  });

  test('is not shared with another transaction that runs meanwhile', () => {
    const map = new Map([[1, 1]]);
    const change: Command = (view) => [view.set(2, 2).size, runnerOf(map).read((other) => other.size), view.size];
    expect(call(runnerOf(map), change)).toEqual([2, 1, 2]);
  });

  test('cannot be copied by native code, which would find it empty', () => {
    const native = structuredClone;
    const clone: Command = ({ map, set }) =>
      outcomesOf(
        () => native(map),
        () => native(set),
      );
    expect(call(runnerOf(initial()), clone)).toEqual(['DataCloneError', 'DataCloneError']);
  });
});

test('a constant is copied even if the state already has it', () => {
  const constant = { n: 1 };
  const runner = runnerOf({ a: constant });
  call(runner, (state) => [state.a.n, (state.b = constant)]);
  call(runner, ({ b }) => b.n++);
  expect(runner.state).toEqual({ a: { n: 1 }, b: { n: 2 } });
});

describe('structuredClone in a command', () => {
  test('copies a view that has an instance of a registered class', () => {
    class Point {
      x = 1;
    }
    const is = (value: object) => value instanceof Point;
    const runner = runnerOf({}, { point: { is, toBytes: () => new Uint8Array(0), fromBytes: () => new Point() } });
    const point = new Point();
    call(runnerOf({}), () => 'a command of a service without types');
    expect(call(runner, (state) => structuredClone(Object.assign(state, { point })).point.x)).toBe(1);
  });

  test('uses a polyfill that was installed after an earlier command', () => {
    const runner = runnerOf({});
    const clone: Command = () => structuredClone(1);
    expect(call(runner, clone)).toBe(1);
    vi.stubGlobal('structuredClone', () => 'polyfill');
    onTestFinished(() => void vi.unstubAllGlobals());
    expect(call(runner, clone)).toBe('polyfill');
  });
});

describe('a refusal', () => {
  test.each<[string, Command, string]>([
    ['the path that the command has used', (s) => (s.deep.er.shared.f = refuse), 'state.deep.er.shared.f cannot'],
    ['no deleted path', (s) => [(s.near.shared.f = refuse), delete s.near.shared], 'state.deep.er.shared.f cannot'],
    ['no replaced path', (s) => [(s.near.shared.f = refuse), (s.x = 1), (s.near = 1)], 'state.deep.er.shared.f cannot'],
    ['a part that has left the state', (s) => Object.freeze(s.queue.pop()), 'A part of the state cannot'],
    ['an array without a prototype', (s) => (s.x = Object.setPrototypeOf([], null)), 'state.x cannot'],
    ['a symbol key from before transactions', (s) => (s[Symbol.match] = 2), 'it has a symbol key'],
    ['a function as a prototype', (s) => Reflect.set(s.near, '__proto__', refuse), 'its prototype was changed'],
    ['a setter', (s) => Object.defineProperty(s, 'near', { set: refuse }), 'its property "near" is a getter, a setter'],
  ])('names %s', (_, command, message) => {
    const shared = {};
    const cyclic = { near: { shared }, deep: { er: { shared } }, queue: [{}], [Symbol.match]: 1 };
    const runner = runnerOf(Object.assign(cyclic, { self: cyclic }));
    expect(() => call(runner, (state) => void command(state))).toThrow(message);
  });

  test('removes the property that a command has given a Date', () => {
    const state = initial();
    expect(() => call(runnerOf(state), ({ since }) => (since.zone = 'UTC'))).toThrow('state.since cannot');
    expect(Object.keys(state.since)).toEqual([]);
  });
});

describe('a scan', () => {
  const board = () => {
    const columns = [{}, {}];
    return { columns, cards: numbers(300).map((n) => ({ n, column: columns[n % 2] })) };
  };
  const count = ({ cards, columns }) => cards.filter((card) => card.column === columns[0]).length;

  test('sees one view of each record, however often it runs', () => {
    const runner = runnerOf(board());
    const scan = (state) => [count(state), state.cards.every((card, i) => card === state.cards[i])];
    expect(numbers(3).map(() => runner.read(scan))).toEqual(Array(3).fill([150, true]));
  });

  test('leaves no view that a later command could find in a WeakSet', () => {
    const [runner, seen] = [runnerOf(board()), new WeakSet()];
    runner.read(({ cards }) => cards.map((card) => seen.add(card)).length);
    expect(call(runner, ({ cards }) => cards.some((card) => seen.has(card)))).toBe(false);
  });

  test('keeps its views while another transaction scans the same records in another order', () => {
    const state = board();
    const scan: Command = ({ cards }) => {
      const before = [...cards];
      runnerOf(state).read((other) => other.cards.toReversed().length);
      return cards.every((card, i) => card === before[i]);
    };
    expect(call(runnerOf(state), scan)).toBe(true);
  });

  test('sees one view of each frozen record from before transactions', () => {
    const runner = runnerOf(numbers(300).map((n) => Object.freeze({ n })));
    expect(runner.read((list) => list.every((record, i) => record === list[i]))).toBe(true);
  });
});
