import { Ring } from '@dsys/hashring';
import { expect, test } from 'vitest';
import { codeFor } from '../demos/cascade/code.ts';
import { cascadeDemo, rules } from '../demos/cascade/demo.ts';
import { type Action, CAPACITIES, KEY_COUNT, NAMES, overloadedIn, POINTS, type State } from '../demos/cascade/state.ts';
import { player } from './played.ts';

const { start, step, goals, defaults } = cascadeDemo;
const play = player(cascadeDemo);
const crash = (node: string): Action => ({ type: 'crash', node });

/** Crashes a node, and lets overloaded nodes fail until none is left. */
function cascade(from: State, node: string): State {
  let state = step(from, crash(node));
  while (overloadedIn(state) !== null) state = step(state, { type: 'overload' });
  return state;
}

test('no node is overloaded before the first crash, with any settings', () => {
  for (const pointsPerNode of POINTS)
    for (const capacity of CAPACITIES) expect(overloadedIn(start({ pointsPerNode, capacity }))).toBeNull();
});

test.each(NAMES)('a crash of %s brings down all nodes clockwise with one point, and no other node with 200', (name) => {
  const first = NAMES.indexOf(name);
  const { failures } = cascade(start(defaults), name);
  expect(failures.map(({ slot }) => slot)).toEqual(NAMES.map((_, i) => (first + i) % NAMES.length));

  const spread = cascade(start({ ...defaults, pointsPerNode: 200 }), name);
  expect(spread.failures).toHaveLength(1);
  expect(spread.loads.reduce((sum, load) => sum + load)).toBe(KEY_COUNT);
  expect(spread.loads.filter((load, slot) => load > spread.initialLoads[slot]!)).toHaveLength(5);
});

test('the first Play ends in a total outage, and the second survives the same crash', () => {
  const actions: Action[] = [];
  const press = (): string => {
    const { state } = play(...actions);
    for (let next = rules.next(state) ?? rules.begin(state); next !== null; next = rules.next(play(...actions).state))
      actions.push(next);
    return play(...actions).sentence;
  };
  expect(press()).toBe('F fails under the load. All nodes are down after one crash.');
  expect(press()).toBe('A crashes. 5 nodes share its keys, and no node is overloaded.');
  expect(play(...actions).reached).toEqual(['cascade', 'survive']);
  expect(play(crash('C')).sentence).toBe('C crashes. D receives all its keys, and is overloaded.');
});

test.each(goals)('the solution of the goal $id reaches it with its last step', ({ solution, reachedBy }) => {
  const { options, actions } = solution!();
  let state = start(cascadeDemo.readOptions(options));
  const reached = actions.map((action) => reachedBy(state, action, (state = step(state, action))));
  expect(reached.indexOf(true)).toBe(actions.length - 1);
});

test.each(POINTS)('the displayed code prints the failures of the page with %i points per node', (pointsPerNode) => {
  const state = cascade(start({ ...defaults, pointsPerNode }), 'C');
  const printed: unknown[] = [];
  new Function('Ring', 'console', codeFor(state).replace(/^import.*$/gm, ''))(Ring, {
    log: (first: unknown) => printed.push(first),
  });
  expect(printed).toEqual([...state.failures.slice(1).map(({ slot }) => NAMES[slot]), state.ring?.size ?? 0]);
});

test('impossible actions and invalid links are rejected', () => {
  expect(() => play({ type: 'overload' })).toThrow('No node is overloaded.');
  expect(() => play(crash('A'), crash('A'))).toThrow('A is already down.');
  for (const action of [null, { type: 'drop' }, crash('G'), { type: 'reset', pointsPerNode: 1e9, capacity: 1_450 }])
    expect(() => cascadeDemo.readAction(action)).toThrow(RangeError);
  expect(() => cascadeDemo.readOptions({ pointsPerNode: 1, capacity: 0 })).toThrow('The capacity is one of');
});
