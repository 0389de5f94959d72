import { inspect, isDeepStrictEqual } from 'node:util';
import { serialize } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, test } from 'vitest';
import { refuseInsideCommand } from '../../src/replicated/running-command.ts';
import { draftOf } from '../../src/replicated/transactions/draft.ts';
import { original } from '../../src/replicated/transactions/original.ts';
import { contentsOf } from '../../src/values/contents.ts';
import { encodeLosslessly } from '../../src/values/values.ts';
import { Queue, SavingQueue, TYPES } from './instance-types.ts';
import { bytesOf, call, FACTS, level7RunnerOf, runnerOf } from './runner.ts';

const PLAIN = 'Use JSON values, Map, Set, Date, bigint or Uint8Array.';
const SPECIAL = 'is a getter, a setter, hidden or read-only. Assign the value itself, or compute it in a query.';
const HOLE = 'it is an array with a hole. Remove items with splice(), and use a Map if the indexes have gaps.';
const ARRAY_REMEDY = 'Use a Map for values with keys. To store only the items of an array, copy it with [...array].';
const SYMBOL = 'it has a symbol key. Use a string as the key.';
const PROTOTYPE = 'its prototype was changed. If a key can be "__proto__", use a Map.';

const shop = () => ({
  users: new Map([['ada', { tags: ['a'], roles: new Set(), since: new Date(5) }]]),
  list: [{ n: 1 }, { n: 2 }],
  seats: Uint8Array.of(1, 2),
});

function refuse(): never {
  throw new Error('refused');
}

