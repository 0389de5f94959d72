import { keyValue, lock, queue, register } from '@dsys/check';
import { describe, expect, test } from 'vitest';
import { callText, moments, valueText, verdictSentence } from '../src/index.ts';
import { drawn, event, pictured } from './history.ts';

const stale = [
  event(1, 'invoke', 'write', 1),
  event(1, 'ok', 'write'),
  event(2, 'invoke', 'read'),
  event(2, 'ok', 'read', 1),
  event(2, 'invoke', 'read'),
  event(2, 'ok', 'read', null),
];

describe('a linearizable history', () => {
  const overlapping = [
    event(1, 'invoke', 'write', 1),
    event(2, 'invoke', 'read'),
    event(2, 'ok', 'read', 1),
    event(1, 'ok', 'write'),
  ];

  test('has a point in each bar, in linearization order', () => {
    const { bars, copies } = drawn(overlapping, register);
    const points = bars.map(({ point }) => point!);
    expect(points.map(({ nth }) => nth)).toEqual([1, 2]);
    for (const { start, end, point } of bars) {
      expect(point!.at).toBeGreaterThan(start);
      expect(point!.at).toBeLessThan(end!);
    }
    expect(points[0]!.at).toBeLessThan(points[1]!.at);
    expect(copies).toMatchObject([{ name: 'state', initial: 'null', states: [{ text: '1' }, { text: '1' }] }]);
  });

  test('keeps each key apart', () => {
    const { copies } = drawn(
      [event(1, 'invoke', 'put', 1, 'x'), event(2, 'invoke', 'put', 2, 'y'), event(1, 'ok', 'put', 1, 'x')],
      keyValue,
    );
    expect(copies.map(({ name }) => name)).toEqual(['key x', 'key y']);
  });

  test('shows whether a pending operation must have taken effect', () => {
    const open = event(1, 'invoke', 'enqueue', 7);
    const { bars } = drawn([open, event(2, 'invoke', 'dequeue'), event(2, 'ok', 'dequeue', 7)], queue);
    expect(bars[0]).toMatchObject({ end: null, point: { nth: 1 }, note: 'no answer' });
    expect(drawn([open], queue).bars[0]).toMatchObject({ point: null, note: 'need not have happened' });
  });
});

describe('a counterexample', () => {
  test('marks its operations, and those that cannot be linearized next', () => {
    const { bars, copies } = drawn([event(3, 'invoke', 'read'), event(3, 'ok', 'read', null), ...stale], register);
    expect(bars.map(({ tone }) => tone)).toEqual(['aside', 'involved', 'involved', 'refused']);
    expect(copies[0]).toMatchObject({ isStuck: true, states: [{ text: 'null' }, { text: '1' }, { text: '1' }] });
  });

  test('of a read that overlaps the only write has no row that stops at the initial state', () => {
    const { bars, copies } = drawn([stale[0], stale[2], event(2, 'ok', 'read', 99), stale[1]], register);
    expect(bars.map(({ tone }) => tone)).toEqual(['aside', 'refused']);
    expect(copies).toEqual([]);
  });

  test('is summarized with the state and the result that contradicts it', () => {
    const { verdict } = pictured(stale, register);
    expect(
      verdictSentence(verdict, { history: stale, model: register, nameOf: (process) => `client ${process}` }),
    ).toBe(
      'After “write 1” and “read → 1”, the state is 1. The result of “read → null” of client 2 contradicts that state. No other order that the operations’ times allow explains all results.',
    );
  });

  test('names the holder of a lock', () => {
    const history = [1, 2].flatMap((who) => [event(who, 'invoke', 'acquire'), event(who, 'ok', 'acquire', true)]);
    const { verdict } = pictured(history, lock);
    expect(verdictSentence(verdict, { history, model: lock })).toContain('After “acquire”, the state is held by');
  });
});

test('linearization points increase and stay inside overlapping bars', () => {
  let seed = 1;
  const draw = (below: number): number => (seed = (seed * 48_271) % 2_147_483_647) % below;
  for (let trial = 0; trial < 300; trial++) {
    const times = Array.from({ length: 8 }, () => 1 + draw(1_000)).sort((a, b) => a - b);
    const order = times.map((time) => {
      const from = time - 1 - draw(40);
      return { from, to: draw(5) === 0 ? null : time + draw(40) };
    });
    const found = moments(order, 2_000);
    for (const [i, at] of found.entries()) {
      expect(at).toBeGreaterThanOrEqual(order[i]!.from);
      expect(at).toBeLessThanOrEqual(order[i]!.to ?? 2_000);
      if (i > 0) expect(at).toBeGreaterThanOrEqual(found[i - 1]!);
    }
  }
});

test('formats operation labels', () => {
  const call = { key: '', input: undefined, output: undefined, end: 1 };
  expect(callText({ ...call, f: 'write', input: 3, output: 3 })).toBe('write 3');
  expect(callText({ ...call, f: 'read', output: 'a b' })).toBe('read → "a b"');
  expect(callText({ ...call, f: 'get', key: 'x', output: null })).toBe('get x → null');
  expect(callText({ ...call, f: 'cas', input: [1, 2], output: false })).toBe('cas 1⇒2 → false');
  expect(callText({ ...call, f: 'enqueue', input: 1, end: Number.POSITIVE_INFINITY })).toBe('enqueue 1');
  expect(valueText('null')).toBe('"null"');
});

test('long values that differ only at their end have different labels', () => {
  expect(valueText('3f2a9c1e-0000-4000-8000-000000000002')).toBe('"3f2a9c1e-000…-000000000002"');
  expect(valueText('3f2a9c1e-0000-4000-8000-000000000003')).toBe('"3f2a9c1e-000…-000000000003"');
});
