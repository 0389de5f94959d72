import { below } from '@dsys/core';
import { expect, test } from 'vitest';
import { benOrExchange } from '../src/asynchronous/ben-or.ts';
import { benOr, reliableBroadcast } from '../src/index.ts';
import { longest } from './ben-or-rounds.ts';
import { inAnyOrder, named } from './random-network.ts';

test.each([
  [3, 5],
  [5, 17],
  [7, 65],
])('against the worst scheduler, %i nodes with local coins take %i rounds on average', (nodes, rounds) => {
  const [first, ...rest] = longest(nodes);
  expect([first, rest.pop()]).toEqual([1, 1]);
  expect(new Set(rest)).toEqual(new Set([rounds]));
});

test('with a common coin, any number of nodes takes 3 rounds on average', () => {
  for (const nodes of [3, 5, 7]) expect(new Set(longest(nodes, { isCommon: true }).slice(1, -1))).toEqual(new Set([3]));
});

test.each([
  ['fail-stop', 5, 2],
  ['byzantine', 6, 1],
] as const)('%s: %i nodes agree in any message order despite %i faults', (kind, count, faults) => {
  const protocol = benOr({ faults, kind });
  const nodes = named(count);
  const lie = ({ said, ...frame }, _to, random) => {
    if (kind === 'fail-stop') return null;
    return { ...frame, decided: null, said: said.map((message) => ({ ...message, bit: below(random, 2) })) };
  };
  const seen = new Set();
  for (let seed = 1; seed <= 16; seed++) {
    const inputs = nodes.map((_, i) => (seed >> i) & 1);
    const optionsOf = (id) => ({ input: inputs[nodes.indexOf(id)], seed });
    const { decisions } = inAnyOrder({ protocol, nodes, optionsOf, faulty: nodes.slice(0, faults), lie, seed });
    const [value] = decisions;
    expect([seed, decisions]).toEqual([seed, decisions.map(() => value)]);
    expect([0, 1]).toContain(value);
    seen.add(value);
    const loyal = new Set(inputs.slice(faults));
    if (loyal.size === 1) expect(loyal).toContain(value);
  }
  expect(seen.size).toBe(2);
});

test('with an equivocating sender, all nodes accept the same value or none does', () => {
  const nodes = named(4);
  const protocol = reliableBroadcast({ traitors: 1 });
  const lie = ({ said, ...frame }, _to, random) => ({
    ...frame,
    decided: null,
    said: said.map((message) => ({ ...message, value: 'ab'[below(random, 2)] })),
  });
  const outcomes = new Set();
  for (let seed = 1; seed <= 60; seed++) {
    const given = { protocol, nodes, optionsOf: () => ({ input: 'a' }), seed, asked: ['n1'] };
    expect(new Set(inAnyOrder(given).decisions)).toEqual(new Set(['a']));
    const { decisions } = inAnyOrder({ ...given, faulty: ['n1'], lie });
    expect(new Set(decisions).size).toBe(1);
    outcomes.add(decisions[0]);
  }
  expect(outcomes).toContain('a');
});

test('a node rejects a cluster that is too small at startup', () => {
  const start = (protocol, count, more: object = { seed: 1 }) =>
    protocol.recover({ agreement: 'a', nodes: named(count), input: 1, ...more }, { id: 'n1', boot: 1 }, [], 0);
  expect(() => start(benOr({ faults: 1 }), 5)).toThrow(/^nodes must be 6 or more, got 5/);
  expect(() => start(benOr({ faults: 2, kind: 'fail-stop' }), 4)).toThrow(/^nodes must be 5 or more, got 4/);
  expect(() => start(reliableBroadcast({ traitors: 1 }), 3, {})).toThrow(/^nodes must be more than 3, got 3/);
  expect(() => start(benOr({ faults: 1 }), 6, { seed: 1, input: 2 })).toThrow(/^input must be 0 or 1/);
  expect(() => benOr({ faults: 1, kind: 'lazy' as never })).toThrow(expect.objectContaining({ code: 'bad-option' }));
});

test('the coins of one agreement do not predict the next', () => {
  const flips = (agreement) => {
    const { begin, hear } = benOrExchange(1, 'fail-stop');
    const seat = { me: 0, options: { agreement, nodes: ['a', 'b', 'c'], input: 0, seed: 7 } } as const;
    let { state } = begin(seat);
    const coins = [];
    for (let round = 1; round <= 30; round++)
      for (const [step, ...bits] of [
        ['report', 0, 1],
        ['propose', null, null],
      ] as const)
        for (const [from, bit] of bits.entries()) {
          const turn = hear(state, from, { round, step, bit }, seat);
          state = turn.state;
          if (state.round > round) coins.push(turn.say[0].bit);
        }
    return coins.join('');
  };
  expect(flips('one')).toBe(flips('one'));
  expect(flips('one')).toMatch(/^[01]{30}$/);
  expect(flips('one')).not.toBe(flips('two'));
});
