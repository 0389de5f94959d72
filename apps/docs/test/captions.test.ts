import { describe, expect, test } from 'vitest';
import { casPaxosScene } from '../demos/caspaxos/scene.ts';
import { twoPhaseScene } from '../demos/explore/scene.ts';
import { multiPaxosScene } from '../demos/multi-paxos/scene.ts';
import { paxosScene } from '../demos/paxos/scene.ts';
import { readAct } from '../demos/player/acts.ts';
import { captionOf } from '../demos/player/captions.ts';
import { rulesOf } from '../demos/player/rules.ts';
import { choices, demoOf } from '../demos/player/scene.ts';
import { chosenBySeed } from '../demos/player/seed.ts';
import { movesOf } from '../demos/player/tour.ts';
import { pingScene } from '../demos/protocol/scene.ts';
import { raftScene } from '../demos/raft/scene.ts';

/** The greeting and the captions of a run. `next` returns its actions, and then nothing. */
function captionsOf(scene, options, next) {
  const demo = demoOf(scene);
  let stage = demo.start(options);
  const captions = [demo.intro(stage)];
  for (let i = 0, id = next(stage, 0); id; id = next(stage, ++i)) {
    const before = stage;
    stage = demo.step(before, id);
    captions.push(captionOf(scene, before, readAct(id), stage));
  }
  return captions;
}

function solutionCaptions(scene, goal) {
  const { solution } = demoOf(scene).goals.find(({ id }) => id === goal);
  if (solution === undefined) return [];
  const { options, actions } = solution();
  return captionsOf(scene, options, (_stage, i) => actions[i]);
}

const unreadable = (captions) =>
  captions.filter((text) => text.split(/\s+/).length > 15 || /undefined|null|NaN/.test(text));

describe.each([raftScene, paxosScene, multiPaxosScene, casPaxosScene, twoPhaseScene, pingScene])(
  'captions of $name have at most 15 words',
  (scene) => {
    test('in the tour and in the solution of every goal', () => {
      const tour = scene.tour?.flatMap(({ steps }) => steps.map(([caption]) => caption)) ?? [];
      expect(unreadable([...tour, ...scene.goals.flatMap(({ id }) => solutionCaptions(scene, id))])).toEqual([]);
    });

    test('in a seeded run of every variant', () => {
      for (const { id } of scene.variants) {
        const next = (stage, i) => i < 80 && chosenBySeed(stage, choices(scene, stage), 'some', i);
        expect(unreadable(captionsOf(scene, { variant: id }, next)), `variant ${id}, seeds 0 to 79`).toEqual([]);
      }
    });
  },
);

test('a Raft caption names the one effect that matters', () => {
  expect(solutionCaptions(raftScene, 'elect').slice(1)).toEqual([
    'n1 becomes a candidate for term 2 and votes for itself.',
    'The writes of n1 are flushed to disk.',
    'n2 votes for n1 in term 2.',
    'The writes of n2 are flushed to disk.',
    'n1 has a majority of votes and becomes leader of term 2.',
  ]);
});

test('the captions of a write on a Raft leader in the minority say that its client waits, and then fails', () => {
  const actions = movesOf(raftScene).flatMap((move) => move.actions);
  const captions = captionsOf(raftScene, demoOf(raftScene).defaults, (_stage, i) => actions[i]);
  expect(captions).toContain('n3 appends entry 5 to its log. The client waits for the commit.');
  expect(captions).toContain('n3 discards its conflicting entries from index 5 on. The request fails: superseded.');
});

test('a caption says that the outcome of a request is unknown when its node crashes', () => {
  const actions = movesOf(raftScene).flatMap((move) => move.actions);
  const asked = actions.slice(0, actions.findIndex((id) => id.startsWith('ask n3')) + 1);
  const captions = captionsOf(raftScene, demoOf(raftScene).defaults, (_stage, i) => [...asked, 'crash n3 0'][i]);
  expect(captions.at(-1)).toContain('The client’s outcome is unknown.');
});

test.each([
  [twoPhaseScene, 'right', 'The decision is on disk, so the coordinator sends “commit”.'],
  [twoPhaseScene, 'forgetful', 'Both voted yes. The coordinator sends “commit” without writing its decision to disk.'],
  [pingScene, 'hasty', 'n2 votes for n1, and announces it before the vote is on disk.'],
  [pingScene, 'right', 'n2’s vote is on disk, so it can safely reply to n1.'],
])('Play explains each event of $0.name ($1) instead of naming its message', (scene, variant, expected) => {
  const { begin, next } = rulesOf(scene);
  const captions = captionsOf(scene, { variant }, (stage, i) => (i === 0 ? begin(stage) : next(stage)));
  expect(captions).toContain(expected);
  expect(captions.join('\n')).not.toMatch(/ gets “|are flushed|has run out/);
});

test.each(['term', 'no-op'])('the Raft tour defines "%s" where it first uses it', (word) => {
  const captions = [raftScene.intro, ...raftScene.tour.flatMap(({ steps }) => steps.map(([caption]) => caption))];
  expect(captions.find((caption) => caption.includes(word))).toContain(`${word}: a `);
});

test('a Paxos caption explains why a proposer drops its own value', () => {
  expect(solutionCaptions(paxosScene, 'adopt')).toContain('A promise reports a vote for red, so p2 must propose it.');
});

test('CASPaxos captions name values and rounds, without ballot notation', () => {
  const captions = solutionCaptions(casPaxosScene, 'collide');
  expect(captions).toContain('n1 reads value 1 from a majority, and proposes value 2.');
  expect(captions.join('\n')).not.toMatch(/\d\.n\d/);
});

test.each([raftScene, paxosScene])('every broken variant of $name has a conclusion', ({ variants }) => {
  expect(variants.filter(({ conclusion }) => conclusion !== undefined)).toEqual(
    variants.filter(({ fault }) => fault !== null),
  );
});
