/** A model that changes a `Map`, `Set` or typed array in place gets the verdicts of its twin that does not. */
import { below, pick, seededRandom } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import { ILLEGAL, linearizable, ModelError, sequentiallyConsistent, set, textOf } from '../src/index.ts';
import { randomHistory, sequentialHistory } from './random-history.ts';

/** The built-in `set` model, with its members in the `Set`, `Map`, array, typed array or object that `membersOf` finds in the state. */
const inPlace = (init, membersOf) => ({
  name: 'in place',
  init,
  step(state, { f, input, output }) {
    const members = accessTo(membersOf(state));
    if (f === 'contains') return output === undefined || output === members.has(input) ? state : ILLEGAL;
    if (f === 'add' && !members.has(input)) members.add(input);
    if (f === 'remove' && members.has(input)) members.delete(input);
    return state;
  },
});

function accessTo(members) {
  if (members instanceof Set) return members;
  if (members instanceof Map) {
    return { has: (x) => members.has(x), add: (x) => members.set(x, true), delete: (x) => members.delete(x) };
  }
  if (ArrayBuffer.isView(members)) {
    const at = (x) => 'xy'.indexOf(x);
    return { has: (x) => members[at(x)] === 1, add: (x) => members[at(x)]++, delete: (x) => members[at(x)]-- };
  }
  if (Array.isArray(members)) {
    return {
      has: (x) => members.includes(x),
      add: (x) => members.push(x),
      delete: (x) => members.splice(members.indexOf(x), 1),
    };
  }
  return { has: (x) => x in members, add: (x) => Reflect.set(members, x, 1), delete: (x) => delete members[x] };
}

