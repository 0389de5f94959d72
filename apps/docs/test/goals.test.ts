import { expect, test } from 'vitest';
import { paxosScene } from '../demos/paxos/scene.ts';
import { demoOf } from '../demos/player/scene.ts';
import { playerOf } from './player-page.ts';

const goalOf = (id: string) => demoOf(paxosScene).goals.find((goal) => goal.id === id)!;

test('the solution of the duel does not reach the goal about fast rounds', () => {
  const { run } = playerOf(paxosScene);
  run.choose(goalOf('pause'));
  expect([...run.reached.value.keys()].map(({ id }) => id)).not.toContain('collide');
});

test('goals stay reached after a solution in another variant, and after a change of the variant', () => {
  const { run } = playerOf(paxosScene);
  run.choose(goalOf('duel'));
  run.choose(goalOf('column'));
  expect(run.earlierGoals.value).toContain('duel');
  run.begin({ variant: 'three' });
  expect(run.earlierGoals.value).toEqual(expect.arrayContaining(['duel', 'column']));
});
