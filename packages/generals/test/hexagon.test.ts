import { expect, test } from 'vitest';
import { hexagonAttack, oralMessages, phaseKing, run, signedMessages } from '../src/index.ts';

/** One round: every node broadcasts its bit, then looks up the three bits in an eight-entry table. */
const ruleOf = (table) => ({
  rounds: 1,
  begin: (me, own) => ({ me, own }),
  say: ({ own }) => [own],
  hear: ({ me, own }, _round, heard) => ({ me, own, left: heard[(me + 2) % 3][0], right: heard[(me + 1) % 3][0] }),
  decide: ({ own, left, right }) => (table >> (4 * own + 2 * left + right)) & 1,
});

test('each of the 256 rules of one round fails, in the pairs that were published', { tags: 'extended' }, () => {
  const failing = {};
  for (let table = 0; table < 256; table++) {
    const places = hexagonAttack(ruleOf(table)).map(({ ring }) => ring.join(''));
    const name = ['12', '23', '34'].filter((place) => places.includes(place)).join(' ');
    failing[name] = (failing[name] ?? 0) + 1;
  }
  expect(failing).toEqual({
    '12': 32,
    '23': 16,
    '34': 32,
    '12 23': 16,
    '23 34': 16,
    '12 34': 64,
    '12 23 34': 80,
  });
});

test.each([
  ['OM(1)', oralMessages({ traitors: 1 }), 3, 1],
  ['phase king', phaseKing({ traitors: 1 }), 3, 1],
  ['OM(2)', oralMessages({ traitors: 2 }), 6, 2],
  ['phase king for three', phaseKing({ traitors: 3 }), 9, 3],
])('%s fails for a loyal pair, and the script reproduces the failure', (_name, protocol, nodes, traitors) => {
  const [betrayal] = hexagonAttack(protocol, { nodes, traitors });
  const { execution, script, loyal } = betrayal;
  expect(execution.traitors.length).toBeLessThanOrEqual(traitors);
  expect(loyal.length + execution.traitors.length).toBe(nodes);
  const strategy = (at) =>
    script
      .filter(({ round, from, to }) => round === at.round && from === at.from && to === at.to)
      .map(({ message }) => message);
  expect(run(protocol, { nodes, input: execution.inputs, traitors: execution.traitors, strategy })).toEqual(execution);
});

test.each([
  ['OM(1) with four generals', oralMessages({ traitors: 1 }), 4],
  ['phase king with four', phaseKing({ traitors: 1 }), 4],
  ['OM(2) with seven', oralMessages({ traitors: 2 }), 7, 2],
  ['signed messages with three', signedMessages({ traitors: 1 }), 3],
])('%s is not refuted', (_name, protocol, nodes, traitors = 1) => {
  expect(hexagonAttack(protocol, { nodes, traitors })).toEqual([]);
});

test('a nondeterministic protocol is rejected', () => {
  let calls = 0;
  const moody = { ...ruleOf(0b1110_1000), say: () => [calls++ % 2] };
  expect(() => hexagonAttack(moody)).toThrow(expect.objectContaining({ code: 'not-repeatable' }));
});
