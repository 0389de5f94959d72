/** Tracks whether a run follows its scene's tour, and guides Play along it. */
import type { ProtocolTypes } from '@dsys/core';
import { type ComputedRef, computed, ref, shallowRef, watch } from 'vue';
import { type History, line, pathTo, START } from '../kit/history.ts';
import type { Guide } from '../kit/use-play.ts';
import type { RunInPage } from '../kit/use-run.ts';
import type { Scene, SceneOptions, Stage } from './scene.ts';
import { movesOf } from './tour.ts';

export interface Tour extends Guide<string> {
  /** Whether the run is on the tour and has not reached its end. */
  readonly isRunning: ComputedRef<boolean>;
  /** The current chapter, or null if the run has left the tour. */
  readonly chapter: ComputedRef<number | null>;
  readonly caption: ComputedRef<string | undefined>;
  /** `Step 3 of 22`. */
  readonly position: ComputedRef<string | undefined>;
  /** Shows the first step of this chapter. */
  goTo(chapter: number): void;
}

export function useTour<V extends ProtocolTypes>(
  scene: Scene<V>,
  run: RunInPage<SceneOptions, string, Stage<V>>,
): Tour {
  const moves = movesOf(scene);
  const script = moves.flatMap(({ actions }) => actions);
  /** The history's steps after the tour last moved. While they are unchanged, the tour outranks newer branches. */
  const chosen = shallowRef<History<string>['steps'] | null>(null);
  /** Whether the reader added the latest step. The run is then the reader's, even if the tour has the same step. */
  const isByHand = ref(false);
  watch(
    () => run.history.value.steps,
    (steps, before) => {
      isByHand.value = steps.length === before.length + 1 && before.at(-1) === steps.at(-2);
    },
    { flush: 'sync' },
  );

  /** The number of moves done, or null if the run has left the tour or is in the middle of a move. */
  const done = computed(() => {
    const history = run.history.value;
    if (isByHand.value || moves.length === 0 || run.options.value.variant !== scene.variants[0]!.id) return null;
    const path = pathTo(history);
    // The steps ahead count too, so that a loaded solution plays instead of the tour.
    const compared = history.steps === chosen.value ? path : line(history).slice(0, script.length);
    if (compared.some((step, i) => history.steps[step]!.action !== script[i])) return null;
    const count = moves.findIndex(({ events }) => events === path.length) + 1;
    return count > 0 || path.length === 0 ? count : null;
  });
  const last = computed(() => (done.value === null ? undefined : moves[done.value - 1]));
  const next = () => (done.value === null ? null : (moves[done.value] ?? null));

  function perform({ actions }: { readonly actions: readonly string[] }): void {
    for (const action of actions) run.act(action);
    chosen.value = run.history.value.steps;
    isByHand.value = false;
  }

  return {
    next,
    perform,
    back() {
      if (last.value === undefined) return false;
      run.goTo(pathTo(run.history.value).at(-last.value.actions.length - 1) ?? START);
      return true;
    },
    goTo(chapter) {
      run.goTo(START);
      perform({ actions: script.slice(0, moves.find((move) => move.chapter === chapter)!.events) });
    },
    isRunning: computed(() => next() !== null),
    chapter: computed(() => (done.value === null ? null : (last.value?.chapter ?? 0))),
    caption: computed(() => last.value?.caption),
    position: computed(() => {
      if (done.value === null) return undefined;
      return last.value === undefined ? 'The start' : `Step ${last.value.step} of ${moves.at(-1)!.step}`;
    }),
  };
}
