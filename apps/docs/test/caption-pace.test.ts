/** Presses Play in the demos on a fake clock, and measures how fast their captions change. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { shallowRef } from 'vue';
import { usePlay } from '../demos/kit/use-play.ts';
import { useRun } from '../demos/kit/use-run.ts';
import { readAct } from '../demos/player/acts.ts';
import { captionOf } from '../demos/player/captions.ts';
import { useEagerPlay } from '../demos/replicas/use-eager-play.ts';
import { mounted, playerOf } from './player-page.ts';

const MAX_WORDS_PER_MINUTE = 240;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function expectReadable(play, caption) {
  const intro = caption();
  const shown = [];
  const look = () => {
    if (caption() !== (shown.at(-1)?.text ?? intro)) shown.push({ text: caption(), atMs: Date.now() });
  };
  play.toggle();
  for (look(); play.isPlaying.value; look()) vi.advanceTimersToNextTimer();
  expect(shown.length).toBeGreaterThan(1);
  for (const [i, { text, atMs }] of shown.slice(0, -1).entries()) {
    const words = text.match(/\S*\w\S*/g).length;
    expect((words * 60_000) / (shown[i + 1].atMs - atMs), text).toBeLessThanOrEqual(MAX_WORDS_PER_MINUTE);
  }
}

async function checkDemo(name) {
  const module = await import(`../demos/${name}/demo.ts`);
  const use = name === 'cap' || name === 'quorum' ? useEagerPlay : usePlay;
  const { run, play } = mounted(() => {
    const run = useRun(shallowRef(module[`${name}Demo`]));
    return { run, play: use(run, module.rules) };
  });
  expectReadable(play, () => run.sentence.value);
}

async function checkScene(folder, name) {
  const scene = (await import(`../demos/${folder}/scene.ts`))[name];
  const { run, play, tour } = playerOf(scene);
  const { before, action, state } = run;
  expectReadable(
    play,
    () => tour.caption.value ?? (action.value && captionOf(scene, before.value, readAct(action.value), state.value)),
  );
}

const TITLE = `the captions of %s run at ${MAX_WORDS_PER_MINUTE} words per minute at most`;

test.each(['flp', 'generals', 'cascade'])(TITLE, checkDemo);
test.each(['pacelc', 'pbft', 'cap', 'quorum'])(TITLE, { tags: 'extended' }, checkDemo);
test.each([
  ['explore', 'twoPhaseScene'],
  ['protocol', 'pingScene'],
  ['raft', 'raftScene'],
  ['paxos', 'paxosScene'],
  ['multi-paxos', 'multiPaxosScene'],
  ['caspaxos', 'casPaxosScene'],
])(TITLE, checkScene);
