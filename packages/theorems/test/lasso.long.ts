import { explore } from '@dsys/check';
import { expect, test } from 'vitest';
import { checkLasso, lasso } from '../src/index.ts';
import { canonicalize, duel } from './dueling-proposers.ts';

const rules = { decided: ({ chosen }) => chosen, canonicalize };

test.each([
  ['a leader', { type: 'leader', may: (action) => action !== 'q begins' }, 26],
  ['a pause longer than any delay', { type: 'pause', waits: (action) => action.endsWith('begins') }, 16],
  ['a coin', { type: 'coin' }, 19.57],
])('under %s, two Paxos proposers decide from any state', (_name, assumption, steps) => {
  const found = lasso(duel(), { ...rules, assumption });
  expect(found).toMatchObject({ decides: true, configurations: 25_942 });
  expect(found.steps).toBeCloseTo(steps, 2);
});

test('the shortest loop of two proposers with two acceptors is eight deliveries long', () => {
  const paxos = duel();
  const open = { ...paxos, next: (state) => (state.chosen === null ? paxos.next(state) : []) };
  const { graph } = explore(open, { symmetry: canonicalize, keepGraph: true });
  const loops = graph.next.flatMap((_, start) => loopFrom(graph, start, 8) ?? []);
  const deliveries = ({ loop }) => loop.filter((action) => action.startsWith('deliver')).length;
  expect(Math.min(...loops.map(deliveries))).toBe(8);
  const { start, loop } = loops.find((each) => deliveries(each) === 8);
  const fromThere = { ...paxos, initial: () => [graph.states[start]] };
  expect(checkLasso(fromThere, { from: 0, path: [], loop }, rules)).toBeNull();
});

/** Finds the loop through `start` with the fewest deliveries, up to `most`. Starting a ballot does not count. */
function loopFrom({ next, actions }, start, most) {
  const met = new Set();
  let [near, far] = [[{ at: start, loop: [] }], []];
  for (let deliveries = 0; deliveries <= most; deliveries++) {
    for (const { at, loop } of near) {
      if (met.has(at)) continue;
      if (loop.length > 0) met.add(at);
      if (at === start && loop.length > 0) return { start, loop };
      for (const [step, to] of next[at].entries()) {
        const action = actions[at][step];
        (action.startsWith('deliver') ? far : near).push({ at: to, loop: [...loop, action] });
      }
    }
    [near, far] = [far, []];
  }
  return null;
}
