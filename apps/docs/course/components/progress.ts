/** The exercises that the reader has solved, and the lab's stages that have passed. */
import { computed, onMounted, ref, type WritableComputedRef } from 'vue';
import { load, save } from '../../runner/storage.ts';

export const labStage = (stage: number): string => `lab-${stage}`;

/** Counts changes, because the storage is not reactive. */
const version = ref(0);

/** Whether a task is solved. It is false until the component is mounted, as in the prerendered page. */
export function useSolved(task: string): WritableComputedRef<boolean> {
  const isMounted = ref(false);
  onMounted(() => (isMounted.value = true));
  return computed({
    get() {
      void version.value;
      return isMounted.value && load(`solved:${task}`) !== null;
    },
    set(isSolved) {
      save(`solved:${task}`, isSolved ? 'yes' : null);
      version.value++;
    },
  });
}
