<script setup lang="ts">
/**
 * A sequence diagram with one lane per node and time running down. Click a row or use the arrow keys to select an
 * event.
 */
import { type Diagram, SEQUENCE_CSS, sequenceShape } from '@dsys/drawing';
import { computed, nextTick, onBeforeUnmount, onMounted, ref, watch } from 'vue';
import Drawing from '../kit/Drawing.ts';

const props = defineProps<{
  nodes: readonly string[];
  colours: readonly number[];
  diagram: Diagram;
  at: number;
  brokenAt?: number | null;
}>();
const emit = defineEmits<{ go: [event: number] }>();

/** Fill the available width. */
const availableWidth = ref(760);
const box = ref<HTMLElement>();
let observer: ResizeObserver | undefined;
onMounted(() => {
  observer = new ResizeObserver(() => (availableWidth.value = box.value?.clientWidth ?? availableWidth.value));
  observer.observe(box.value!);
});
onBeforeUnmount(() => observer?.disconnect());
const drawing = computed(() =>
  sequenceShape(props.diagram, {
    nodes: props.nodes,
    colours: props.colours,
    at: props.at,
    room: availableWidth.value,
    brokenAt: props.brokenAt ?? null,
  }),
);

/** Keep the current event visible without scrolling the page. */
watch(
  () => props.at,
  async (at) => {
    await nextTick();
    const frame = box.value!;
    const row = frame.querySelector(`[data-event="${at}"]`)?.getBoundingClientRect();
    if (row === undefined) return;
    const { top, bottom } = frame.getBoundingClientRect();
    if (row.top < top + row.height) frame.scrollTop -= top + row.height - row.top;
    if (row.bottom > bottom - row.height) frame.scrollTop += row.bottom - bottom + row.height;
  },
);

function onClick({ target }: MouseEvent): void {
  const row = target instanceof Element ? target.closest('[data-event]') : null;
  if (row !== null) emit('go', Number(row.getAttribute('data-event')));
}

function onKey(event: KeyboardEvent): void {
  const by = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  const to = props.at + (by ?? 0);
  if (by === undefined || event.ctrlKey || event.altKey || event.metaKey || to < 0 || to > props.diagram.rows.length)
    return;
  event.preventDefault();
  emit('go', to);
}
</script>

<template>
  <div
    ref="box"
    class="player-sequence"
    tabindex="0"
    role="group"
    aria-label="Space-time diagram"
    @click="onClick"
    @keydown="onKey"
  >
    <Drawing :shape="drawing" :css="SEQUENCE_CSS" />
  </div>
</template>
