import { onBeforeUnmount, onMounted, type Ref, ref } from 'vue';

/** The size of an element in pixels, or 0 until it is mounted. */
export function useSize(element: Readonly<Ref<HTMLElement | undefined>>): Record<'width' | 'height', Ref<number>> {
  const [width, height] = [ref(0), ref(0)];
  let observer: ResizeObserver | undefined;
  onMounted(() => {
    const target = element.value;
    if (target === undefined) return;
    observer = new ResizeObserver(() => {
      width.value = target.offsetWidth;
      height.value = target.offsetHeight;
    });
    observer.observe(target);
  });
  onBeforeUnmount(() => observer?.disconnect());
  return { width, height };
}
