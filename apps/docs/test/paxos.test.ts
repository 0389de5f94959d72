import { describe, expect, test } from 'vitest';
import { costs } from '../demos/paxos/cost.ts';
import { paxosScene } from '../demos/paxos/scene.ts';
import { rulesOf } from '../demos/player/rules.ts';
import { demoOf } from '../demos/player/scene.ts';
import { atRandom, playOf } from './scenes.ts';

const demo = demoOf(paxosScene);
const rules = rulesOf(paxosScene);

const played = playOf(paxosScene);

describe('Play', () => {
  test('shows one decision until all nodes learn it, and explains each step', () => {
    const { said } = played(demo.start(demo.defaults));
    expect(said).toHaveLength(15);
    expect(said[0]).toBe(
      'A client asks p1: Propose red. p1 is now preparing 1.p1; “prepare 1.p1” goes to a1, a2 and a3.',
    );
    expect(said[1]).toBe('a1 gets “prepare 1.p1” from p1. a1 is now bound to 1.p1; “promise 1.p1” goes to p1.');
    expect(said[5]).toContain('a majority has promised and reports no vote, so p1 may propose its own value');
    expect(said[6]).toBe('p1 gets “promise 1.p1” from a3. p1 had enough of them already.');
    expect(said[11]).toContain('a majority has voted for red in one ballot, so it is chosen');
    expect(said[13]).toBe('l1 gets “red is chosen” from p1. l1 is now sure of red.');
  });

  test('on a second press, another client proposes blue and receives red; then no events remain', () => {
    const second = played(played(demo.start(demo.defaults)).stage);
    expect(second.said.at(-1)).toBe('A client asks p2: Propose blue. The client receives: red.');
    const { stage } = second;
    expect(rules.next(stage) ?? rules.begin(stage)).toBeNull();
  });
});

test('two values are chosen only if an acceptor loses its state, and the page reports it', () => {
  const { options, actions } = demo.goals.find(({ id }) => id === 'forget').solution();
  const end = (variant) =>
    actions.reduce(
      ({ stage }, action) => {
        const after = demo.step(stage, action);
        return { stage: after, said: demo.narrate(stage, action, after) };
      },
      { stage: demo.start(variant) },
    );
  expect(end(options).said).toBe('Violated: One value is chosen. p2 is sure of blue, and red was chosen before.');
  // A correct acceptor reports its vote, so its message differs from the one in that run.
  expect(() => end(demo.defaults)).toThrow('can’t happen now');
});

test('a person who chooses at random breaks nothing that is right, whatever is lost, repeated or crashed', {
  tags: 'extended',
}, () => {
  let decided = 0;
  for (let seed = 1; seed <= 12; seed++) {
    const { stage } = atRandom(paxosScene, { seed, events: 150 });
    expect(stage.world.violation()).toBeNull();
    if (stage.world.history().some(({ type }) => type === 'ok')) decided++;
  }
  expect(decided).toBeGreaterThan(6);
});

test('decision costs are measured by running the protocols: a fast round saves a round trip', () => {
  expect(costs().map(({ way, roundTrips, messages }) => [way, roundTrips, messages])).toEqual([
    ['Paxos', 2, 8],
    ['Paxos, fast round', 1, 8],
    ['Raft, with a leader', 1, 4],
    ['Raft, electing one first', 3, 14],
  ]);
});
