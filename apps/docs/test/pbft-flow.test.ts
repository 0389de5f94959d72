import { expect, test } from 'vitest';
import { goals, pbftDemo, rules } from '../demos/pbft/demo.ts';
import { flowOf } from '../demos/pbft/flow.ts';

/** The diagram after these actions, while the next automatic event is animated. */
function flowAfter(scene, actions) {
  let state = pbftDemo.start({ scene });
  const steps = actions.map((action) => {
    const before = state;
    state = pbftDemo.step(before, action);
    return [before, action];
  });
  return flowOf(steps, state, rules.next(state));
}
const counts = ({ columns }, wanted = 'delivered') =>
  columns.map(({ phase, arrows }) => `${phase} ${arrows.filter(({ status }) => status === wanted).length}`);
const solved = (goal) => flowAfter(goal, goals.find(({ id }) => id === goal).solution().actions);
const REQUEST = [{ type: 'ask' }, ...Array.from({ length: 4 }, () => ({ type: 'round' }))];

test('a request without faults draws every message of the three phases', () => {
  expect(counts(flowAfter('none', REQUEST))).toEqual([
    'REQUEST 4',
    'PRE-PREPARE 3',
    'PREPARE 9',
    'COMMIT 12',
    'REPLY 4',
  ]);
});

test('a second request starts a new diagram, in which the next phase is arriving', () => {
  const flow = flowAfter('none', [...REQUEST, { type: 'ask' }]);
  expect(flow.client).toBe('Bob');
  expect(counts(flow, 'arriving')).toEqual(['REQUEST 0', 'PRE-PREPARE 3', 'PREPARE 0', 'COMMIT 0', 'REPLY 0']);
});

test('an equivocating primary has one arrow for each buyer', () => {
  const { arrows } = solved('two').columns[1];
  expect(arrows.map(({ from, to, says }) => `${from} ${to} ${says}`)).toEqual(['acme bolt Ann', 'acme corn Bob']);
});

test('with a silent primary, the view change comes first, and the next primary proposes', () => {
  const { columns } = solved('silent');
  expect(columns.map(({ phase }) => phase).join(' ')).toBe(
    'REQUEST SUSPECT VIEW-CHANGE NEW-VIEW PRE-PREPARE PREPARE COMMIT REPLY',
  );
  expect(columns[4].arrows.map(({ from }) => from)).toEqual(['bolt', 'bolt']);
});
