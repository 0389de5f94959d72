import { describe, expect, test } from 'vitest';
import { original } from '../../src/replicated/transactions/original.ts';
import { TYPES } from './instance-types.ts';
import { level7RunnerOf, runnerOf } from './runner.ts';

const queue = () => ({ jobs: [{ size: 1 }, { size: 3 }, { size: 2 }], done: [], byId: new Map() });
const largest = ({ jobs }) => original(jobs).sort((a, b) => b.size - a.size)[0];

describe.each([
  ['at format level 8', runnerOf],
  ['with a registered type that has no savepoint', (state: object) => runnerOf(state, TYPES)],
  ['at format level 7', level7RunnerOf],
])('%s', (_, create) => {
  test('a query that sorts original() of an array leaves the state as it was', () => {
    const runner = create(queue());
    expect([runner.read(largest), runner.state]).toEqual([{ size: 3 }, queue()]);
  });

  test('a query gets one copy of each array, with the stored records, and the next query gets another', () => {
    const state = queue();
    const runner = create(state);
    const seen: unknown[][] = [];
    const query = ({ jobs, done }) => void seen.push(original(jobs), original(done), original(jobs));
    runner.read(query);
    runner.read(query);

    expect(seen.map((each) => seen.indexOf(each))).toEqual([0, 1, 0, 3, 4, 3]);
    expect(seen[0]![0]).toBe(state.jobs[0]);
  });

  test('a query gets any other part as it is stored, with the arrays inside it', () => {
    const state = queue();
    const query = (view) => [original(view).jobs === state.jobs, original(view.byId) === state.byId];
    expect(create(state).read(query)).toEqual([true, true]);
  });

  test('a query that PBFT has ordered sorts the stored array, so that its log replays as before', () => {
    const state = queue();
    create(state).execute('largest', null, largest);
    expect(state.jobs.map(({ size }) => size)).toEqual([3, 2, 1]);
  });
});

test('at format level 7, original() of an array whose query has ended is the stored array', () => {
  const state = queue();
  let kept: unknown;
  level7RunnerOf(state).read((view) => void (kept = view.jobs));
  expect(original(kept)).toBe(state.jobs);
});
