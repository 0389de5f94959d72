/**
 * Plays a run at one event per second: first the recorded events after the displayed step, then the demo's automatic
 * events.
 */
import { type ComputedRef, computed, onBeforeUnmount, type Ref, shallowRef, watch } from 'vue';
import { followers } from './history.js';
import type { RunInPage } from './use-run.js';

/** Milliseconds between events, which leaves time for the animation and for reading the narration. */
export const BEAT_MS = 1_000;

/** How a demo continues without user input. */
export interface Rules<A, S> {
  /** The next automatic event, or null when idle. */
  next(state: S): A | null;
  /** The event that restarts activity when idle, or null if there is none. */
  begin(state: S): A | null;
  /** Whether playback stops at this event. Recorded events play to their end. */
  isStop(before: S, after: S): boolean;
}

export interface Play<A> {
  readonly isPlaying: ComputedRef<boolean>;
  /** The upcoming event during playback, which the picture animates. */
  readonly coming: Readonly<Ref<A | null>>;
  /** Whether there is a next event. */
  readonly canGoOn: ComputedRef<boolean>;
  toggle(): void;
  /** Performs one event immediately. */
  forward(): void;
}

export function usePlay<O, A, S>(run: RunInPage<O, A, S>, rules: Rules<A, S>): Play<A> {
  const coming = shallowRef<A | null>(null);
  let timer: ReturnType<typeof setTimeout> | undefined;
  /** Playback just stopped automatically, so a press at this moment was meant to pause, not to resume. */
  let isSettling = false;
  /** The history that playback produced. If the current history differs, the user has intervened. */
  let played = run.history.value;

  function recorded(): A | null {
    const { history } = run;
    const step = followers(history.value, history.value.at).at(-1);
    return step === undefined ? null : history.value.steps[step]!.action;
  }
  const following = (): A | null => recorded() ?? rules.next(run.state.value);
  const upcoming = computed(() => following() ?? rules.begin(run.state.value));

  function prepare(action: A | null): void {
    clearTimeout(timer);
    isSettling = false;
    coming.value = action;
    played = run.history.value;
    if (action !== null) timer = setTimeout(beat, BEAT_MS);
  }

  function beat(): void {
    const wasRecorded = recorded() !== null;
    const before = run.state.value;
    played = run.history.value;
    const action = coming.value!;
    coming.value = null;
    run.act(action);
    const isOver = wasRecorded ? recorded() === null : rules.isStop(before, run.state.value);
    prepare(isOver || run.complaint.value !== '' ? null : following());
    if (coming.value !== null) return;
    isSettling = true;
    timer = setTimeout(() => (isSettling = false), BEAT_MS / 2);
  }

  watch(run.history, (history) => {
    if (coming.value !== null && history !== played) prepare(null);
  });
  onBeforeUnmount(() => clearTimeout(timer));

  return {
    isPlaying: computed(() => coming.value !== null),
    coming,
    canGoOn: computed(() => upcoming.value !== null),
    toggle() {
      if (!isSettling) prepare(coming.value === null ? upcoming.value : null);
    },
    forward() {
      const next = upcoming.value;
      prepare(null);
      if (next !== null) run.act(next);
    },
  };
}
