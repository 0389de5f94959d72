/** User-written protocols: correct ones must not be refuted, and incorrect ones must not pass. */
import { expect, test } from 'vitest';
import { exploreAll, hexagonAttack, run, signedMessages } from '../src/index.ts';

const signed = signedMessages({ traitors: 1 });

test('exploreAll drops forged messages, as run does', () => {
  const naive = { ...signed, lies: (place) => signed.lies({ ...place, canSay: () => true }) };
  const wars = { nodes: 3, traitors: 1 };
  expect(exploreAll(naive, wars)).toEqual(exploreAll(signed, wars));
});

test('an empty list of alternatives means omission, not zero executions', () => {
  const obeying = {
    rounds: 1,
    commander: 0,
    begin: (me, value) => ({ me, value }),
    say: ({ me, value }) => (me === 0 ? [value] : []),
    hear: (state, _round, [order]) => (state.me === 0 ? state : { ...state, value: order[0] ?? 'none' }),
    decide: ({ value }) => value,
    lies: ({ from, to }) => [from === 0 ? (to === 1 ? [1] : []) : []],
  };
  expect(exploreAll(obeying as never, { nodes: 3, traitors: 1 })).toMatchObject({
    executions: 5,
    agreementViolations: 1,
  });
});

/** One round: each general broadcasts its value and decides the minimum. */
const least = {
  rounds: 1,
  begin: (me, value) => ({ me, votes: [value] }),
  say: ({ votes }) => votes,
  hear: ({ me, votes }, _round, heard) => ({ me, votes: [...votes, ...heard.flat()] }),
  decide: ({ votes }) => Math.min(...votes),
  lies: () => [[0, 1]],
};

const pushing = (state, _round, heard) => {
  state.votes.push(...heard.flat());
  return state;
};
const listening = ({ me, votes }, _round, heard) => {
  heard[me].push(...votes);
  return { me, votes: heard.flat() };
};

test.each([
  ['its state', { hear: pushing }],
  ['the messages that it hears', { hear: listening }],
])('a protocol that mutates %s throws', (_what, change) => {
  const careless = { ...least, ...change };
  const input = [1, 1, 0, 1];
  expect(run(least as never, { nodes: 4, input }).decisions).toEqual([0, 0, 0, 0]);
  expect(() => run(careless as never, { nodes: 4, input })).toThrow(/not extensible/);
  expect(() => exploreAll(careless as never, { nodes: 4, traitors: 1 })).toThrow(/not extensible/);
  expect(() => hexagonAttack(careless as never)).toThrow(/not extensible/);
});

test.each([
  ['say', { say: ({ votes }) => votes[0] }],
  ['say', { say: () => 'attack' }],
  ['decide', { decide: ({ votes }) => votes }],
  ['decide', { decide: () => undefined }],
  ['decide', { decide: () => Number.NaN }],
  ['lies', { lies: () => [0, 1] }],
  ['lies', { lies: null }],
  ['signatures', { signatures: () => 7 }],
  ['signatures', { signatures: 7 }],
])('an invalid result from %s is reported by name', (name, change) => {
  const refused = expect.objectContaining({ code: 'bad-option', message: expect.stringContaining(`protocol.${name}`) });
  const other = { ...least, ...change };
  expect(() => exploreAll(other as never, { nodes: 3, traitors: 1 })).toThrow(refused);
  expect(() => run(other as never, { nodes: 3, input: 1, traitors: [2] })).toThrow(refused);
});

const circle = { votes: [1], self: null };
circle.self = circle;

test.each([
  ['hides behind another text', { votes: [1], toJSON: () => 'x' }],
  ['is a date', { votes: [1], at: new Date(0) }],
  ['holds itself', circle],
])('a state that %s is rejected, because different states would be merged', (_what, state) => {
  const odd = { ...least, begin: () => state, hear: (before) => before };
  expect(() => exploreAll(odd as never, { nodes: 3, traitors: 1 })).toThrow(
    expect.objectContaining({ code: 'not-plain' }),
  );
});
