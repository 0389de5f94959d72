import { expect, test } from 'vitest';
import { exploreAll, oralMessages, phaseKing, run, signedMessages } from '../src/index.ts';

/** One round: every node broadcasts its value and decides the majority. */
const vote = {
  rounds: 1,
  begin: (_me, value) => [value],
  say: ([value]) => [value],
  hear: (state, _round, heard) => [...state, ...heard.flat()],
  decide: (votes) => (2 * votes.filter((vote) => vote === 1).length > votes.length ? 1 : 0),
};

test('a protocol of five functions runs, and a colluding traitor splits one round of voting', () => {
  const input = [0, 0, 1, 1, 1];
  expect(run(vote, { nodes: 5, input }).decisions).toEqual([1, 1, 1, 1, 1]);
  const { agreement, decisions } = run(vote, { nodes: 5, input, traitors: [4], strategy: 'colluding' });
  expect(decisions).toEqual([0, 1, 0, 1, null]);
  expect(agreement).toBe(false);
});

test('the same options give the same execution, and another seed changes the lies', () => {
  const told = (seed) => run(oralMessages({ traitors: 2 }), { nodes: 7, input: 'attack', traitors: [2, 5], seed }).said;
  expect(told(3)).toEqual(told(3));
  expect(told(3)).not.toEqual(told(4));
});

test('a forged order is dropped at both receivers and counted', () => {
  const forge = ({ round, from }) => (round === 2 ? [{ order: 'retreat', signers: [0, from] }] : []);
  const options = { nodes: 3, input: 'attack', traitors: [2], strategy: forge } as const;
  expect(run(signedMessages({ traitors: 1 }), options)).toMatchObject({
    decisions: ['attack', 'attack', null],
    forged: 2,
  });
});

test('a loyal general handles arbitrary messages without throwing', () => {
  const rubbish = [
    null,
    7,
    'x',
    {},
    [],
    { path: 3 },
    { path: [0], order: {} },
    { signers: [0, 0], order: 'attack' },
    { signers: 'x' },
  ];
  for (const protocol of [oralMessages({ traitors: 1 }), signedMessages({ traitors: 1 })]) {
    const { decisions } = run(protocol, { nodes: 4, input: 'attack', traitors: [3], strategy: () => rubbish as never });
    expect(decisions).toEqual(['attack', 'attack', 'attack', null]);
  }
  const kings = run(phaseKing({ traitors: 1 }), {
    nodes: 4,
    input: 1,
    traitors: [0],
    strategy: () => rubbish as never,
  });
  expect(kings.decisions).toEqual([null, 1, 1, 1]);
});

test('an infeasible exploration is rejected before it starts', () => {
  expect(() => exploreAll(oralMessages({ traitors: 3 }), { nodes: 10, traitors: 3 })).toThrow(
    expect.objectContaining({
      code: 'too-many-executions',
      message: expect.stringContaining('more than 1000000 steps'),
    }),
  );
  expect(() => exploreAll(oralMessages({ traitors: 1 }), { nodes: 4, traitors: 1, limit: 50 })).toThrow(
    /more than 50 steps/,
  );
});

test('a protocol without lies, or with non-JSON state, is rejected with a code', () => {
  expect(() => exploreAll(vote, { nodes: 4, traitors: 1 })).toThrow(expect.objectContaining({ code: 'no-lies' }));
  const secret = { ...vote, lies: () => [[0, 1]], begin: () => new Map() };
  expect(() => exploreAll({ ...secret, hear: (state) => state }, { nodes: 3, traitors: 1 })).toThrow(
    expect.objectContaining({ code: 'not-plain', message: expect.stringContaining('Map') }),
  );
});

test('invalid options are rejected by name', () => {
  const oral = oralMessages({ traitors: 1 });
  const refused = (options, pattern) =>
    expect(() => run(oral, options)).toThrow(
      expect.objectContaining({ code: 'bad-option', message: expect.stringMatching(pattern) }),
    );
  refused({ nodes: 1, input: 'attack' }, /^nodes must be an integer 2\.\.64, got 1/);
  refused({ nodes: 4, input: 'wait' }, /^input must be one of retreat, attack, got "wait"/);
  refused({ nodes: 4, input: ['attack'] }, /^input must be one value, or a list of 4 values, got 1/);
  refused({ nodes: 4, input: 'attack', traitors: [4] }, /^traitors must be an integer 0\.\.3, got 4/);
  refused({ nodes: 4, input: 'attack', traitors: [1, 1] }, /^traitors must be a list without duplicates/);
  refused({ nodes: 4, input: 'attack', traitors: [1], strategy: 'honest' }, /^strategy must be/);
  refused({ nodes: 4, input: 'attack', seed: -1 }, /^seed must be/);
  expect(() => oralMessages({ traitors: 5 })).toThrow(/^traitors must be an integer 0\.\.4, got 5/);
  expect(() => phaseKing({ traitors: 1, values: [1, 1] as never })).toThrow(
    /^values must be a list of at least two distinct values/,
  );
});

test('a late order with too few signatures is ignored', () => {
  const late = ({ round, to }) => (round === 2 && to === 1 ? [{ order: 'attack', signers: [0] }] : []);
  const options = { nodes: 4, input: 'attack', traitors: [0], strategy: late } as const;
  expect(run(signedMessages({ traitors: 1 }), options).decisions).toEqual([null, 'retreat', 'retreat', 'retreat']);
});
