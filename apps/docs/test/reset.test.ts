/** Tests what Reset discards and what it keeps, without a page. */
import { expect, test } from 'vitest';
import { nextTick, shallowRef } from 'vue';
import { bloomDemo } from '../demos/bloom/demo.ts';
import { cascadeDemo } from '../demos/cascade/demo.ts';
import { hllDemo } from '../demos/hll/demo.ts';
import { emptyHistory } from '../demos/kit/history.ts';
import { type Demo, decodeRun, encodeRun } from '../demos/kit/run.ts';
import { type RunInPage, useRun } from '../demos/kit/use-run.ts';
import { useSelection } from '../demos/kit/use-selection.ts';
import { raftScene } from '../demos/raft/scene.ts';
import { mounted, playerOf } from './player-page.ts';

const runOf = <O, A, S>(demo: Demo<O, A, S>): RunInPage<O, A, S> => mounted(() => useRun(shallowRef(demo)));

test('after a crash and Reset, nothing is loaded and the tour starts', () => {
  const { run, tour, play } = playerOf(raftScene);
  run.act('crash n1 0');
  expect(tour.isRunning.value).toBe(false);

  run.reset();
  expect(run.history.value).toEqual(emptyHistory());
  play.forward();
  expect(tour.position.value).toMatch(/^Step 1 of/);
});

test('after Reset, a step shows its own state, and not that of the discarded step', () => {
  const run = runOf(hllDemo);
  run.act({ type: 'add', part: 'b', count: 10 });
  run.reset();
  run.act({ type: 'add', part: 'b', count: 1 });
  expect(run.state.value.counts.b).toBe(1);
});

test('Reset keeps the options', () => {
  const run = runOf(hllDemo);
  const options = { ...hllDemo.defaults, precision: 8 };
  run.begin(options);
  run.reset();
  expect(run.options.value).toEqual(options);
});

test('Reset unloads a solution, and keeps the goal of a played one as reached, also in the link', () => {
  const run = runOf(cascadeDemo);
  const goal = cascadeDemo.goals[0]!;
  run.choose(goal);
  run.goTo(run.history.value.steps.length - 1);
  run.reset();
  run.reset();
  expect(run.chosenGoal.value).toBeNull();
  expect(run.earlierGoals.value).toContain(goal.id);

  const linked = decodeRun(run.link().split('#run=')[1]!, cascadeDemo);
  expect(linked.history).toEqual(emptyHistory());
  expect(linked.earlierGoals).toEqual(run.earlierGoals.value);
});

test.each([['elect'], [[7]], [null]])('a link whose reached goals are %j is refused', (goals) => {
  const json = JSON.parse(
    atob(
      encodeRun({
        demo: 'cascade',
        version: cascadeDemo.version,
        options: cascadeDemo.defaults,
        history: emptyHistory(),
      }),
    ),
  );
  const link = btoa(JSON.stringify({ ...json, g: goals }));
  expect(() => decodeRun(link, cascadeDemo)).toThrow('not a list of names');
});

test('a selection ends with its subject, does not return with it, and ends on Reset', async () => {
  const run = runOf(bloomDemo);
  const selected = useSelection(run, (word: string, { words }) => words.includes(word));
  run.act({ type: 'add', word: 'zebra' });
  selected.value = 'zebra';
  await nextTick();
  expect(selected.value).toBe('zebra');

  run.back();
  await nextTick();
  run.forward();
  await nextTick();
  expect(selected.value).toBeNull();

  selected.value = 'raft';
  run.reset();
  await nextTick();
  expect(selected.value).toBeNull();
});
