/** The position in a list of steps, for `StepButtons.vue`. */
import { type ComputedRef, computed, type Ref, ref, watch } from 'vue';
import type { Demo } from '../kit/run.ts';

interface Steps<Step> {
  readonly steps: ComputedRef<readonly Step[]>;
  readonly index: Ref<number>;
  readonly last: ComputedRef<number>;
  readonly current: ComputedRef<Step>;
}

/** Returns to the first step whenever a reactive value that `list` reads has changed. */
export function useSteps<Step>(list: () => readonly Step[]): Steps<Step> {
  const steps = computed(list);
  const index = ref(0);
  watch(steps, () => (index.value = 0), { flush: 'sync' });
  return {
    steps,
    index,
    last: computed(() => steps.value.length - 1),
    current: computed(() => steps.value[index.value]!),
  };
}

interface DemoStep<Action, State> {
  readonly state: State;
  readonly caption: string;
  /** The action that led here. The first step has none. */
  readonly action?: Action;
}

/** Runs a demo from `first` until `next` returns no action, and returns each state with the demo's narration. */
export function stepsOf<Action, State>(
  demo: Pick<Demo<unknown, Action, State>, 'step' | 'narrate'>,
  first: DemoStep<Action, State>,
  next: (state: State, index: number) => Action | null | undefined,
): DemoStep<Action, State>[] {
  const steps = [first];
  for (;;) {
    const before = steps.at(-1)!.state;
    const action = next(before, steps.length - 1);
    if (action === null || action === undefined) return steps;
    const state = demo.step(before, action);
    steps.push({ state, action, caption: demo.narrate(before, action, state) });
  }
}
