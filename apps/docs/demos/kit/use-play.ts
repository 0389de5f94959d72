/**
 * Plays a run: a guided tour if the run is on one, otherwise the recorded events after the displayed step, and then the
 * demo's automatic events.
 */
import { type ComputedRef, computed, onBeforeUnmount, type Ref, ref, shallowRef, watch } from 'vue';
import { followers } from './history.ts';
import { readingMs } from './reading-time.ts';
import type { RunInPage } from './use-run.ts';

/** Minimum time between events at normal speed, for the animation. Playback waits longer if the caption needs it. */
export const TICK_MS = 1_000;

/** How a demo continues without user input. */
export interface Rules<A, S> {
  /** The next automatic event, or null when idle. */
  next(state: S): A | null;
  /** The event that restarts activity when idle, or null if there is none. */
  begin(state: S): A | null;
  /** Whether playback stops at this event. Recorded events play to their end. */
  isStop(before: S, after: S): boolean;
  /** Minimum time between events at normal speed. Default: `TICK_MS`. */
  readonly tickMs?: number;
  /** The text that the page shows for an event. Default: the demo's narration. */
  caption?(before: S, action: A, after: S): string | undefined;
}

/** Events that are animated together, such as the deliveries of one broadcast. */
export interface Move<A> {
  readonly actions: readonly A[];
  /** Duration of the animation before the events take effect, at normal speed. */
  readonly durationMs: number;
}

/** A script that takes precedence over recorded and automatic events while the run follows it. */
export interface Guide<A> {
  /** The next move, or null if the run has left the script or finished it. */
  next(): Move<A> | null;
  perform(move: Move<A>): void;
  /** Undoes the last move. Returns false if the run is not on the script. */
  back(): boolean;
}

export interface Play<A> {
  readonly isPlaying: ComputedRef<boolean>;
  /** The upcoming event during playback, which the picture animates. */
  readonly coming: Readonly<Ref<A | null>>;
  /** All events of the upcoming move. Only a guide has more than one. */
  readonly allUpcoming: ComputedRef<readonly A[]>;
  /** Playback speed as a multiple of normal. A change applies from the next move. */
  readonly speed: Ref<number>;
  /** Duration of the current move at the chosen speed. `DemoFrame` exposes it to CSS as `--beat`. */
  readonly tickMs: Readonly<Ref<number>>;
  /** Whether there is a next event. */
  readonly hasNext: ComputedRef<boolean>;
  toggle(): void;
  /** Performs one move immediately. */
  forward(): void;
  back(): void;
}

export function usePlay<O, A, S>(run: RunInPage<O, A, S>, rules: Rules<A, S>, guide?: Guide<A>): Play<A> {
  const move = shallowRef<Move<A> | null>(null);
  const speed = ref(1);
  const tickMs = ref(rules.tickMs ?? TICK_MS);
  let timer: ReturnType<typeof setTimeout> | undefined;
  /** Playback just stopped automatically, so a press at this moment was meant to pause, not to resume. */
  let isSettling = false;
  /** The history that playback produced. If the current history differs, the user has intervened. */
  let played = run.history.value;
  let captionShownAtMs = 0;
  watch(run.history, () => (captionShownAtMs = performance.now()), { flush: 'sync' });

  /** The time that the reader still needs for the caption. A guide sets its own pace. */
  function remainingReadingMs(): number {
    const action = run.action.value;
    if (action === undefined || guided() !== null) return 0;
    const caption = rules.caption?.(run.before.value, action, run.state.value) ?? run.sentence.value;
    return captionShownAtMs + readingMs(caption) / speed.value - performance.now();
  }

  function recorded(): A | null {
    const { history } = run;
    const step = followers(history.value, history.value.at).at(-1);
    return step === undefined ? null : history.value.steps[step]!.action;
  }
  const single = (action: A | null): Move<A> | null =>
    action === null ? null : { actions: [action], durationMs: rules.tickMs ?? TICK_MS };
  const guided = (): Move<A> | null => guide?.next() ?? null;
  const following = (): Move<A> | null => guided() ?? single(recorded() ?? rules.next(run.state.value));
  const upcoming = computed(() => following() ?? single(rules.begin(run.state.value)));

  function prepare(next: Move<A> | null): void {
    clearTimeout(timer);
    isSettling = false;
    move.value = next;
    played = run.history.value;
    if (next === null) return;
    tickMs.value = Math.max(next.durationMs / speed.value, remainingReadingMs());
    timer = setTimeout(tick, tickMs.value);
  }

  /** Returns whether playback stops after this move. */
  function perform(next: Move<A>): boolean {
    if (guided() !== null) {
      guide!.perform(next);
      return guided() === null;
    }
    const wasRecorded = recorded() !== null;
    const before = run.state.value;
    run.act(next.actions[0]!);
    return wasRecorded ? recorded() === null : rules.isStop(before, run.state.value);
  }

  function tick(): void {
    const next = move.value!;
    move.value = null;
    const isOver = perform(next);
    prepare(isOver || run.errorMessage.value !== '' ? null : following());
    if (move.value !== null) return;
    isSettling = true;
    timer = setTimeout(() => (isSettling = false), TICK_MS / 2);
  }

  watch(run.history, (history) => {
    if (move.value !== null && history !== played) prepare(null);
  });
  watch(run.resetCount, () => {
    prepare(null);
    tickMs.value = rules.tickMs ?? TICK_MS;
  });
  onBeforeUnmount(() => clearTimeout(timer));

  return {
    isPlaying: computed(() => move.value !== null),
    coming: computed(() => move.value?.actions[0] ?? null),
    allUpcoming: computed(() => move.value?.actions ?? []),
    speed,
    tickMs,
    hasNext: computed(() => upcoming.value !== null),
    toggle() {
      if (!isSettling) prepare(move.value === null ? upcoming.value : null);
    },
    forward() {
      const next = upcoming.value;
      prepare(null);
      if (next !== null) perform(next);
    },
    back() {
      if (guide?.back() !== true) run.back();
    },
  };
}
