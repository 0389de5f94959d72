/** The position in a recorded transfer. `@dsys/raft` is large, so the first step loads it. */
import { computed, ref, shallowReactive, watch } from 'vue';
import { captionOf, FIRST_FRAME, type Frame, STORIES, type Stop } from './story.ts';

export function useTransfer() {
  const stop = ref<Stop>('after commit');
  const step = ref(0);
  /** The position among the frames of the current step. */
  const tick = ref(0);
  const recordings = shallowReactive(new Map<Stop, readonly Frame[]>());
  const failure = ref('');

  watch(stop, () => (step.value = 0), { flush: 'sync' });
  watch(step, () => (tick.value = 0), { flush: 'sync' });
  watch([stop, step], async ([chosen]) => {
    if (recordings.has(chosen)) return;
    recordings.set(chosen, []);
    try {
      const { recordTransfer } = await import('./recording.ts');
      recordings.set(chosen, await recordTransfer(chosen));
    } catch (error) {
      failure.value = `The shards could not be started (${String(error)}). Reload the page to try again.`;
    }
  });

  /** The frames of the current step. There are none until the recording is complete. */
  const frames = computed(() =>
    (recordings.get(stop.value) ?? []).filter(({ steps }) => steps.length === step.value + 1),
  );
  const frame = computed(() => frames.value[tick.value] ?? FIRST_FRAME);
  const caption = computed(() => {
    if (step.value === 0 || frames.value.length > 0) return captionOf(frame.value);
    return failure.value || 'Starting the shards …';
  });
  const lastStep = computed(() => STORIES[stop.value].length - 1);
  return { stop, step, lastStep, tick, frames, frame, caption };
}
