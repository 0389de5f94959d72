/** A scene's run and playback, wired as `WorldPlayer.vue` does, without a page. */
import { onTestFinished, vi } from 'vitest';
import { createRenderer, shallowRef } from 'vue';
import { usePlay } from '../demos/kit/use-play.ts';
import { useRun } from '../demos/kit/use-run.ts';
import { rulesOf } from '../demos/player/rules.ts';
import { demoOf } from '../demos/player/scene.ts';
import { useTour } from '../demos/player/use-tour.ts';

/** A renderer that draws nothing. Server rendering would not cache computed values, and so replay the run on every read. */
const { createApp } = createRenderer({ createComment: () => ({}), insert() {} });

export function playerOf(scene) {
  return mounted(() => {
    const run = useRun(shallowRef(demoOf(scene)));
    const tour = useTour(scene, run);
    return { run, tour, play: usePlay(run, rulesOf(scene), tour) };
  });
}

/** Calls `wire` in a component, and returns its result. */
export function mounted(wire) {
  vi.stubGlobal('location', { hash: '', pathname: '/', search: '' });
  vi.stubGlobal('addEventListener', () => {});
  vi.stubGlobal('window', { history: { replaceState() {} } });
  onTestFinished(() => void vi.unstubAllGlobals());
  const player = {};
  const setup = () => {
    Object.assign(player, wire());
    return () => null;
  };
  createApp({ setup }).mount({});
  return player;
}
