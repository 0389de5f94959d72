/** The digest of a command's writes: what it must show, what it must not depend on, and its frozen samples. */
import { describe, expect, test } from 'vitest';
import type { CommandRunner } from '../../src/replicated/command-runner.ts';
import { handlersOf } from '../../src/replicated/definition.ts';
import { DIGEST_VERSION, digestOfChange, NO_WRITES } from '../../src/replicated/digest.ts';
import { runCommand } from '../../src/replicated/shards/execution.ts';
import { original } from '../../src/replicated/transactions/original.ts';
import { StrictChecks } from '../../src/service/testing/strict-checks.ts';
import { contentsOf } from '../../src/values/contents.ts';
import { copyValue, encodeValue } from '../../src/values/values.ts';
import { Queue, SavingQueue, TYPES } from './instance-types.ts';
import { randomCommand } from './random-command.ts';
import { FACTS, level7RunnerOf, runnerOf } from './runner.ts';

type Command = (state) => unknown;

const FIRST_SEED = Number(process.env['DSYS_SEED'] ?? 1);
const SEEDS = Number(process.env['DSYS_SEEDS'] ?? 3);

/** Its items are only appended. */
class ShowingQueue extends SavingQueue {
  override beginSavepoint() {
    const { length } = this.items;
    return { ...super.beginSavepoint(), changes: () => this.items.slice(length) };
  }
}

const ALL_TYPES = { ...TYPES, showing: ShowingQueue };

const initialState = () => ({
  n: 0,
  a: { n: 0 },
  b: { n: 0 },
  list: [{ n: 0 }, { n: 0 }, { n: 0 }],
  numbers: [3, 1, 2],
  map: new Map<unknown, unknown>().set('a', { n: 0 }).set('b', { n: 0 }),
  byObject: new Map().set({ n: 0 }, { n: 0 }).set({ n: 0 }, { n: 0 }),
  set: new Set([1, 2, { n: 0 }, { n: 0 }]),
  dates: [new Date(1), new Date(2)],
  bytes: [new Uint8Array(4), Uint8Array.of(0, 0, 0, 9)],
  copied: [new Queue(), new Queue()],
  showing: [new ShowingQueue(), new ShowingQueue()],
  silent: new SavingQueue(),
});

function digestIn(runner: CommandRunner, command: Command): number {
  runner.execute('command', FACTS, command);
  return runner.lastDigest;
}

const digestOf = (command: Command, create = runnerOf): number => digestIn(create(initialState(), ALL_TYPES), command);

const VALUES = [1, 2, -0, 0.5, 1.5, 2 ** 40, Number.NaN, '1', 'ab', 'ba', 'abc', 'abd', '', 1n, true, null, undefined];

/** No two of these write the same. Each method that can change a container is among them. */
const PLAIN_WRITES: Command[] = [
  ...VALUES.map((value) => (s) => void (s.n = value)),
  ...[{}, Object.create(null), [], new Map(), new Set(), { a: 1 }, { b: 1 }, { a: 2 }, { a: { a: 1 } }, [1], [[1]]].map(
    (value) => (s) => void (s.n = value),
  ),
  ...[1, 2].flatMap((i): Command[] => [
    (s) => (s.n = new Date(i)),
    (s) => (s.n = Uint8Array.of(i)),
    (s) => (s.n = new Set([i])),
    (s) => (s.n = new Map([[i, 0]])),
    (s) => (s.n = new Map([[0, i]])),
    (s) => (s.n = s.list[i]),
    (s) => (s.m = s.dates[i - 1]),
    (s) => (s.m = s.bytes[i - 1]),
    (s) => (s.list[i].n = 1),
    (s) => (s.numbers[i] = 7),
    (s) => (s.numbers.length = i),
    (s) => s.numbers.splice(1, i),
    (s) => s.numbers.splice(i, 0, 7),
    (s) => s.numbers.push(i),
    (s) => s.map.set(i, 0),
    (s) => s.map.set(0, i),
    (s) => s.set.add(i + 2),
    (s) => s.set.delete(i),
    (s) => s.set.delete([...s.set][i + 1]),
    (s) => ([...s.set][i + 1].n = 1),
    (s) => ([...s.byObject.keys()][i - 1].n = 1),
    (s) => ([...s.byObject.values()][i - 1].n = 1),
    (s) => (s.byObject.get([...s.byObject.keys()][i - 1]).n = 2),
    (s) => s.dates[0].setTime(i + 5),
    (s) => s.dates[i - 1].setTime(9),
    (s) => (s.bytes[0][0] = i),
    (s) => (s.bytes[0][i] = 1),
    (s) => (s.bytes[i - 1][0] = 5),
  ]),
  ...['a', 'b'].flatMap((key): Command[] => [
    (s) => (s[key] = 1),
    (s) => (s[key].n = 1),
    (s) => delete s[key],
    (s) => (s.map.get(key).n = 1),
    (s) => s.map.delete(key),
  ]),
  (s) => s.map.clear(),
  (s) => s.set.clear(),
  (s) => s.map.getOrInsert('c', 1),
  (s) => s.map.getOrInsertComputed('d', () => 1),
  (s) => s.numbers.pop(),
  (s) => s.numbers.shift(),
  (s) => s.numbers.unshift(7),
  (s) => s.numbers.sort(),
  (s) => s.numbers.reverse(),
  (s) => s.numbers.fill(7),
  (s) => s.numbers.copyWithin(0, 1),
  (s) => [delete s.numbers[2], (s.numbers.length = 2)],
  (s) => [(s.numbers.x = 1), delete s.numbers.x],
];

