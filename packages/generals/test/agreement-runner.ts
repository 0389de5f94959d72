/** Runs binary agreement with Byzantine nodes, one seed at a time. */
import { below, seededRandom } from '@dsys/core';
import { expect } from 'vitest';
import { binaryAgreement, dealCoins } from '../src/index.ts';
import { inAnyOrder, named } from './random-network.ts';

export const dealt = (nodes, traitors, seed = 1, rounds = 12) => {
  const random = seededRandom(seed);
  return dealCoins({ nodes, traitors, rounds, random: (limit) => below(random, limit) });
};

/** Equivocates by sending different bits to different nodes, and sends a corrupted coin share. */
const lie = ({ said, ...frame }, _to, random) => ({
  ...frame,
  decided: below(random, 3) === 0 ? below(random, 2) : null,
  said: said.map((message) => {
    if (message.type === 'conf') return { ...message, bits: [[0], [1], [0, 1]][below(random, 3)] };
    return message.type === 'coin' ? { ...message, share: message.share ^ 1 } : { ...message, bit: below(random, 2) };
  }),
});

/** Runs one seed, asserts agreement and validity, and returns the decided value. */
export function agreedValue(count, traitors, seed) {
  const protocol = binaryAgreement({ traitors });
  const nodes = named(count);
  const hands = dealt(count, traitors, seed);
  const inputs = nodes.map((_, i) => (seed >> i) & 1);
  const optionsOf = (id) => ({ input: inputs[nodes.indexOf(id)], coins: hands[nodes.indexOf(id)] });
  const { decisions } = inAnyOrder({ protocol, nodes, optionsOf, faulty: nodes.slice(0, traitors), lie, seed });
  const [value] = decisions;
  expect([0, 1]).toContain(value);
  expect([seed, decisions]).toEqual([seed, decisions.map(() => value)]);
  const loyal = new Set(inputs.slice(traitors));
  if (loyal.size === 1) expect(loyal).toContain(value);
  return value;
}
