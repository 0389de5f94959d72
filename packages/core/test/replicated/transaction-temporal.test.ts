/** Temporal values in transactions. `transactions.test.ts` has them in random commands. */
import { beforeEach, expect, test } from 'vitest';
import { draftOf } from '../../src/replicated/transactions/draft.ts';
import { fullFormat } from '../../src/values/value-format.ts';
import { copyValue, encodeValue } from '../../src/values/values.ts';
import { described, NO_TEMPORAL, temporalValues } from '../values/temporal-samples.ts';
import { TYPES } from './instance-types.ts';
import { bytesOf, call, level7RunnerOf, runnerOf } from './runner.ts';

const day = (number: number) => new Temporal.PlainDate(2030, 1, number);
const date = {
  is: (value: object) => value instanceof Temporal.PlainDate,
  toBytes: (value) => Uint8Array.of(value.day),
  fromBytes: ([number]: Uint8Array) => day(number!),
};
const restored = (state: object, types?: object) => {
  const runner = runnerOf(state, types);
  runner.state = copyValue(state, 'state', runner.format);
  return runner;
};

function digestOf(command: (state) => unknown): number {
  const runner = restored({ days: [day(1), day(2)] });
  call(runner, command);
  return runner.lastDigest;
}

beforeEach(({ skip }) => skip(!globalThis.Temporal, NO_TEMPORAL));

test('the state gets a copy of a constant, as it does of a Date', () => {
  const constant = day(1);
  const runner = runnerOf({ set: new Set(), map: new Map() });
  const holds = (s) => [s.due === constant, s.set.has(constant), s.map.has(constant)];
  const store = (s) => [(s.due = constant), s.set.add(constant), s.map.set(constant, 1)] && holds(s);

  expect(call(runner, store)).toEqual([true, true, true]);
  expect(call(runner, holds)).toEqual([false, false, false]);
  expect(call(runner, (s) => [s.set.has(s.due), s.map.get(s.due)])).toEqual([true, 1]);
  expect(Object.isFrozen(constant)).toBe(false);
});

test('a property is refused, both on a new value and on a stored one', () => {
  const runner = restored({ decoded: day(1) });
  call(runner, (s) => void (s.inserted = day(2)));
  const before = bytesOf(runner);

  expect(() => call(runner, (s) => void ((s.next = day(3)).note = 1))).toThrow(
    'state.next cannot be stored, because it is a Temporal value with the property "note".',
  );
  for (const key of ['decoded', 'inserted']) {
    expect(() => call(runner, (s) => (s[key].note = 1))).toThrow('not extensible');
  }
  expect(bytesOf(runner)).toBe(before);
});

test('reading a value does not count as a possible write', () => {
  expect(call(restored({ due: day(1) }), (s) => s.due.day && draftOf(s)!.scope.mayHaveWritten())).toBe(false);
});

test('structuredClone copies them in a command', () => {
  const runner = restored({ values: temporalValues() });
  const copies = call(runner, (s) => [...structuredClone(s).values, structuredClone(day(1))]) as object[];
  expect(copies.map(described)).toEqual([...temporalValues(), day(1)].map(described));
  expect(() => call(runner, (s) => structuredClone(s, { transfer: [new ArrayBuffer(1)] }))).toThrow('not be cloned');
});

test('structuredClone fails as before on a registered one at level 7, and on an exhausted stack', () => {
  const runner = level7RunnerOf({}, { date });
  runner.format = fullFormat(runner.format.types, false);
  expect(() => call(runner, () => structuredClone(day(1)))).toThrow('not be cloned');

  let list = {};
  for (let i = 0; i < 20_000; i++) list = { list };
  expect(() => call(runnerOf(list), (s) => void structuredClone(s))).toThrow('Maximum call stack size exceeded');
});

test('a registered type keeps precedence', () => {
  const runner = runnerOf({}, { date });
  const digests = [day(9), new Temporal.PlainDate(1999, 9, 9)].map((due) => {
    call(runner, (s) => void (s.due = due));
    return runner.lastDigest;
  });
  expect(digests[0]).toBe(digests[1]);
  expect(call(runner, (s) => [String(s.due), Object.isFrozen(s.due)])).toEqual(['2030-01-09', false]);
  expect(bytesOf(runner)).toContain(Buffer.from('x:date').toString('hex'));
});

test('level 7 refuses them with the texts of release 0.12.0', () => {
  const runner = level7RunnerOf({});
  runner.format = fullFormat([], false);
  const remedy =
    "Use JSON values, Map, Set, Date, bigint or Uint8Array. A class must be in the definition's types, on all members.";
  expect(() => call(runner, (s) => void (s.due = day(1)))).toThrow(
    `state.due cannot be stored, because it is an instance of PlainDate. ${remedy}`,
  );
  expect(() => call(runner, () => day(1))).toThrow(
    `result cannot be serialized, because it is an instance of PlainDate. ${remedy}`,
  );
  expect(() => call(runner, () => structuredClone(day(1)))).toThrow('value cannot be serialized');
});

test('a digest shows a stored value, wherever it came from', () => {
  const linked = [0, 1].map((i) => digestOf((s) => void (s.due = s.days[i])));
  expect(linked).toEqual([1, 2].map((number) => digestOf((s) => void (s.due = day(number)))));
  expect(linked[0]).not.toBe(linked[1]);
  expect(digestOf((s) => void (s.due = [day(1)]))).not.toBe(digestOf((s) => void (s.due = [day(2)])));
});

test('each class has its frozen digest', () => {
  const digests = temporalValues().map((value) => digestOf((s) => void (s.due = value)));
  expect(new Set(digests).size).toBe(digests.length);
  expect(digests).toEqual([
    -1607042320, -939703739, 262493173, -2080951324, -1229227491, 249681045, 971309005, -1334021611, -1875565345,
    -1091651054, 94732692, 75085557, 1255668292,
  ]);
});

test('below level 8, a snapshot has them only if the initial state had', async () => {
  const snapshotAfter = (initial: object) => {
    const runner = level7RunnerOf({});
    runner.initialize(encodeValue(initial, 'state', true, runner.format));
    runner.format = fullFormat([], false);
    runner.state = { due: day(1) };
    return Array.fromAsync(runner.serializer.snapshot());
  };
  await expect(snapshotAfter({ due: day(2) })).resolves.toHaveLength(1);
  await expect(snapshotAfter({})).rejects.toThrow('it is an instance of PlainDate');
});

test('below level 8, the result of a migration must not have them, with or without registered types', async () => {
  for (const types of [undefined, TYPES]) {
    const runner = level7RunnerOf({}, types);
    await expect(runner.serializer.copy([day(1)])).resolves.toHaveLength(1);
    runner.format = fullFormat(runner.format.types, false);
    await expect(runner.serializer.copy([day(1)])).rejects.toThrow('it is an instance of PlainDate');
  }
});
