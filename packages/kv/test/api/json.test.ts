/** The values that `putJson` and `updateJson` accept and refuse. */
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { jsonOf } from '../../src/api/json.ts';

class Point {
  x = 1;
  move = () => {};
}

class Tagged extends Point {
  get [Symbol.toStringTag]() {
    return 'Tagged';
  }
}

class Names extends Set<string> {
  toJSON() {
    return [...this];
  }
}

class Job {
  #id = 7;
  get id() {
    return this.#id;
  }
}

class NamedJob extends Job {
  name = 'mail';
}

class Counter {
  #count = 0;
  next() {
    return ++this.#count;
  }
}

const ids = new WeakMap<object, number>();
class OlderJob {
  name = 'mail';
  get id() {
    return ids.get(this);
  }
}

/** Its private members are a helper, a cache and a method, and its getters derive their values. */
class Square {
  side = 2;
  #log = console.log;
  #area: number | undefined;
  get area() {
    this.#area ??= this.side ** 2;
    return this.#area;
  }
  get perimeter() {
    return this.#times(4);
  }
  #times(n: number) {
    this.#log(n);
    return n * this.side;
  }
}

class Defaults {
  get theme() {
    return 'dark';
  }
}

test.each<[string, unknown]>([
  ['value is an instance with data in private fields', new Job()],
  ['value.named is an instance with data in private fields', { named: new NamedJob() }],
  ['value[0] is an instance with data in private fields', [new Counter()]],
  ['value.older is an instance with data in private fields', { older: new OlderJob() }],
  ['value is NaN', Number.NaN],
  ['value.a[1].b is -Infinity', { a: [0, { b: Number.NEGATIVE_INFINITY }] }],
  ['value["a b"] is an object of type Set', { 'a b': Object.assign(new Set([1]), { label: '' }) }],
  ['value is an object of type Map', Object.assign(new Map(), { label: '' })],
  ['value.m is an object of type Map', runInNewContext('({ m: new Map() })')],
  ['value[0] is an object of type Promise', [Promise.resolve()]],
  ['value.e is an object of type Error', { e: Object.assign(new Error('lost'), { code: 1 }) }],
  ['value.r is an object of type RegExp', { r: /a/ }],
  ['value.h is an object of type Headers', { h: new Headers({ a: 'b' }) }],
  ['value is an object of type Uint8Array', Uint8Array.of(1)],
  ['value.at is an invalid Date', { at: new Date('never') }],
  ['value[0] is undefined', [undefined]],
  ['value[0] is a function', [() => {}]],
  ['value.s is a symbol', { s: Symbol('s') }],
  ['value.p.x is NaN', { p: Object.assign(new Point(), { x: Number.NaN }) }],
  ['value.k is NaN', { k: { toJSON: (key: string) => (key === 'k' ? Number.NaN : 1) } }],
])('the error says that %s', (message, value) => {
  expect(() => jsonOf(value)).toThrow(`${message}, which JSON cannot represent.`);
});

test.each<[string, unknown]>([
  ['primitives', [null, true, '', -0, 1e308, {}, []]],
  ['an optional field', { a: undefined }],
  ['instances of classes', [new Point(), new Tagged(), new (class {})()]],
  ['private helpers and derived getters', [new Square(), new Defaults()]],
  ['private fields and toJSON', Object.assign(new Job(), { toJSON: () => ({ id: 7 }) })],
  [
    'private fields that an own property exposes',
    Object.defineProperty(new Job(), 'id', { value: 7, enumerable: true }),
  ],
  ['objects without a prototype, or of another realm', [Object.create(null), runInNewContext('[{}, new Date(0)]')]],
  ['objects with toJSON', [new Date(0), new URL('https://a.example'), Buffer.of(1), new Names(['ada'])]],
  ['fields with special names', { toJSON: 1, constructor: 2 }],
])('a value with %s becomes the result of JSON.stringify', (_, value) => {
  expect(jsonOf(value)).toBe(JSON.stringify(value));
});

test('a cycle is refused', () => {
  const cycle: unknown[] = [];
  cycle.push(cycle, cycle);
  expect(() => jsonOf(cycle)).toThrow('circular');
});