// These texts are replicated results, so they must not change within a format level.
const LOSSES: [title: string, command: (state) => unknown, path: string, because: string][] = [
  [
    'a property of a Map',
    (s) => (s.users.bob = 1),
    'state.users',
    'it is a Map with the property "bob". Use map.set(key, value) instead of map[key] = value.',
  ],
  [
    'a property of a new Map',
    (s) => (s.x = [Object.assign(new Map(), { a: 1 })]),
    'state.x[0]',
    'it is a Map with the property "a". Use map.set(key, value) instead of map[key] = value.',
  ],
  [
    'a property of a Set',
    (s) => (s.users.get('ada').roles.admin = true),
    'state.users.ada.roles',
    'it is a Set with the property "admin". Use set.add(value) instead of assigning a property.',
  ],
  [
    'a property of a Date',
    (s) => (s.users.get('ada').since.zone = 'UTC'),
    'state.users.ada.since',
    'it is a Date with the property "zone". Store the value next to the Date.',
  ],
  [
    'a property of an array',
    (s) => (s.list.ada = 1),
    'state.list',
    `it is an array with the property "ada". ${ARRAY_REMEDY}`,
  ],
  ['a negative index', (s) => (s.list[-1] = 1), 'state.list', `it is an array with the property "-1". ${ARRAY_REMEDY}`],
  [
    'an index beyond the largest',
    (s) => (s.list[2 ** 32 - 1] = 1),
    'state.list',
    `it is an array with the property "4294967295". ${ARRAY_REMEDY}`,
  ],
  [
    'the result of match',
    (s) => (s.x = 'a'.match(/a/)),
    'state.x',
    `it is an array with the property "index". ${ARRAY_REMEDY}`,
  ],
  [
    'a write with the method of the prototype',
    (s) => void Map.prototype.set.call(s.users, 'bob', 1),
    'state.users',
    'it was changed through a method of its prototype. Call the method on the collection itself, as in map.set(key, value).',
  ],
  ['a deleted item', (s) => delete s.list[0], 'state.list', HOLE],
  ['an index after the end', (s) => (s.list[1e9] = 1), 'state.list', HOLE],
  ['a larger length', (s) => (s.list.length = 3), 'state.list', HOLE],
  ['a new sparse array', (s) => s.list.push(new Array(2)), 'state.list[2]', HOLE],
  ['a symbol key', (s) => (s.list[1][Symbol.for('a')] = 1), 'state.list[1]', SYMBOL],
  ['a symbol key of an array', (s) => (s.list[Symbol.for('a')] = 1), 'state.list', SYMBOL],
  ['a symbol key of a new object', (s) => s.users.set(5, { [Symbol.for('a')]: 1 }), 'state.users[5]', SYMBOL],
  [
    'a getter of a new object',
    (s) =>
      (s.x = {
        get total() {
          return 1;
        },
      }),
    'state.x',
    `its property "total" ${SPECIAL}`,
  ],
  [
    'a hidden property',
    (s) => (s.x = Object.defineProperty({}, 'a', { value: 1 })),
    'state.x',
    `its property "a" ${SPECIAL}`,
  ],
  [
    'a getter of a stored object',
    (s) => Object.defineProperty(s.list[0], 'n', { get: () => 1 }),
    'state.list[0]',
    `its property "n" ${SPECIAL}`,
  ],
  ['a read-only property', (s) => Object.defineProperty(s, 'x', { value: 1 }), 'state', `its property "x" ${SPECIAL}`],
  ['a prototype', (s) => Reflect.set(s.list[0], '__proto__', {}), 'state.list[0]', PROTOTYPE],
  ['a prototype of a new object', (s) => Reflect.set((s.x = {}), '__proto__', { a: 1 }), 'state.x', PROTOTYPE],
  ['a prototype of an array', (s) => Reflect.set(s.list, '__proto__', {}), 'state.list', PROTOTYPE],
  [
    'a frozen stored object',
    (s) => Object.freeze(s.list),
    'state.list',
    'it was frozen or sealed. Freeze structuredClone(part) instead, and pass such a copy to a library that freezes, such as Immer or Mutative.',
  ],
  [
    'a native copy of a Set',
    (s) => (s.x = Set.prototype.difference.call(s.users.get('ada').roles, new Set())),
    'state.x.(item)',
    'a native method has copied a Map or Set of the state without its entries. Copy it with structuredClone(part), also before you pass it to a library such as Mutative.',
  ],
  [
    'bytes whose buffer was transferred',
    (s) => s.seats.buffer.transfer(),
    'state.seats',
    'its buffer was transferred. Store an array of the new buffer in its place, or transfer a copy.',
  ],
  ['a function', (s) => s.users.get('ada').tags.push(() => 1), 'state.users.ada.tags[1]', `it is a function. ${PLAIN}`],
  [
    'a symbol',
    (s) => s.users.get('ada').roles.add(Symbol()),
    'state.users.ada.roles.(item)',
    `it is a symbol. ${PLAIN}`,
  ],
  [
    'a class as a key',
    (s) => s.users.set(/a/, 1),
    'state.users.(key)',
    `it is an instance of RegExp. ${PLAIN} A class must be in the definition's types, on all members.`,
  ],
  [
    'a Buffer',
    (s) => (s.users.get('ada').hash = Buffer.of(1)),
    'state.users.ada.hash',
    'it is a Buffer, which would be restored as a plain Uint8Array. Store new Uint8Array(buffer), and use Buffer.from(bytes) wherever you read it.',
  ],
];