class Tags {
  names = new Set();
  #field = 'names';
  members() {
    return this[this.#field];
  }
}

class Groups extends Map {
  main = 'a';
  members() {
    return this.get(this.main);
  }
}

const withGetter = () => ({
  tags: new Set(),
  get both() {
    return [this.tags];
  },
});

function overlapping() {
  const whole = new Uint8Array(2);
  return [whole.subarray(0, 1), whole];
}

const SHAPES = [
  ['a Set', () => new Set(), (state) => state],
  ['a Map', () => new Map(), (state) => state],
  [
    'a Set in an array in an object',
    () => ({ owner: null, bytes: new Uint8Array(1), sets: [1, new Set()] }),
    (state) => state.sets[1],
  ],
  ['a Set in a frozen object', () => Object.freeze({ tags: new Set() }), (state) => state.tags],
  ['a Set in a Map', () => new Map([['a', new Set()]]), (state) => state.get('a')],
  ['an array in a Map', () => new Map([['a', []]]), (state) => state.get('a')],
  ['an object in a Set', () => new Set([{}]), ([first]) => first],
  ['an array as the key of a Map', () => new Map([[[], 1]]), ([[key]]) => key],
  ['a Set in an instance with a private field', () => new Tags(), (state) => state.members()],
  ['a Set in a subclass of Map', () => new Groups([['a', new Set()]]), (state) => state.members()],
  ['a Set behind a getter', withGetter, (state) => state.both[0]],
  ['a Uint8Array', () => new Uint8Array(2), (state) => state],
  ['a part of a Buffer', () => Buffer.alloc(8).subarray(3, 5), (state) => state],
  ['a Float64Array in a frozen object', () => Object.freeze({ cells: new Float64Array(2) }), (state) => state.cells],
  ['an Int32Array in a Map', () => new Map([['a', new Int32Array(2)]]), (state) => state.get('a')],
  ['typed arrays that overlap', overlapping, ([, whole]) => whole],
];

const FIRST_SEED = Number(process.env.DSYS_SEED ?? 1);
const draw = (random) => ({
  f: pick(random, ['add', 'add', 'remove', 'contains', 'contains']),
  input: pick(random, ['x', 'y']),
  output: below(random, 2) === 0,
});

describe.each([linearizable, sequentiallyConsistent])('%o', (check) => {
  test.each(SHAPES)('gives the right verdicts if a model changes %s, and keeps its init', (_shape, init, membersOf) => {
    const model = inPlace(init(), membersOf);
    const verdicts = new Set();
    for (let seed = FIRST_SEED; seed < FIRST_SEED + 60; seed++) {
      const history = randomHistory(seededRandom(seed), { processes: 3, operations: 7, draw });
      const { verdict } = check(history, set);
      expect(check(history, model).verdict, `Replay: DSYS_SEED=${seed} npx vitest run in-place-changes`).toBe(verdict);
      verdicts.add(verdict);
    }
    expect(verdicts).toEqual(new Set(['ok', 'illegal']));
    expect(textOf(model.init)).toBe(textOf(init()));
  });

  test.each([
    ['copies', (state) => new Map(state)],
    ['changes', (state) => state],
  ])('accepts a model that %s its Map and compares objects by identity', (_how, writable) => {
    const [first, second] = [{ id: 1 }, { id: 2 }];
    const step = (state, { f, input, output }) => {
      if (f === 'put') return writable(state).set(input.id, input);
      return state.get(input) === output ? state : ILLEGAL;
    };
    const history = sequentialHistory([
      { f: 'put', input: first },
      { f: 'put', input: second },
      { f: 'get', input: 1, output: first },
    ]);
    expect(check(history, { name: 'records', init: new Map(), step }).verdict).toBe('ok');
  });

  test('undoes changes to a Set that an operation has brought into the state', () => {
    const tags = inPlace(null, (state) => state.tags);
    const step = (state, operation) => (operation.f === 'create' ? operation.input : tags.step(state, operation));
    const history = [
      ...sequentialHistory([{ f: 'create', input: { tags: new Set() } }]),
      ...sequentialHistory([
        { f: 'contains', input: 'x', output: false },
        { f: 'add', input: 'x' },
      ]),
    ];
    // The later checks meet an input that the first has frozen.
    expect([1, 2, 3].map(() => check(history, { ...tags, step }).verdict)).toEqual(['ok', 'ok', 'ok']);
  });
});

const ADD_X = sequentialHistory([{ f: 'add', input: 'x' }]);

test('a step that changes its Set and then throws leaves init as it was', () => {
  const model = { name: 'typo', init: new Set(), step: (state, { input }) => state.add(input).missing() };
  expect(() => linearizable(ADD_X, model)).toThrow(ModelError);
  expect(model.init.size).toBe(0);
});

test('a state with a cycle can be checked if the model has stateText', () => {
  const init = { self: null, tags: new Set() };
  init.self = init;
  const model = { ...inPlace(init, (state) => state.tags), stateText: (state) => textOf(state.tags) };
  const history = [...ADD_X, ...sequentialHistory([{ f: 'contains', input: 'x', output: true }])];
  expect([linearizable(history, model).verdict, init.tags.size]).toEqual(['ok', 0]);
});

test('a change through a DataView is undone', () => {
  const init = new DataView(new ArrayBuffer(1));
  const step = (view) => view.setUint8(0, 1) ?? view;
  const texts = [];
  linearizable(ADD_X, { name: 'view', init, step, stateText: (view) => String(texts.push(view.getUint8(0))) });
  expect([texts.at(-1), init.getUint8(0)]).toEqual([1, 0]);
});

test('an object in a Map keeps its identity when a step changes it', () => {
  const worker = { jobs: 0 };
  const step = (state, { output }) => (++state.get('w').jobs === output && state.get('w') === worker ? state : ILLEGAL);
  const history = sequentialHistory([1, 2].map((output) => ({ f: 'take', output })));
  const { verdict } = linearizable(history, { name: 'jobs', init: new Map([['w', worker]]), step });
  expect([verdict, worker.jobs]).toEqual(['ok', 0]);
});

test('a model that modifies a nested array outside any collection gets an error', () => {
  const model = { name: 'list', init: { bytes: new Uint8Array(1), items: [] }, step: (state) => state.items.push(1) };
  expect(() => linearizable(ADD_X, model)).toThrow(ModelError);

  // The same holds for a state that an earlier step has returned.
  const step = (state) => (state === null ? { lists: [[]] } : state.lists[0].push(1));
  expect(() => linearizable([...ADD_X, ...ADD_X], { name: 'later', init: null, step })).toThrow(ModelError);
});

test.each([
  ['removes the last entry', (state) => state.delete('list'), 'map[]'],
  ['renames a key', (state) => state.set('new', state.get('list')).delete('list'), 'map[["new",[1]]]'],
  ['shortens an array', (state) => state.get('list').pop(), 'map[["list",[]]]'],
])('if a step %s, stateText sees that change and init does not keep it', (_what, change, expected) => {
  const texts = [];
  const model = {
    name: 'lists',
    init: new Map([['list', [1]]]),
    step(state) {
      change(state);
      return state;
    },
    stateText: (state) => String(texts.push(textOf(state))),
  };
  linearizable(ADD_X, model);
  expect(texts).toEqual([expected]);
  expect(model.init).toEqual(new Map([['list', [1]]]));
});

test('a subclass whose set appends keeps its entries', () => {
  class Lists extends Map {
    set(key, value) {
      return super.set(key, [...(this.get(key) ?? []), value]);
    }
  }
  const step = (state, { input, output }) => (state.set('a', input).get('a').join() === output ? state : ILLEGAL);
  const history = sequentialHistory(['1', '1,2', '1,2,3'].map((output, i) => ({ f: 'add', input: i + 1, output })));
  expect(linearizable(history, { name: 'lists', init: new Lists(), step }).verdict).toBe('ok');
});

test('a Set is protected if a step returns it in a frozen object', () => {
  const tags = new Set();
  const step = (state, { input }) => (state === null ? Object.freeze({ tags }) : state.tags.add(input));
  linearizable([...ADD_X, ...ADD_X], { name: 'frozen', init: null, step });
  expect(tags.size).toBe(0);
});

test('a frozen state with a cycle can be checked', () => {
  const node = { next: null };
  node.next = node;
  const model = { name: 'cycle', init: Object.freeze({ node }), step: (state) => state, stateText: () => '' };
  expect(linearizable(ADD_X, model).verdict).toBe('ok');
});

test('a long chain of frozen objects does not overflow the stack', () => {
  let init = null;
  for (let i = 0; i < 20_000; i++) init = Object.freeze({ previous: init });
  const model = { name: 'chain', init, step: (state) => state, stateText: () => '' };
  expect(linearizable(ADD_X, model).verdict).toBe('ok');
});

test('a change between two checks is part of the state, and is not undone', () => {
  const account = { tags: [] };
  const model = inPlace(new Map([['ada', account]]), (state) => state.get('ada').tags);
  const containsX = sequentialHistory([{ f: 'contains', input: 'x', output: true }]);
  expect(linearizable(containsX, model).verdict).toBe('illegal');

  account.tags = ['x'];
  const removeX = sequentialHistory([{ f: 'remove', input: 'x' }]);
  expect([linearizable([...containsX, ...removeX], model).verdict, account.tags]).toEqual(['ok', ['x']]);
});

test.each([
  ['reorders a Map', (state) => state.delete('x') && state.set('x', 0)],
  ['replaces a value of a Map', (state) => state.set('x', 1)],
  ['replaces an element', (state) => state.get('all').list.fill(2)],
  ['replaces a member of a Set', (state) => state.get('all').set.add(2).delete(1)],
  ['deletes the last field', (state) => delete state.get('all').record.n],
  ['renames a field', (state) => delete Object.assign(state.get('all').record, { m: 0 }).n],
  ['adds a field that is undefined', (state) => Reflect.set(state.get('all').record, 'm', undefined)],
  ['turns 0 into -0', (state) => Reflect.set(state.get('all').record, 'n', -0)],
])('a step that %s is undone', (_what, change) => {
  const create = () => new Map().set('x', 0).set('all', { list: [1], set: new Set([1]), record: { n: 0 } });
  const init = create();
  linearizable(ADD_X, { name: 'once', init, step: (state) => change(state) && state });
  expect([...init]).toStrictEqual([...create()]);
});

test('an inspection calls no getter, and treats no inherited property as a field', () => {
  const record = Object.create({ inherited: 1 }, { lazy: { enumerable: true, get: () => expect.unreachable() } });
  record.n = 0;
  const step = (state) => (++state.get('a').n === 1 ? state : ILLEGAL);
  const { verdict } = linearizable(ADD_X, { name: 'lazy', init: new Map([['a', record]]), step, stateText: () => '' });
  expect([verdict, Object.keys(record), record.n]).toEqual(['ok', ['lazy', 'n'], 0]);
});

test('subclasses with their own iterators keep their contents', () => {
  class Stack extends Array {
    [Symbol.iterator]() {
      return this.toReversed().values();
    }
  }
  class Table extends Map {
    [Symbol.iterator]() {
      return this.values();
    }
  }
  const init = new Table().set('stack', Stack.of(1, 2)).set('size', 2);
  const step = (state) => (state.get('stack').join() === '1,2' ? state : ILLEGAL);
  const { verdict } = linearizable(ADD_X, { name: 'stack', init, step, stateText: () => '' });
  expect([verdict, init.get('stack').join()]).toEqual(['ok', '1,2']);
});

test('the deletion of a field is undone if the object inherits the same value', () => {
  const record = Object.assign(Object.create({ color: 'red' }), { color: 'red' });
  const step = (state) => delete state.get('a').color && state;
  linearizable(ADD_X, { name: 'defaults', init: new Map([['a', record]]), step, stateText: () => '' });
  expect(Object.keys(record)).toEqual(['color']);
});

test('a state can become a primitive after it has been a Set', () => {
  const step = (state) => (state === 0 ? ILLEGAL : 0);
  expect(linearizable([...ADD_X, ...ADD_X], { name: 'size', init: new Set(), step }).verdict).toBe('illegal');
});
