import { exploreAll, oralMessages, run, signedMessages } from '@dsys/generals';
import { expect, test } from 'vitest';
import { codeFor } from '../demos/generals/code.ts';
import { generalsDemo } from '../demos/generals/demo.ts';
import { brokenAssumption, executionOf } from '../demos/generals/execution.ts';
import { type Action, MEANS, NODES, start, WITHSTANDS } from '../demos/generals/state.ts';
import { player } from './played.ts';

const play = player(generalsDemo);
const round: Action = { type: 'round' };
const decide = [round, round, round];
const turn = (general: number): Action => ({ type: 'turn', general });

test('four generals withstand one traitor, and three do not', () => {
  expect(play(...decide).sentence).toBe('Both loyal lieutenants attack, as ordered. 1 traitor did no harm.');
  const { sentence, reached } = play({ type: 'generals', nodes: 3 }, ...decide);
  expect(sentence).toBe(
    'The loyal lieutenant retreats, against the order of a loyal commander. With oral messages, 1 traitor requires 4 generals, not 3.',
  );
  expect(reached).toEqual(['disobey']);
});

test('the traitors win only where the verdict names a broken assumption', { tags: 'extended' }, () => {
  const settings = NODES.flatMap((nodes) =>
    MEANS.flatMap((means) => WITHSTANDS.map((withstands) => ({ ...start(), nodes, means, withstands }))),
  );
  for (const setting of settings)
    for (const traitors of [[], [0], [2], [0, 2], [1, 2]])
      for (const turned of [[], ['2>1'], ['0>1', '2>3']]) {
        const state = { ...setting, traitors, turned };
        const { agreement, validity } = executionOf(state);
        if (brokenAssumption(state) === null)
          expect([agreement, validity], JSON.stringify(state)).toEqual([true, true]);
      }
});

test.each<[Action[], string]>([
  [[{ type: 'generals', nodes: 7 }, turn(0), ...decide], '2 traitors require 3 rounds, not 2.'],
  [[{ type: 'means', means: 'signed' }, turn(0), ...decide], '2 traitors require 3 rounds, not 2.'],
  [[{ type: 'withstands', traitors: 2 }, ...decide, round], '3 rounds require 7 generals. Choose 2 rounds.'],
])('after %j, the verdict names the wrong number of rounds', (actions, assumption) => {
  expect(play(...actions).sentence).toContain(assumption);
});

test('a split names the generals of each side', () => {
  const tell = (from: number, to: number): Action => ({ type: 'tell', from, to });
  expect(play(turn(0), turn(2), turn(3), tell(3, 1), ...decide).sentence).toContain(
    'Split: general 1 attacks, and general 2 retreats.',
  );
  expect(
    play({ type: 'generals', nodes: 7 }, turn(0), ...[1, 3, 5].map((to) => tell(2, to)), ...decide).sentence,
  ).toContain('Split: generals 1, 3 and 5 attack, and generals 4 and 6 retreat.');
});

test('agreement by luck does not reach the goal about signatures', () => {
  expect(play(turn(0), ...decide).reached).not.toContain('sign');
});

test('without traitors, the verdict does not mention harmless traitors', () => {
  expect(play(turn(2), ...decide).sentence).toBe('All 3 loyal lieutenants attack, as ordered.');
});

test('each goal is reached by its solution, and not by the last step before', () => {
  for (const { id, solution } of generalsDemo.goals) {
    const { actions } = solution!();
    expect(play(...actions).reached).toEqual([id]);
    expect(play(...actions.slice(0, -1)).reached).toEqual([]);
  }
});

test('a change restarts the run, and no round follows the decision', () => {
  expect(play(...decide, turn(3)).state.round).toBe(0);
  expect(() => play(...decide, round)).toThrow(/All have decided/);
  expect(() => play(turn(0), turn(1), { type: 'generals', nodes: 3 })).toThrow('One general must stay loyal.');
  expect(() => play(turn(0), turn(1), turn(3))).toThrow('One general must stay loyal.');
});

test('the code that is shown runs the war that is shown', () => {
  for (const means of ['spoken', 'signed'] as const) {
    const { state } = play(turn(0), { type: 'tell', from: 0, to: 3 }, { type: 'means', means }, ...decide);
    const program = codeFor(state)
      .replace(/^import.*$/m, '')
      .replace(/\nconsole\.log\(war[\s\S]*$/, '\nreturn war;');
    const war = new Function('oralMessages', 'signedMessages', 'run', program)(oralMessages, signedMessages, run);
    expect(war).toEqual(executionOf(state));
  }
});

test.each(['spoken', 'signed'] as const)('the code that is shown ends where all wars are too many: %s', (means) => {
  const more: Action[] = [
    { type: 'generals', nodes: 7 },
    { type: 'withstands', traitors: 2 },
    { type: 'means', means },
  ];
  const { state } = play(...more, ...decide);
  const program = codeFor(state).replace(/^import.*$/m, '');
  const printed: unknown[][] = [];
  const console = { log: (...values: unknown[]) => printed.push(values) };
  new Function('oralMessages', 'signedMessages', 'run', 'exploreAll', 'console', program)(
    ...[oralMessages, signedMessages, run, exploreAll, console],
  );
  expect(printed).toEqual([[executionOf(state).decisions, true, true]]);
});

test('a link that holds anything else is refused', () => {
  for (const action of [
    null,
    { type: 'flee' },
    { type: 'generals', nodes: 40 },
    { type: 'tell', from: 0, to: 0 },
    { type: 'order', order: 'x' },
  ])
    expect(() => generalsDemo.readAction(action)).toThrow(RangeError);
});