describe('a value that a snapshot would lose', () => {
  test.each(LOSSES)('fails the command, with its path and the remedy: %s', (_, command, path, because) => {
    const runner = runnerOf(shop());
    const before = bytesOf(runner);
    const failing = (state) => void [(state.count = 1), command(state)];

    expect(() => call(runner, failing)).toThrow(
      new RegExp(`^command failed: ${escaped(`${path} cannot be stored, because ${because}`)}$`),
    );
    expect(bytesOf(runner)).toBe(before);
    expect(() => encodeLosslessly(runner.state, 'state')).not.toThrow();
    expect(call(runner, (state) => Object.keys(state.users))).toEqual([]);
  });

  test('is not found in a Map of another realm, whose prototype has a polyfill', () => {
    const runner = runnerOf({});
    const seats = runInNewContext('Map.prototype.polyfill = () => undefined; new Map([[1, [2]]])');
    call(runner, (state) => void (state.seats = seats));
    expect(runner.state).toEqual({ seats: new Map([[1, [2]]]) });
  });

  test('is found in a dictionary, in a state that has cycles', () => {
    const state = { rows: Object.create(null) };
    const runner = runnerOf(Object.assign(state, { self: state }));
    state.rows.a = { up: state, cells: {} };
    expect(() => call(runner, ({ self }) => void (self.rows.a.cells.b = refuse))).toThrow(
      'state.rows.a.cells.b cannot',
    );
  });

  test.each(['writable', 'enumerable', 'configurable'])('includes a property that is not %s', (attribute) => {
    const descriptor = { value: 1, writable: true, enumerable: true, configurable: true, [attribute]: false };
    expect(() => call(runnerOf({}), (state) => void Object.defineProperty(state, 'a', descriptor))).toThrow(SPECIAL);
  });

  test('is allowed until the command ends', () => {
    const runner = runnerOf(shop());
    call(runner, (state) => {
      state.hash = Buffer.of(1);
      state.hash = new Uint8Array(state.hash);
      state.list[0].cache = () => 1;
      state.list.shift();
      state.users.get('ada').cache = () => 1;
      state.users.delete('ada');
    });
    expect(runner.state).toEqual({
      users: new Map(),
      list: [{ n: 2 }],
      seats: Uint8Array.of(1, 2),
      hash: Uint8Array.of(1),
    });
  });

  test('is found in a record that remains reachable only through objects that the command has not read', () => {
    const record = {};
    const runner = runnerOf({ queue: [record], archive: { all: [record] } });
    expect(() => call(runner, (state) => void (state.queue.pop().a = refuse))).toThrow('state.archive.all[0].a cannot');
  });
});

const escaped = (text: string) => text.replace(/[^\w ]/g, '\\$&');

describe('an inserted object', () => {
  test('is copied, so a later command changes neither a constant nor its other uses', () => {
    const EMPTY = Object.freeze({ tags: [], bytes: new Uint8Array(1), since: new Date(0) });
    const runner = runnerOf({});
    call(runner, (state) => void (state.a = EMPTY));
    call(runner, (state) => void (state.b = EMPTY));
    call(runner, ({ a }) => [a.tags.push(1), a.bytes[0]++, a.since.setTime(1), (a.n = 1)]);

    const empty = { tags: [], bytes: new Uint8Array(1), since: new Date(0) };
    expect(EMPTY).toEqual(empty);
    expect(runner.state).toEqual({ a: { tags: [1], bytes: Uint8Array.of(1), since: new Date(1), n: 1 }, b: empty });
  });

  test('keeps "__proto__" as an ordinary key', () => {
    const runner = runnerOf({ a: JSON.parse('{"__proto__":{"n":1}}'), c: {} });
    call(runner, (state) => {
      state.b = JSON.parse('{"__proto__":{"n":2}}');
      Reflect.get(state.a, '__proto__').n++;
      Reflect.set(state.c, '__proto__', 'ignored');
      Object.defineProperty(state.c, '__proto__', { value: 3, writable: true, enumerable: true, configurable: true });
    });
    expect(() => call(runner, (state) => [Reflect.get(state.a, '__proto__').n++, refuse()])).toThrow('refused');
    expect(JSON.stringify(runner.state)).toBe(
      '{"a":{"__proto__":{"n":2}},"c":{"__proto__":3},"b":{"__proto__":{"n":2}}}',
    );
  });

  test('can be a list that is linked 30,000 deep', () => {
    const runner = runnerOf({});
    call(runner, (state) => {
      for (let i = 0; i < 30_000; i++) state.head = { next: state.head };
    });
    expect(contentsOf(runner.state as object, 1e6)).toHaveLength(90_003);
  });
});

