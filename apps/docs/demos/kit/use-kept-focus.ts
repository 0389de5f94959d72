import { nextTick, type Ref, type WatchSource, watch } from 'vue';

const GROUPS = 'section, fieldset, details, [role=group]';

/**
 * Keeps the keyboard's place when a change of `source` disables or removes the focused control within `root`. The focus
 * goes to the nearest group around the control, such as a node's card. It does not go to another button, because a
 * second press of the key would then trigger a different action.
 */
export function useKeptFocus(root: Readonly<Ref<HTMLElement | undefined>>, source: WatchSource): void {
  watch(source, async () => {
    const control = document.activeElement;
    if (control === null || !root.value?.contains(control)) return;
    const groups = [...root.value.querySelectorAll<HTMLElement>(GROUPS)].filter((group) => group.contains(control));

    await nextTick();
    const isUsable = control.isConnected && !control.matches(':disabled');
    const hasMovedOn = document.activeElement !== control && document.activeElement !== document.body;
    if (isUsable || hasMovedOn) return;

    const group = groups.findLast((each) => each.isConnected && !each.matches(':disabled')) ?? root.value;
    if (!group?.hasAttribute('tabindex')) group?.setAttribute('tabindex', '-1');
    group?.focus({ preventScroll: true });
  });
}
