/** A goal is reached only by doing what it says. Each has a run that does, and a near miss: see `goals/`. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { DOCS } from '../build/paths.ts';
import { emptyHistory, record } from '../demos/kit/history.ts';
import { Replay } from '../demos/kit/replay.ts';
import { DEMO_RUNS } from './goals/demos.ts';
import type { GoalRun } from './goals/runs.ts';
import { SCENE_RUNS } from './goals/scenes.ts';

const RUNS = { ...DEMO_RUNS, ...SCENE_RUNS };

test('every demo with goals has runs', () => {
  const folder = join(DOCS, 'demos');
  const files = globSync('*/**/*.{ts,vue}', { cwd: folder, exclude: ['kit/**'] });
  const withGoals = files.filter((file) => readFileSync(join(folder, file), 'utf8').includes('reachedBy'));
  expect(new Set(withGoals.map((file) => file.split(/[/\\]/)[0]))).toEqual(new Set(Object.keys(RUNS)));
});

describe.each(Object.entries(RUNS))('%s', (_name, { demo, goals, isSlow }) => {
  const tier = isSlow ? { tags: 'extended' } : {};

  /** Throws if an action is not possible, so a run cannot miss its goal by ending early. */
  function reachedBy({ options, actions }: GoalRun): string[] {
    const replay = new Replay(demo, demo.readOptions({ ...demo.defaults, ...options }));
    const history = actions.map(demo.readAction).reduce(record, emptyHistory());
    return [...replay.reached(history).keys()].map(({ id }) => id);
  }

  test('every goal has a near miss', () => {
    const tested = Object.keys(goals).filter((id) => Object.keys(goals[id].misses).length > 0);
    expect(tested).toEqual(demo.goals.map(({ id }) => id));
  });

  for (const { id, solution } of demo.goals) {
    const { hit = solution, misses = {} } = goals[id] ?? {};
    if (hit !== 'impossible') test(`${id} can be reached`, tier, () => expect(reachedBy(hit())).toContain(id));
    for (const [how, miss] of Object.entries(misses))
      test(`${id} is not reached if ${how}`, tier, () => expect(reachedBy(miss())).not.toContain(id));
  }
});