describe('a view', () => {
  test('is cloned, compared and printed like the changed object', () => {
    const change = (state) => [state.users.set('bob', 1), delete state.list[0].n, state.list.push(3)];
    const expected = shop();
    change(expected);

    const seen = call(runnerOf(shop()), (state) => {
      change(state);
      return [
        structuredClone(state),
        isDeepStrictEqual(state, expected),
        inspect(state, { depth: 9, breakLength: 999 }),
      ];
    });
    expect(seen).toEqual([expected, true, inspect(expected, { depth: 9, breakLength: 999 })]);
  });

  test.each(['users', 'list', 'record'])('that native code cannot clone gives an error with the remedy: %s', (name) => {
    const runner = runnerOf({ ...shop(), record: {} });
    const native = structuredClone;
    const remedy = / could not be cloned\. Native code such as postMessage\(\) .* Pass it structuredClone\(part\)\.$/;
    expect(() => call(runner, (state) => serialize(state[name]))).toThrow(remedy);
    expect(() => runner.read((state) => native(state[name]))).toThrow(
      expect.objectContaining({ name: 'DataCloneError', message: expect.stringMatching(remedy) }),
    );
    expect(call(runner, (state) => serialize(structuredClone(state[name])).length)).toBeGreaterThan(0);
  });

  test('is not confused with an object that inherits from it', () => {
    const runner = runnerOf(shop());
    expect(() => call(runner, (state) => void (state.x = Object.create(state.list[0])))).toThrow('state.x cannot be');
  });

  test('of an array undoes a change of more items than a call can take as arguments', () => {
    const list = Array.from({ length: 200_000 }, (_, i) => i);
    const runner = runnerOf({ list: [...list] });
    expect(() => call(runner, (state) => [state.list.splice(1, 150_000), state.list.reverse(), refuse()])).toThrow(
      'refused',
    );
    expect(isDeepStrictEqual(runner.state, { list })).toBe(true);
  });

  test('of an array undoes a sort with a temporary hole', () => {
    const runner = runnerOf([3, 1, 2]);
    const sortWithHole = (list) => [delete list[0], list.sort(), Object.keys(list)][2];
    expect(runner.read(sortWithHole)).toEqual(['0', '1']);
    expect(runner.state).toEqual([3, 1, 2]);
  });
});

describe('a view that outlives its call', () => {
  function keptView() {
    const state = { ...shop(), queue: new Queue(), saving: new SavingQueue() };
    const runner = runnerOf(Object.assign(state, { self: state }), TYPES);
    let kept = {};
    call(runner, (view) => void [(kept = view), view.queue.items.push(1)]);
    return { runner, kept, before: bytesOf(runner) };
  }

  test('shows the current state', () => {
    const { runner, kept } = keptView();
    call(runner, ({ list }) => list[0].n++);
    expect([kept.list[0].n, kept.queue.items, kept.self.self === kept.self]).toEqual([2, [1], true]);
    expect(original(kept.list)).toBe(kept.list);
  });

  test.each<(kept) => unknown>([
    (kept) => kept.list[0].n++,
    (kept) => delete kept.list,
    (kept) => kept.list.pop(),
    (kept) => (kept.list[0] = 1),
    (kept) => kept.users.set('bob', 1),
    (kept) => kept.users.delete('ada'),
    (kept) => kept.users.clear(),
  ])('refuses a write, so that a later command that fails changes nothing: %s', (write) => {
    const { runner, kept, before } = keptView();
    expect(() => call(runner, () => [write(kept), refuse()])).toThrow(
      'A part of the state was changed after the command or query that read it had ended. Change the state only while a command runs, and keep only structuredClone(part) in a variable or in an instance with a savepoint.',
    );
    expect(bytesOf(runner)).toBe(before);
  });

  test('leads only to copies of dates, bytes and instances', () => {
    const { runner, kept, before } = keptView();
    kept.users.get('ada').since.setTime(1);
    kept.seats.fill(0);
    for (const { items } of [kept.queue, kept.saving]) items.push(2);
    expect([bytesOf(runner), kept.seats]).toEqual([before, Uint8Array.of(1, 2)]);
  });

  test('changes nothing in an async function, whose rejection is handled', async () => {
    const runner = runnerOf({ n: 0 });
    const increment = async (state) => {
      await null;
      state.n++;
    };
    expect(() => call(runner, increment)).toThrow('an instance of Promise');
    expect(() => runner.read(increment)).toThrow('an instance of Promise');
    for (let i = 0; i < 5; i++) await null;
    expect(runner.state).toEqual({ n: 0 });
  });
});

