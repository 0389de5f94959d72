/** Something that the user has selected in a demo's picture, such as a node or a message. */
import { type ShallowRef, shallowRef, watch } from 'vue';
import type { RunInPage } from './use-run.ts';

/** The selected ID, or null. The selection ends on Reset, and when `exists` no longer finds its subject. */
export function useSelection<Id, O, A, S>(
  run: RunInPage<O, A, S>,
  exists: (id: Id, state: S) => boolean,
): ShallowRef<Id | null> {
  const selected: ShallowRef<Id | null> = shallowRef(null);
  watch(run.state, (state) => {
    if (selected.value !== null && !exists(selected.value, state)) selected.value = null;
  });
  watch(run.resetCount, () => (selected.value = null));
  return selected;
}