const INSTANCE_WRITES: Command[] = [1, 2].flatMap((i): Command[] => [
  (s) => s.copied[0].items.push(i),
  (s) => s.copied[i - 1].items.push(5),
  (s) => s.showing[0].items.push(i),
  (s) => s.showing[0].items.push(Uint8Array.of(i)),
  (s) => s.showing[0].items.push(i, 'last'),
  (s) => s.showing[i - 1].items.push(5),
  (s) => (s.n = new Queue([i])),
  (s) => (s.n = new SavingQueue([i])),
  (s) => (s.n = { inner: new Queue([i]) }),
]);

function shardDigestOf(command: (this: { delete(value: unknown): void }, values) => unknown, key = 'a'): number {
  const entry = { ...FACTS, isTransactional: true, shardDigest: Number.NaN };
  const shard = { initial: encodeValue({ n: 0 }, 'value') };
  const invocation = { handler: command, keys: [key, 'z'], args: [] };
  const values = invocation.keys.map((each) => [each, null] as const);
  runCommand(shard as never, entry as never, invocation as never, values, () => null);
  return entry.shardDigest;
}

const shardDigests = (): number[] => [
  shardDigestOf(([value]) => value.n++),
  shardDigestOf(([value]) => value.n++, 'b'),
  shardDigestOf(([value]) => value.n--),
  shardDigestOf(([value, other]) => [value.n++, other.n++]),
  shardDigestOf(([value, other]) => [value.n--, other.n++]),
  shardDigestOf(function ([value]) {
    this.delete(value);
  }),
];

const SAMPLES = {
  'format level 7': () => PLAIN_WRITES.map((command) => digestOf(command, level7RunnerOf)),
  'format level 8': () => [...PLAIN_WRITES, ...INSTANCE_WRITES].map((command) => digestOf(command)),
  shards: shardDigests,
};

/** Never edit a row. If the same writes get another digest, raise `DIGEST_VERSION`, and replace the row. */
const FROZEN: Record<number, Record<string, number>> = {
  1: { 'format level 7': -1083835925, 'format level 8': 1787896656, shards: 1751127623 },
};

describe.each(Object.entries(SAMPLES))('%s', (name, digests) => {
  test('different writes have different digests', () => {
    const all = [NO_WRITES, ...digests()];
    expect(all.map((digest) => all.indexOf(digest))).toEqual([...all.keys()]);
  });

  test('the same writes keep their digests within a digest version', () => {
    const combined = digests().reduce((sum, digest) => (Math.imul(sum, 31) + digest) | 0, 0);
    expect(combined, 'raise DIGEST_VERSION').toBe(FROZEN[DIGEST_VERSION]?.[name]);
  });
});