describe('a stored Date or byte array', () => {
  test('survives the transfer of its buffer in a failed command or a query, and is replaced by a successful one', () => {
    const runner = runnerOf(shop());
    const grow = (state) => (state.seats = new Uint8Array(state.seats.buffer.transfer(3)));
    expect(() => call(runner, (state) => [grow(state), refuse()])).toThrow('refused');
    runner.read(grow);
    expect(runner.state).toEqual(shop());

    call(runner, grow);
    expect(runner.state.seats).toEqual(Uint8Array.of(1, 2, 0));
  });

  test('is not frozen, and gets no prototype or hidden property, in a failed command', () => {
    const since = new Date(5);
    const spoil = ([date]) => Object.freeze(Object.setPrototypeOf(Object.assign(date, { [Symbol.match]: 1 }), null));
    expect(() => call(runnerOf([since]), (list) => [spoil(list), refuse()])).toThrow('refused');
    expect([Object.isFrozen(since), since.getTime(), Reflect.ownKeys(since)]).toEqual([false, 5, []]);
  });

  test('is not changed through the object that an earlier call has kept, which is inserted as a new one', () => {
    const runner = runnerOf({ since: new Date(5) });
    let kept = new Date(0);
    call(runner, ({ since }) => void (kept = since));
    call(runner, (state) => void [kept.setTime(6), (state.until = kept)]);
    expect(runner.state).toEqual({ since: new Date(5), until: new Date(6) });
  });
});

test.each<[string, (state) => unknown, boolean]>([
  ['reads', (s) => [s.list[0].n, s.seats[0], s.users.get('ada').since], false],
  ['writes a field', (s) => s.list[0].n++, true],
  ['writes a byte', (s) => s.seats[0]++, true],
  ['sets a Date', (s) => s.users.get('ada').since.setTime(6), true],
  ['reads an instance', (s) => s.queue, true],
])('a transaction knows whether a function that %s may have written', (_, step, expected) => {
  for (const runner of [runnerOf, level7RunnerOf].map((create) => create({ ...shop(), queue: new Queue() }, TYPES))) {
    expect(call(runner, (state) => [step(state), draftOf(state)!.scope.mayHaveWritten()][1])).toBe(expected);
  }
});

describe('original()', () => {
  test('returns its argument for a view that has outlived a query', () => {
    let kept = {};
    runnerOf(shop()).read(({ list }) => void (kept = list));
    expect(original(kept)).toBe(kept);
  });

  test('returns its argument in a command, also after a change, so a failure undoes everything', () => {
    const runner = runnerOf(shop());
    const move = (state) => {
      state.users.set('first', original(state.list)[0]);
      state.users.get('first').n++;
      original(state.list).pop();
      refuse();
    };
    expect(() => call(runner, move)).toThrow('refused');
    expect(runner.state).toEqual(shop());
  });

  test('returns the stored records in a query, until that changes the state', () => {
    const state = shop();
    const scan = ({ list }) => [original(list)[0] === state.list[0], list.pop(), original(list) === list, original(5)];
    expect(runnerOf(state).read(scan)).toEqual([true, { n: 2 }, true, 5]);
  });

  test('does not let a query change a record that it has found, and then looks up in the state', () => {
    const runner = runnerOf(shop());
    runner.read((state) => [(state.first = original(state.list)[0]), state.list[0].n++]);
    expect(runner.state).toEqual(shop());
  });
});

