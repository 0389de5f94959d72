/** Exhaustive model checking of larger logs, with expected state counts. Takes several minutes. */
import { expect, test } from 'vitest';
import { exploreSpace } from './exploring.ts';

const COVERAGE = [
  'two nodes lead, in different ballots',
  'a command is chosen',
  'the value of an older leader is recovered',
  'a membership change is recovered',
];

test.each([
  ['two ballots, one command', 25_612, { ballots: 2, commands: 1 }, ['a membership change is recovered']],
  [
    'one ballot, a membership change and a command',
    12_676,
    { ballots: 1, commands: 2, voters: ['n1', 'n2'] },
    [
      'two nodes lead, in different ballots',
      'the value of an older leader is recovered',
      'a membership change is recovered',
    ],
  ],
  ['two ballots and a membership change', 76_703, { ballots: 2, commands: 1, voters: ['n1', 'n2'] }, []],
])('a slot has one value in every state: %s', { timeout: 3_600_000 }, (what, states, space, never) => {
  const began = performance.now();
  const { violation, isComplete, sometimes, ...found } = exploreSpace({ ...space, maxStates: 1_000_000 });
  console.log(`${what}: ${found.states} states in ${Math.round((performance.now() - began) / 1_000)} s`);
  expect({ violation, isComplete, states: found.states }).toEqual({ violation: null, isComplete: true, states });
  for (const name of COVERAGE.filter((each) => !never.includes(each))) expect(sometimes[name], name).toBeGreaterThan(0);
});