describe('a digest ignores', () => {
  test.each<[string, Command]>([
    ['reads and results', (s) => [contentsOf(s, 1e6)!.length, s.a, performance.now()]],
    ['a command that throws', (s) => [s.n++, s.missing.n]],
    ['a command whose commit fails', (s) => void (s.n = { f: () => 0 })],
    ['a savepoint that shows nothing', (s) => s.silent.items.push(1)],
  ])('%s', (_, command) => {
    const runner = runnerOf(initialState(), ALL_TYPES);
    digestIn(runner, (s) => s.n++);
    expect(digestIn(runner, command)).toBe(NO_WRITES);
  });

  test('a value on a shard that stays the same', () => {
    expect(shardDigestOf(([value]) => (value.n = 0))).toBe(NO_WRITES);
  });

  test.each<Command>([
    (s) => s.list.at(-1),
    (s) => s.list.slice(2)[0],
    (s) => s.list.slice(-2)[1],
    (s) => [...s.list][2],
    (s) => s.list.filter((_, i) => i === 2)[0],
    (s) => s.list.find((_, i) => i === 2),
  ])('how an item of an array was reached: %s', (reach) => {
    expect(digestOf((s) => reach(s).n++)).toBe(digestOf((s) => s.list[2].n++));
  });

  test.each<Command>([(s) => s.list.pop(), (s) => s.list.shift(), (s) => s.list.splice(1, 2)[1]])(
    'whether an item was read before it was removed: %s',
    (remove) => {
      const move: Command = (s) => (s.n = remove(s));
      expect(digestOf(move)).toBe(digestOf((s) => [[...s.list], move(s)]));
    },
  );

  test('whether the value of a Map was reached by its key or by a scan', () => {
    const expected = digestOf((s) => s.map.get('b').n++);
    expect(digestOf((s) => [...s.map.values()][1].n++)).toBe(expected);
    expect(digestOf((s) => [...s.map][1][1].n++)).toBe(expected);
  });

  test('the order in which dates, bytes and instances were read', () => {
    const change: Command = (s) =>
      [0, 1].map((i) => [s.dates[i].setTime(9), s.bytes[i][0]++, s.copied[i].items.push(1)]);
    expect(digestOf((s) => [s.copied[1], s.bytes[1], s.dates[1], change(s)])).toBe(digestOf(change));
  });

  test('what is read after a command has inserted a part of original() at format level 7', () => {
    const insert: Command = (s) => void (s.n = { inner: original(s).list });
    const withReads: Command = (s) => [insert(s), s.list[0].n];
    expect(digestOf(withReads, level7RunnerOf)).toBe(digestOf(insert, level7RunnerOf));
  });

  test.each([
    { title: 'at format level 8', create: runnerOf, features: { freezes: true, hasInstances: true } },
    { title: 'at format level 7', create: level7RunnerOf, features: { freezes: true } },
    { title: 'after original() at format level 7', create: level7RunnerOf, features: {}, exposes: true },
  ])('restores, queries, failures and later reads, $title', ({ create, features, exposes }) => {
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      const { copied, showing, silent, ...plain } = initialState();
      const running = create(features.hasInstances ? { ...plain, copied, silent } : plain, TYPES);
      for (let i = 0; i < 20; i++) {
        const where = `command ${i}; replay with DSYS_SEED=${seed} DSYS_SEEDS=1 npx vitest run test/replicated/digest.test.ts`;
        const restored = create(copyValue(running.state as object, 'state', running.format), TYPES);
        const command: Command = (s) => void [exposes && original(s), randomCommand(seed * 20 + i, s, features)];

        running.execute('query', null, (s) => randomCommand(i, s as object, features));
        running.execute('failing', FACTS, (s) => [randomCommand(seed, s as object, features), () => 0]);
        const withReads: Command = (s) => void [command(s), contentsOf(s, 1e6)];
        expect(digestIn(running, withReads), where).toBe(digestIn(restored, command));
      }
    }
  });
});

test('the strict checks pass on the digest of a command on a shard', () => {
  function write(this: object): void {
    Object.assign(this, { shardDigest: 5 });
  }
  const { commands } = new StrictChecks().checked(handlersOf({ state: {}, commands: { write } }));
  const [handler] = commands.get('write')![0]!.values();
  const context = { ...FACTS };
  handler!.call(context as never, {});
  expect(context).toHaveProperty('shardDigest', 5);
});

test('a savepoint that throws in changes() stops the member, after a rollback', () => {
  class Broken extends SavingQueue {
    override beginSavepoint() {
      return { ...super.beginSavepoint(), changes: () => JSON.parse('') };
    }
  }
  const state = { queue: new Broken() };
  const runner = runnerOf(state, { broken: Broken });
  expect(() => digestIn(runner, (s) => s.queue.items.push(1))).toThrow('"broken" threw in changes()');
  expect(state.queue.items).toEqual([]);
});

test.each([5, 261])('the digest of a change to %i bytes shows each position, value and length', (length) => {
  const before = new Uint8Array(length + 1).subarray(1);
  const changed = [...before.keys()].flatMap((i) => [
    before.with(i, 1),
    before.with(i, 2),
    before.with(i, 3).with(0, 4),
  ]);
  const all = [...changed, before.subarray(1), new Uint8Array(length + 1)].map((after) =>
    digestOfChange(before, after),
  );

  expect(digestOfChange(before, before.slice())).toBeNull();
  expect(new Set([null, ...all]).size).toBe(all.length + 1);
});

test('the digest of bytes that were added or removed at the start ignores the rest', () => {
  const digests = [2, 3].map((fill) => {
    const short = new Uint8Array(260).fill(fill);
    const long = Uint8Array.of(...new Uint8Array(8).fill(1), ...short);
    return [digestOfChange(short, long), digestOfChange(long, short)];
  });
  expect(digests[0]).toEqual(digests[1]);
  expect(digests[0]![0]).not.toBe(digests[0]![1]);
});
