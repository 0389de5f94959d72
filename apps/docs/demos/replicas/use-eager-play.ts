/** Playback for demos that animate an event after it happens. Play performs the first event without waiting for a beat. */
import { followers } from '../kit/history.ts';
import { type Play, type Rules, usePlay } from '../kit/use-play.ts';
import type { RunInPage } from '../kit/use-run.ts';

export function useEagerPlay<O, A, S>(run: RunInPage<O, A, S>, rules: Rules<A, S>): Play<A> {
  const play = usePlay(run, rules);
  const hasRecorded = (): boolean => followers(run.history.value, run.history.value.at).length > 0;
  function toggle(): void {
    play.toggle();
    if (!play.isPlaying.value) return;
    const [before, wasRecorded] = [run.state.value, hasRecorded()];
    play.forward();
    if (wasRecorded ? hasRecorded() : !rules.isStop(before, run.state.value)) play.toggle();
  }
  return { ...play, toggle };
}