describe('a command', () => {
  test('reads the time of its call from Date, which is otherwise unchanged', () => {
    const runner = runnerOf({ since: new Date(5) });
    class Later extends Date {}
    const seen = call(runner, ({ since }) => [
      [
        Date.now(),
        new Date().setUTCMilliseconds(0),
        Date() === String(new Date(FACTS.now)),
        new (class extends Date {})().getTime(),
      ],
      [new Date(9), Date.UTC(1970), since instanceof Date, since.constructor === Date, new Later(3) instanceof Later],
    ]);
    expect(seen).toEqual([
      [FACTS.now, FACTS.now, true, FACTS.now],
      [new Date(9), 0, true, true, true],
    ]);
  });

  test('reads the time of its call from Temporal.Now, which is restored afterwards', ({ skip }) => {
    skip(!globalThis.Temporal, 'this build of Node.js has no Temporal');
    const { Now } = Temporal;
    const seen = call(runnerOf({}), () => [
      String(Temporal.Now.instant()),
      String(Temporal.Now.zonedDateTimeISO()),
      String(Temporal.Now.plainDateTimeISO('Asia/Tokyo')),
      String(Temporal.Now.plainDateISO('Pacific/Honolulu')),
      String(Temporal.Now.plainTimeISO('Asia/Tokyo')),
    ]);

    const instant = Temporal.Instant.fromEpochMilliseconds(FACTS.now);
    const inZone = (zone: string) => instant.toZonedDateTimeISO(zone);
    const [tokyo, honolulu] = [inZone('Asia/Tokyo'), inZone('Pacific/Honolulu')];
    const expected = [
      instant,
      inZone(Now.timeZoneId()),
      tokyo.toPlainDateTime(),
      honolulu.toPlainDate(),
      tokyo.toPlainTime(),
    ];
    expect(seen).toEqual(expected.map(String));
    expect(Temporal.Now).toBe(Now);
  });

  test('gets random numbers that depend only on its index and its cluster', () => {
    const draw = (facts: typeof FACTS) => call(runnerOf({}), () => [Math.random(), Math.random()], facts);
    // They can be stored, so they must not change within a format level.
    expect(draw(FACTS)).toEqual([0.8772490506897193, 0.3771987295030891]);
    expect(new Set([FACTS, { ...FACTS, index: 8 }, { ...FACTS, clusterId: 'other' }].flatMap(draw)).size).toBe(6);
  });

  test('fails if it throws null', () => {
    expect(() =>
      call(runnerOf({}), () => {
        // biome-ignore lint/style/useThrowOnlyError: A command may throw any value.
        throw null;
      }),
    ).toThrow('not an Error was thrown');
  });

  test('restores the globals even if it throws, and what it has kept of them works afterwards', () => {
    const globals = () => [Date, Date.prototype.constructor, Math.random, structuredClone];
    const before = globals();
    let kept = [];
    expect(() => call(runnerOf({}), () => [(kept = globals()), refuse()])).toThrow('refused');

    expect(globals()).toEqual(before);
    expect(kept[0].now()).not.toBe(FACTS.now);
    expect(kept[2]()).toBeLessThan(1);
  });

  test('fails if it makes a call, even if it catches the error', () => {
    const runner = runnerOf({ n: 0 });
    const command = (state) => {
      state.n++;
      expect(refuseInsideCommand).toThrow();
    };
    expect(() => call(runner, command)).toThrow(
      'A command cannot make a call, because every member would make it, also in a replay. Call the function of the other command directly, or make the call after this one has returned.',
    );
    expect([runner.state, refuseInsideCommand()]).toEqual([{ n: 0 }, undefined]);
  });
});
