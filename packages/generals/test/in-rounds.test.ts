import { type PaxosCore, paxos } from '@dsys/paxos';
import { expect, test } from 'vitest';
import { hexagonAttack, inRounds, run } from '../src/index.ts';

const nodes = ['n1', 'n2', 'n3'];
const protocol = paxos({ name: 'order', acceptors: nodes });
const decided = (core) => (core as PaxosCore).state.saved.chosen;
const textOf = (value) => (value === null ? null : new TextDecoder().decode(value));
const options = { nodes, rounds: 12, values: ['retreat', 'attack'], decided: (core) => textOf(decided(core)) };
const inTwelve = inRounds(protocol, options);

test('the core of Paxos decides in rounds, also when one node is silent', () => {
  const input = ['attack', 'retreat', 'retreat'];
  for (const traitors of [[], [0], [1], [2]]) {
    const { decisions, agreement } = run(inTwelve, { nodes: 3, input, traitors, strategy: 'silent' });
    expect(agreement).toBe(true);
    expect(decisions).not.toContain('undecided');
  }
});

test('the unmodified Paxos core is refuted, because it tolerates no Byzantine node', { tags: 'extended' }, () => {
  const counterexamples = hexagonAttack(inTwelve);
  expect(counterexamples.length).toBeGreaterThan(0);
  for (const { loyal, execution, script } of counterexamples) {
    expect(loyal).toHaveLength(2);
    const strategy = (at) =>
      script
        .filter(({ round, from, to }) => round === at.round && from === at.from && to === at.to)
        .map(({ message }) => message);
    const { traitors, inputs: input } = execution;
    expect(run(inTwelve, { nodes: 3, input, traitors, strategy })).toEqual(execution);
  }
});

test('malformed frames are dropped', () => {
  const strategy = () => [null, 7, [300, 'x'], [], [1, 2, 3]];
  const { agreement } = run(inTwelve, { nodes: 3, input: 'attack', traitors: [2], strategy });
  expect(agreement).toBe(true);
});

test('invalid options and a mismatched node count are rejected', () => {
  for (const wrong of [
    { nodes: ['n1'] },
    { nodes: ['n1', 'n1'] },
    { nodes: 'n1' },
    { rounds: 0 },
    { values: ['attack'] },
    { decided: null },
    { ask: 7 },
    { options: {} },
    { roundMs: 0 },
  ])
    expect(() => inRounds(protocol, { ...options, ...wrong })).toThrow(expect.objectContaining({ code: 'bad-option' }));
  expect(() => inRounds({}, options)).toThrow(expect.objectContaining({ code: 'bad-option' }));
  expect(() => hexagonAttack(inTwelve, { nodes: 4 })).toThrow(expect.objectContaining({ code: 'bad-option' }));
});
