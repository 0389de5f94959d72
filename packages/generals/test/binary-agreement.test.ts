import { expect, test } from 'vitest';
import { isDealt, openCoin } from '../src/asynchronous/common-coin.ts';
import { binaryAgreement } from '../src/index.ts';
import { agreedValue, dealt } from './agreement-runner.ts';
import { inAnyOrder, named } from './random-network.ts';

test('any f + 1 shares reveal the same coin, and both outcomes occur', () => {
  const hands = dealt(7, 2, 5, 100);
  const seen = [0, 0];
  for (let round = 0; round < 100; round++) {
    const shares = hands.map(({ shares }, i) => [i, shares[round].share] as const);
    const coins = [
      [0, 1, 2],
      [4, 5, 6],
      [6, 0, 3],
    ].map((nodes) => openCoin(new Map(nodes.map((i) => shares[i]))));
    expect(new Set(coins).size).toBe(1);
    seen[coins[0]]++;
  }
  expect(Math.min(...seen)).toBeGreaterThan(30);
});

test('every other node detects a forged share', () => {
  const hands = dealt(4, 1);
  const { share, tags } = hands[2].shares[0];
  for (const me of [0, 1, 3]) {
    expect(isDealt(hands[me], 1, me, 2, { share, tags })).toBe(true);
    expect(isDealt(hands[me], 1, me, 2, { share: share + 1, tags })).toBe(false);
    expect(isDealt(hands[me], 2, me, 2, { share, tags })).toBe(false);
  }
});

test.each([
  [4, 1],
  [7, 2],
])('%i nodes agree in any message order despite %i traitors', (count, traitors) => {
  const seen = new Set();
  for (let seed = 1; seed <= 8; seed++) seen.add(agreedValue(count, traitors, seed));
  expect(seen).toEqual(new Set([0, 1]));
});

test('B15: a node shows its share of the coin only after n − f nodes have confirmed their bits', () => {
  const nodes = named(4);
  const hands = dealt(4, 1);
  const options = { agreement: 'a', nodes, input: 1, coins: hands[0] } as const;
  const { core } = binaryAgreement({ traitors: 1 }).recover(options, { id: 'n1', boot: 1 } as never, [], 0);
  const showsCoin = (from, ...said) =>
    core
      .step({ type: 'receive', from, message: { agreement: 'a', said, decided: null, repeats: false } }, 0)
      .some((output) => output.type === 'send' && output.message.said.some(({ type }) => type === 'coin'));
  const [value, aux] = [
    { type: 'value', round: 1, bit: 1 },
    { type: 'aux', round: 1, bit: 1 },
  ] as const;
  const conf = { type: 'conf', round: 1, bits: [1] } as const;
  const coin = { type: 'coin', round: 1, ...hands[3].shares[0] } as const;
  // The traitor n4 reveals its share immediately. The node must not reveal its own until n − f nodes have confirmed.
  expect(showsCoin('n4', value, aux, conf, coin)).toBe(false);
  expect(showsCoin('n2', value, aux)).toBe(false);
  expect(showsCoin('n3', value, aux)).toBe(false);
  expect(showsCoin('n2', conf)).toBe(true);
});

test('the nodes still agree after the dealt coins run out', () => {
  const nodes = named(4);
  const hands = dealt(4, 1, 3, 1);
  const protocol = binaryAgreement({ traitors: 1 });
  for (let seed = 1; seed <= 20; seed++) {
    const optionsOf = (id) => ({ input: nodes.indexOf(id) % 2, coins: hands[nodes.indexOf(id)] });
    const { decisions } = inAnyOrder({ protocol, nodes, optionsOf, seed });
    expect(new Set(decisions).size).toBe(1);
    expect(decisions[0]).not.toBeUndefined();
  }
});

test.each(['{"toString":1}', '[0,0]', '[1,0]', '["0"]', '[]', '[0,1,0]', '"0"'])(
  'an invalid set of confirmed bits is rejected: %s',
  (bits) => {
    const protocol = binaryAgreement({ traitors: 1 });
    const frameOf = (said) => protocol.encodeMessage({ agreement: 'a', said, decided: null, repeats: false });
    const conf = { type: 'conf', round: 1, bits: JSON.parse(bits) };
    expect(() => protocol.decodeMessage(frameOf([conf]))).toThrow(expect.objectContaining({ name: 'DecodeError' }));
    expect(protocol.decodeMessage(frameOf([{ ...conf, bits: [0, 1] }])).said).toHaveLength(1);
  },
);

test('missing coins, or coins for another node or fault count, are rejected at startup', () => {
  const hands = dealt(4, 1);
  const begin = (id, coins) => {
    const options = { agreement: 'a', nodes: named(4), input: 1, coins } as const;
    return binaryAgreement({ traitors: 1 }).recover(options, { id, boot: 1 } as never, [], 0);
  };
  expect(() => begin('n2', JSON.parse(JSON.stringify(hands[1])))).not.toThrow();
  for (const wrong of [
    hands[0],
    dealt(4, 2)[1],
    dealt(4, 0)[1],
    { ...hands[1], shares: [] },
    { shares: [1], keys: [1] },
    null,
  ])
    expect(() => begin('n2', wrong)).toThrow(
      expect.objectContaining({ code: 'bad-option', message: expect.stringMatching(/^coins must be/) }),
    );
});
