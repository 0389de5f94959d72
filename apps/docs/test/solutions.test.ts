/** Tests “Show a solution” without a page: what it loads, and when its goal counts. */
import { expect, test } from 'vitest';
import { shallowRef } from 'vue';
import { casPaxosScene } from '../demos/caspaxos/scene.ts';
import { generalsDemo } from '../demos/generals/demo.ts';
import { emptyHistory, line, pathTo } from '../demos/kit/history.ts';
import { decodeRun, encodeRun, MAX_STEPS } from '../demos/kit/run.ts';
import { useRun } from '../demos/kit/use-run.ts';
import { paxosScene } from '../demos/paxos/scene.ts';
import { demoOf } from '../demos/player/scene.ts';
import { mounted, playerOf } from './player-page.ts';

const goalOf = (scene, id: string) => demoOf(scene).goals.find((goal) => goal.id === id)!;
const reachedIn = (run): string[] => [...run.reached.value.keys()].map(({ id }) => id);
const playToEnd = (run): void => run.goTo(line(run.history.value).at(-1));
const [disobey, split] = generalsDemo.goals;
const generalsRun = (hash = '') =>
  mounted(() => {
    location.hash = hash;
    return useRun(shallowRef(generalsDemo));
  });

test('a solution that is not played reaches nothing, also after Reset', () => {
  const { run } = playerOf(casPaxosScene);
  const goal = goalOf(casPaxosScene, 'collide');
  run.choose(goal);
  expect(run.loadedGoal.value).toBe(goal);
  expect(reachedIn(run)).toEqual([]);
  run.reset();
  expect(run.earlierGoals.value).toEqual([]);
});

test('a solution reaches its goal with its last step, and stepping back does not undo that', () => {
  const run = generalsRun();
  run.choose(disobey);
  for (let i = 0; i < 3; i++) run.forward();
  expect(reachedIn(run)).toEqual([]);
  run.forward();
  run.back();
  expect(reachedIn(run)).toEqual(['disobey']);
});

test('the reader’s own way counts beside an unplayed solution', () => {
  const run = generalsRun();
  run.choose(disobey);
  for (const action of [{ type: 'order', order: 'attack' }, ...disobey.solution().actions]) run.act(action);
  expect(run.reached.value.get(disobey)).toBe(run.history.value.at);
});

test('a reload keeps a played solution as reached, and an unplayed one as not reached', () => {
  const run = generalsRun();
  run.choose(disobey);
  playToEnd(run);
  run.choose(split);
  expect(reachedIn(generalsRun(`#${run.link().split('#')[1]}`))).toEqual(['disobey']);
});

test.each([[7], [[0]], [['0']]])('an empty link whose unplayed steps are %j is refused', (unplayed) => {
  const run = { demo: 'generals', version: 1, options: {}, history: emptyHistory() };
  const link = btoa(JSON.stringify({ ...JSON.parse(atob(encodeRun(run))), u: unplayed }));
  expect(() => decodeRun(link, generalsDemo)).toThrow('not steps that it holds');
});

test('goals stay reached after a solution in another variant, and after a change of the variant', () => {
  const { run } = playerOf(paxosScene);
  for (const id of ['duel', 'column']) {
    run.choose(goalOf(paxosScene, id));
    playToEnd(run);
  }
  expect(run.earlierGoals.value).toEqual(['duel']);
  run.begin({ variant: 'three' });
  expect(run.earlierGoals.value).toEqual(['duel', 'column']);
});

const ORDERS = Array(MAX_STEPS - 3).fill({ type: 'order', order: 'attack' });

test('in a full history, unplayed steps give way to a solution, and the reader’s own steps stay', () => {
  const run = generalsRun();
  run.load({}, ORDERS);
  run.act({ type: 'generals', nodes: 5 });
  run.act({ type: 'round' });

  run.choose(disobey);
  expect(run.errorMessage.value).toBe('');
  expect(run.stateAt(1)).toMatchObject({ nodes: 5, round: 1 });
  playToEnd(run);
  expect(pathTo(run.history.value)).toEqual([2, 3, 4, 5]);
  expect(reachedIn(run)).toEqual(['disobey']);
});

test('if the played steps fill the history, a solution begins a new run, and the reached goals stay', () => {
  const run = generalsRun();
  run.load({}, [...ORDERS.slice(4), ...disobey.solution().actions]);
  playToEnd(run);

  run.choose(split);
  expect(run.history.value.steps.map(({ action }) => action)).toEqual(split.solution().actions);
  expect(run.earlierGoals.value).toEqual(['disobey']);
});
