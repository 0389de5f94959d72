/**
 * A command that chooses its steps from a seed and from what it observes, and returns its observations. So any difference
 * between a view and the real object changes the bytes of its result, or of the state.
 */
import { seededRandom, unit } from '@dsys/codec/random';
import { original } from '../../src/replicated/transactions/original.ts';
import { Queue, SavingQueue } from './instance-types.ts';

const KEYS = ['a', 'b', 'c', 'd', '0', '7', '3', 'toString'];
const PRIMITIVES = [0, -0, 1, 2, Number.NaN, 'a', 'b', 'c', null, undefined, true, 5n];

const isTemporal = (value: object): boolean => Object.prototype.toString.call(value).startsWith('[object Temporal.');

export interface Features {
  /** Whether the command also creates frozen and sealed objects. */
  readonly freezes?: boolean;
  /** Whether it also creates instances of registered classes. */
  readonly hasInstances?: boolean;
  /** Whether it also creates Temporal values. */
  readonly hasTemporal?: boolean;
  /** Whether it also reads and writes through `original`. */
  readonly usesOriginal?: boolean;
}

export function randomCommand(seed: number, state: object, features: Features): unknown {
  const random = seededRandom(seed);
  const below = (count: number): number => Math.floor(unit(random) * count);
  const pick = <T>(items: readonly T[]): T => items[below(items.length)]!;
  const known = [state];
  const trace: unknown[] = [];
  const iterators: IterableIterator<unknown>[] = [];
  let steps = 10 + below(60);

  /** Records an object as its position among the known ones, which depends on its identity. */
  const see = (value) => {
    if (typeof value !== 'object' || value === null) trace.push(typeof value === 'function' ? 'function' : value);
    else trace.push([known.includes(value) ? known.indexOf(value) : known.push(value)]);
    return value;
  };
  const seeAll = (values: Iterable<unknown>): void => void [...values].map(see);
  const old = (): unknown => (below(2) ? pick(PRIMITIVES) : pick(known));
  const creators = [
    () => ({ b: old(), a: { c: old() } }),
    () => [old(), [old()], old()],
    () => new Map().set(old(), old()).set(old(), { a: old() }).set(old(), 1),
    () => new Set([old(), old(), { a: old() }]),
    () => Object.assign(Object.create(null), { a: old() }),
    () => new Date(below(9)),
    () => Uint8Array.of(below(9), 1, 2),
  ];
  if (features.hasInstances) {
    creators.push(
      () => new Queue([below(9)]),
      () => new SavingQueue([below(9)]),
    );
  }
  if (features.hasTemporal) {
    creators.push(
      () => new Temporal.PlainDate(2030, 1, 1 + below(3)),
      () => new Temporal.ZonedDateTime(BigInt(below(3)), 'Europe/Berlin'),
      () => Temporal.Duration.from({ milliseconds: 1_500 * below(3) }),
    );
  }
  if (features.freezes) {
    creators.push(
      () => Object.freeze({ a: old(), b: Object.freeze([old(), { a: old() }]) }),
      () => Object.seal({ a: old(), b: old() }),
    );
  }
  const value = (): unknown => (below(3) ? old() : see(pick(creators)()));
  const values = (): unknown[] => Array.from({ length: below(3) }, value);
  const position = () => pick([0, 1, 2, 3, -1, -2, 9, 1.5, undefined]);
  const keyOf = (collection: Set<unknown>): unknown => (below(3) ? pick([...collection.keys()]) : value());
  const rank = (item: unknown): number => (typeof item === 'object' ? known.indexOf(item) : String(item).length);
  /** A callback that sometimes changes the container that is being iterated. */
  const visit = (container) => (item: unknown) => {
    see(item);
    if (below(3) === 0) step(container, true);
    return below(2);
  };

  const onObject: ((object) => unknown)[] = [
    (o) => see(o[pick(KEYS)]),
    (o) => seeAll(Object.values(o)),
    (o) => (o[pick(KEYS)] = value()),
    (o) => (o[pick(KEYS)] = value()),
    (o) => see(delete o[pick(KEYS)]),
    (o) => seeAll([pick(KEYS) in o, Object.hasOwn(o, pick(KEYS)), ...Object.keys(o)]),
    (o) => see(Object.assign(o, { [pick(KEYS)]: value(), [pick(KEYS)]: value() })),
    (o) => see({ ...o }),
    (o) => see(Object.getOwnPropertyDescriptor(o, pick(KEYS))?.value),
    (o) =>
      Object.defineProperty(o, pick(KEYS), { value: value(), writable: true, enumerable: true, configurable: true }),
    (o) => {
      for (const key in o) visit(o)(key);
    },
  ];
  const iterate = [
    (c) => iterators.push(c[pick(['keys', 'values'])]()),
    (c) => c.forEach(visit(c)),
    (c) => {
      for (const entry of c.entries()) entry.forEach(visit(c));
    },
    (c) => {
      for (const item of c instanceof Map ? c.values() : c) visit(c)(item);
    },
  ];
  const withoutHoles = (array: unknown[]): void => {
    for (let i = 0; i < array.length; i++) if (!(i in array || Reflect.set(array, i, 0))) array.length = i;
  };
  const onArray: ((array) => unknown)[] = [
    ...iterate,
    (a) => seeAll([a[position()], a.at(position()), a.length]),
    (a) => see(a[pick(['push', 'unshift'])](...values())),
    (a) => see(a[pick(['pop', 'shift', 'reverse'])]()),
    (a) => seeAll(a.splice(...[position(), position(), ...values()].slice(0, below(5)))),
    (a) => see(a.sort((x: unknown, y: unknown) => rank(x) - rank(y))),
    (a) => see(a.fill(value(), position(), position()).copyWithin(position(), position())),
    (a) => see(a[pick(['includes', 'indexOf', 'lastIndexOf'])](...[old(), position()].slice(0, 1 + below(2)))),
    (a) => see(a[pick(['find', 'findIndex', 'findLast', 'findLastIndex', 'some', 'every'])](visit(a))),
    (a) => seeAll(a[pick(['map', 'filter', 'flatMap'])](visit(a))),
    (a) => a[pick(['reduce', 'reduceRight'])]((_: unknown, item: unknown) => visit(a)(item), 0),
    (a) => see(pick([() => a.slice(position()), () => a.concat(a), () => a.flat(), () => Array.from(a)])()),
    (a) =>
      see(pick([() => a.toReversed(), () => a.with(0, old()), () => a.toSpliced(1, 1), () => a.toSorted(() => 0)])()),
    (a) => [(a[below(a.length + 3)] = value()), withoutHoles(a)],
    (a) => Array.from({ length: 20 }, () => a.length > 0 && (a[below(a.length)] = old())),
    (a) => [(a.length = below(6)), withoutHoles(a)],
    (a) => [delete a[below(4)], seeAll(Object.keys(a)), withoutHoles(a)],
  ];
  const onCollection: ((collection) => unknown)[] = [
    ...iterate,
    (c) => seeAll([c.has(keyOf(c)), c.size, c.get?.(keyOf(c))]),
    (c) => see(c instanceof Map ? c.set(keyOf(c), value()) : c.add(value())),
    (c) => see(c instanceof Map ? c.set(value(), value()) : c.add(keyOf(c))),
    (c) => see(c.delete(keyOf(c))),
    (c) => see(c.delete(c.keys().next().value)),
    (c) => [keyOf(c)].map((key) => c.delete(key) && (c instanceof Map ? c.set(key, value()) : c.add(key))),
    (c) => below(4) === 0 && c.clear(),
    (c) => see(new c.constructor(c)),
    (c) => c.union && seeAll([...c.union(new Set([old()])), ...new Set([old(), 1]).difference(c), c.isSubsetOf(c)]),
  ];

  function step(target, isNested = false): void {
    if (steps-- <= 0) return;
    try {
      if (!isNested && iterators.length > 0 && below(5) === 0) see((([first]) => first)(pick(iterators)));
      else if (Array.isArray(target)) pick(onArray)(target);
      else if (target instanceof Map || target instanceof Set) pick(onCollection)(target);
      else if (target instanceof Date) see(target.setUTCSeconds(target.getUTCSeconds() + 1));
      else if (target instanceof Uint8Array) see(target.reverse()[below(3)]!++);
      else if (target instanceof Queue) see(below(3) ? target.items.push(below(9)) : target.items.shift());
      else if (features.hasTemporal && isTemporal(target)) seeAll([String(target), target.add({ hours: 24 })]);
      else pick(onObject)(target);
    } catch (error) {
      trace.push((error as Error).name); // The target is frozen or sealed.
    }
  }

  seeAll(Object.values(state));
  while (steps > 0) step(features.usesOriginal && below(2) ? original(pick(known)) : pick(known));
  return { trace, part: pick(known) };
}
