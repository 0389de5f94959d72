import { ManualClock } from '@dsys/core/driver';
import { testCluster } from '@dsys/quorum/service-testing';
import { expect, test } from 'vitest';
import { codeFor } from '../demos/quorum/code.ts';
import { quorumDemo, rules } from '../demos/quorum/demo.ts';
import { type Action, type Client, ITEMS, type State, TOPICS, type Topic } from '../demos/quorum/state.ts';
import { player } from './played.ts';
import { linesOf } from './rounds.ts';

const { start, step, goals } = quorumDemo;
const play = (topic: Topic, ...actions: Action[]) => player({ ...quorumDemo, defaults: { topic } })(...actions);
const add = (client: Client = 'Ada'): Action => ({ type: 'add', client });
const read = (client: Client = 'Ada'): Action => ({ type: 'read', client });
const crash = (node: string): Action => ({ type: 'crash', node });
const restart = (node: string): Action => ({ type: 'restart', node });

/** The siblings of n1 to n4. */
const cartsIn = ({ cluster }: State): string[] => Object.values(cluster.nodes).map(({ values }) => values.join(' | '));

test('writes without a read become siblings, and a write after a read replaces them', () => {
  expect(cartsIn(play('siblings', add(), add('Bob')).state)).toEqual(['milk | tea', 'milk | tea', 'milk | tea', '']);
  const { state, sentence } = play('siblings', add(), add('Bob'), read(), add());
  expect(cartsIn(state)[2]).toBe('milk, tea, eggs');
  expect(sentence).toBe('Ada adds eggs. The merged cart replaces the siblings that were read.');
});

test('a write does not replace a value that was written after its client’s read', () => {
  expect(cartsIn(play('siblings', add(), read(), add('Bob'), add()).state)[0]).toBe('tea | milk, eggs');
});

test('a restarted replica stays stale until a read repairs it', () => {
  const actions = [crash('n3'), add(), restart('n3')];
  expect(cartsIn(play('repair', ...actions).state)).toEqual(['milk', 'milk', '', '']);
  const { state } = play('repair', ...actions, read());
  expect(linesOf(state.cluster.rounds)).toEqual(['n1>n2 read, n1>n3 read', 'n2>n1 milk, n3>n1 empty', 'n1>n3 repair']);
  expect(cartsIn(state)).toEqual(['milk', 'milk', 'milk', '']);
});

test('the fallback node stores a hint, hands it off after the restart, and deletes it', () => {
  const hinted = play('handoff', crash('n3'), add()).state;
  expect(hinted.cluster.nodes['n4']!.hints).toEqual([{ replica: 'n3', values: ['milk'] }]);
  const state = step(hinted, restart('n3'));
  expect(linesOf(state.cluster.rounds)).toEqual(['n4>n3 handoff', 'n3>n4 ok']);
  expect([cartsIn(state)[2], state.cluster.nodes['n4']!.hints]).toEqual(['milk', []]);
  expect(step(hinted, restart('n3')).cluster.nodes, 'a step must not modify the earlier state').toEqual(
    state.cluster.nodes,
  );
});

test('with two replicas down, only a sloppy quorum accepts a write, and reads fail', () => {
  const actions = [crash('n2'), crash('n3'), add()];
  expect(play('repair', ...actions).state.cluster.answer?.outcome).toBe('unknown');
  expect(play('handoff', ...actions).state.cluster.answer?.outcome).toBe('stored');
  expect(play('handoff', ...actions, read()).sentence).toContain('read fails');
});

test.each(Object.keys(TOPICS) as Topic[])(
  'Play reaches the goal of the topic %s, with captions of at most 15 words',
  (topic) => {
    const actions: Action[] = [];
    let played = play(topic);
    for (let next = rules.next(played.state); next !== null; next = rules.next(played.state)) {
      actions.push(next);
      played = play(topic, ...actions);
      expect(played.sentence.split(' ').length, played.sentence).toBeLessThanOrEqual(15);
    }
    expect(played.reached).toContain(topic);
  },
);

test.each(goals)('the solution of the goal $id reaches it with its last step', ({ solution, reachedBy }) => {
  const { options, actions } = solution!();
  let state = start(quorumDemo.readOptions(options));
  const reached = actions.map((action) => reachedBy(state, action, (state = step(state, action))));
  expect(reached.indexOf(true)).toBe(actions.length - 1);
});

test.each<[Topic, Action[], unknown[]]>([
  ['siblings', [add(), add('Bob'), read(), add(), read('Bob')], [[['milk'], ['tea']], [['milk', 'tea', 'eggs']]]],
  ['repair', [crash('n2'), crash('n3'), add(), restart('n3'), read()], ['OutcomeUnknown', [['milk']]]],
  ['handoff', [crash('n2'), crash('n3'), add(), restart('n3'), read()], [[['milk']]]],
])('the displayed code of the topic %s prints the results of the page', async (topic, actions, expected) => {
  const clock = new ManualClock(0);
  const printed: unknown[] = [];
  const source = codeFor(play(topic, ...actions).state).replace(/^import.*$/gm, '');
  let isDone = false;
  const done = new Function('testCluster', 'console', `return (async () => {${source}})()`)(
    (options: object) => testCluster({ ...options, clock }),
    { log: (value: unknown) => printed.push(value) },
  ).finally(() => (isDone = true));
  while (!isDone) {
    clock.advance(50);
    await clock.settle();
  }
  await done;
  expect(printed).toEqual(expected);
});

test('impossible actions and invalid links are rejected', () => {
  expect(() => play('repair', restart('n3'))).toThrow('n3 is already up.');
  expect(() => play('siblings', ...ITEMS.map(() => add()), add())).toThrow('All 5 items have been added.');
  for (const action of [null, { type: 'drop' }, crash('n1'), { type: 'add', client: 'Eve' }])
    expect(() => quorumDemo.readAction(action)).toThrow(RangeError);
  expect(() => quorumDemo.readOptions({ topic: 'toString' })).toThrow('The topic is one of');
});
