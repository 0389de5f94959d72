import { expect, test } from 'vitest';
import { handlersOf } from '../../src/replicated/definition.ts';
import { warningOfReturnedState } from '../../src/replicated/returned-state.ts';
import { contentsOf, hasContents } from '../../src/values/contents.ts';

/** Calls a command with the arguments 1, 2 and so on, and counts its warnings. */
function warningsOf<S extends object>(state: S, add: (state: S, n: number) => unknown, isSharded = false): number {
  const logged: string[] = [];
  const handlers = handlersOf({ state, commands: { add } });
  const { commands } = warningOfReturnedState(handlers, (_, message) => logged.push(message), isSharded);
  for (let n = 1; n <= 40; n++) commands.get('add')![0]!.get(1)!.call(undefined, state, n);
  return logged.filter((message) => message.includes('"add" returned a changed copy')).length;
}

/** Returns a command that changes the state in place, and returns its previous value. */
const returningPrevious = (change) => (state, n) => {
  const previous = structuredClone(state);
  change(state, n);
  return previous;
};
const large = () => ({ items: Array(1_100).fill(0), last: { n: 0 } });
const accounts = () => [{ cents: 1 }, { cents: 2 }] as [{ cents: number }, { cents: number }];

test.each(
  Object.entries({
    'a changed field': () => warningsOf({ count: 0, log: [] }, (state, n) => ({ ...state, count: n })),
    'a field that was null': () => warningsOf({ owner: null }, () => ({ owner: 'ada' })),
    'a field that becomes null': () => warningsOf({ owner: 'ada' }, () => ({ owner: null })),
    'a changed field of a large state': () => warningsOf(large(), (state, n) => ({ ...state, last: { n } })),
    'a new key': () => warningsOf({}, (state, n) => ({ ...state, [n]: true })),
    'a longer array': () => warningsOf([0], (state, n) => [n, ...state]),
    'a larger map': () => warningsOf(new Map([[0, 0]]), (state, n) => new Map(state).set(n, n)),
    'a larger set': () => warningsOf(new Set(), (state, n) => new Set(state).add(n)),
    'a change after many calls without one': () => warningsOf({ a: 0 }, (state, a) => (a < 40 ? state : { a })),
    "a shard's changed value": () => warningsOf(accounts(), () => ({ cents: 9 }), true),
    "a shard's changed values": () => warningsOf(accounts(), ([from]) => [from, { cents: 9 }], true),
  }),
)('a command that returns %s warns once', (_, count) => expect(count()).toBe(1));

test.each(
  Object.entries({
    'its previous counters': () =>
      warningsOf(
        { hits: 5 },
        returningPrevious((state) => (state.hits = 0)),
      ),
    'a previous map': () =>
      warningsOf(
        { map: new Map([[0, 0]]) },
        returningPrevious(({ map }, n) => map.set(0, n)),
      ),
    'a previous set': () =>
      warningsOf(
        { set: new Set() },
        returningPrevious(({ set }, n) => set.add(n)),
      ),
    'a previous date': () =>
      warningsOf(
        { at: new Date(0) },
        returningPrevious(({ at }, n) => at.setTime(n)),
      ),
    'a previous large state': () =>
      warningsOf(
        large(),
        returningPrevious(({ last }) => last.n++),
      ),
    "a shard's previous values": () =>
      warningsOf(
        accounts(),
        returningPrevious(([from]) => from.cents--),
        true,
      ),
    'a deep copy': () => warningsOf({ log: [0] }, (state, n) => state.log.push(n) && structuredClone(state)),
    'the fields in another order': () => warningsOf({ a: 0, b: 1 }, (state) => ({ b: ++state.b, a: state.a })),
    'some of the fields': () => warningsOf({ a: 0, b: 1 }, () => ({ a: 5 })),
    'other fields': () => warningsOf({}, () => ({ ok: false })),
    'the size of a field': () => warningsOf({ log: [] }, () => ({ log: 0 })),
    'removed items': () => warningsOf([7], (queue) => queue.splice(0)),
    'other items': () => warningsOf([7], () => [1, 2]),
    'a sorted copy': () => warningsOf([2, 1], (items) => items.toSorted()),
    'another class': () => warningsOf(new Set(), () => [1]),
    'a list of states': () => warningsOf({ a: 0 }, () => [{ a: 1 }]),
    'a getter that throws': () =>
      warningsOf({ a: 0 }, () => Object.defineProperty({}, 'a', { enumerable: true, get: () => JSON.parse('') })),
    'a preview after many other results': () => warningsOf({ a: 0 }, (_, a) => a > 32 && { a }),
    "a copy of one of a shard's values": () => warningsOf(accounts(), ([, to]) => ({ ...to }), true),
  }),
)('a command that returns %s does not warn', (_, count) => expect(count()).toBe(0));

test('bytes are listed without their indexes, and a changed byte is noticed', () => {
  const bytes = Uint8Array.of(7, 8, 9);
  const contents = contentsOf(bytes, 4)!;
  expect(contents).toEqual([bytes, 7, 8, 9]);
  bytes[1] = 0;
  expect(hasContents(bytes, contents)).toBe(false);
});
