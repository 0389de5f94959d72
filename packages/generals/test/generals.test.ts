import { expect, test } from 'vitest';
import { exploreAll, oralMessages, run, signedMessages } from '../src/index.ts';

const counts = ({ executions, agreementViolations, validityViolations }) => [
  executions,
  agreementViolations,
  validityViolations,
];

test.each([
  [3, 1, 4],
  [4, 1, 9],
  [5, 1, 16],
  [7, 1, 36],
  [6, 2, 85],
  [7, 2, 156],
  [10, 3, 3609],
])('OM(m) among %i generals with m = %i takes %i messages', (nodes, traitors, messages) => {
  const { said, decisions } = run(oralMessages({ traitors }), { nodes, input: 'attack' });
  expect(said).toHaveLength(messages);
  expect(new Set(decisions)).toEqual(new Set(['attack']));
});

test('OM(0) takes n−1 messages', () => {
  expect(run(oralMessages({ traitors: 0 }), { nodes: 9, input: 'attack' }).said).toHaveLength(8);
});

test.each([
  [3, 1, [12, 0, 2]],
  [4, 1, [32, 0, 0]],
  [5, 1, [80, 0, 0]],
  [6, 1, [192, 0, 0]],
  [4, 2, [72, 12, 6]],
  [5, 2, [448, 108, 42]],
  [6, 2, [2560, 420, 0]],
])('all executions of OM(1) among %i generals with %i traitors: %j', (nodes, traitors, expected) => {
  expect(counts(exploreAll(oralMessages({ traitors: 1 }), { nodes, traitors }))).toEqual(expected);
});

test.each([
  [3, 1, [21, 0, 4]],
  [4, 1, [81, 0, 0]],
  [4, 2, [297, 48, 15]],
])('with silence as a third lie, among %i with %i: %j', (nodes, traitors, expected) => {
  expect(counts(exploreAll(oralMessages({ traitors: 1 }), { nodes, traitors, silence: true }))).toEqual(expected);
});

test.each([
  [1, 3, 1, [24, 0, 0]],
  [1, 4, 1, [88, 0, 0]],
  [1, 4, 2, [792, 90, 0]],
  [2, 4, 2, [3984, 0, 0]],
])('all executions of SM(%i) among %i generals with %i traitors: %j', (m, nodes, traitors, expected) => {
  expect(counts(exploreAll(signedMessages({ traitors: m }), { nodes, traitors }))).toEqual(expected);
});

test('SM(m) takes n−1 messages for m = 0, and (n−1) + (n−1)(n−2) for every other m', () => {
  const messages = (m, nodes) => run(signedMessages({ traitors: m }), { nodes, input: 'attack' }).said.length;
  expect([3, 4, 5, 7].map((nodes) => messages(0, nodes))).toEqual([2, 3, 4, 6]);
  for (const m of [1, 2, 3]) expect([3, 4, 5, 7].map((nodes) => messages(m, nodes))).toEqual([4, 9, 16, 36]);
});

test('a commander who signs two orders costs (n−1)(n−3) messages more from m = 2 on', () => {
  const messages = (m, nodes) =>
    run(signedMessages({ traitors: m }), { nodes, input: 'attack', traitors: [0], strategy: twoOrders }).said.length;
  const twoOrders = ({ round, to }) => (round === 1 ? [{ order: to === 1 ? 'attack' : 'retreat', signers: [0] }] : []);
  expect([messages(1, 4), messages(2, 4), messages(3, 4)]).toEqual([9, 12, 12]);
  expect([messages(1, 7), messages(2, 7)]).toEqual([36, 60]);
});
