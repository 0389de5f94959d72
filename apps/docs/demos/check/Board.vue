<script setup lang="ts">
/**
 * The time line, to be drawn on. A bar is moved by its middle and stretched by its ends; on a free lane a new one is
 * drawn. A bar that is being dragged is a trial, judged as it moves; letting go makes it an event of the run.
 */
import { layOut, placeAt, TIME_LINE_CSS, type TimeLine, timeLineShape } from '@dsys/drawing';
import { computed, onBeforeUnmount, onMounted, ref } from 'vue';
import Drawing from '../kit/Drawing.ts';
import { type Drawn, MAX_TIME } from './operation.ts';
import { revealRefused } from './reveal.ts';

const props = defineProps<{ timeLine: TimeLine; drawn: readonly Drawn[]; selected: number | null }>();
const emit = defineEmits<{
  select: [id: number | null];
  /** To be shown and judged; may be refused. */
  try: [change: Drawn];
  commit: [];
  add: [place: Pick<Drawn, 'client' | 'start' | 'end'>];
  remove: [id: number];
  edit: [];
}>();

const box = ref<HTMLElement>();
const availableWidth = ref(900);
let observer: ResizeObserver | undefined;
onMounted(() => {
  observer = new ResizeObserver(() => (availableWidth.value = box.value?.clientWidth ?? availableWidth.value));
  observer.observe(box.value!);
});
onBeforeUnmount(() => {
  observer?.disconnect();
  settle();
});

/** While one drags, the picture must not change its scale under the pointer. */
const frozen = ref<{ horizon: number; lanes: readonly string[] } | null>(null);
const shown = computed(() =>
  frozen.value === null
    ? props.timeLine
    : {
        ...props.timeLine,
        ...(frozen.value.lanes.length > props.timeLine.lanes.length && { lanes: frozen.value.lanes }),
        horizon: frozen.value.horizon,
      },
);
const layout = computed(() => layOut(shown.value, availableWidth.value));
const drawing = computed(() =>
  timeLineShape(shown.value, layout.value, {
    isLive: true,
    selected: props.selected === null ? null : String(props.selected),
  }),
);

interface Drag {
  readonly mode: 'move' | 'start' | 'end' | 'draw';
  readonly original: Drawn | null;
  readonly from: { readonly time: number; readonly lane: number };
  hasMoved: boolean;
}
let drag: Drag | null = null;
/** The bar that is being drawn on a free lane. */
const sketch = ref<{ client: number; start: number; end: number } | null>(null);

const operationAt = (target: EventTarget | null): Drawn | undefined => {
  const bar = target instanceof Element ? target.closest('[data-bar]')?.getAttribute('data-bar') : null;
  return props.drawn.find(({ id }) => String(id) === bar);
};

function placeOf(event: PointerEvent): { time: number; lane: number } {
  const corner = box.value!.querySelector('svg')!.getBoundingClientRect();
  return placeAt(layout.value, event.clientX - corner.left, event.clientY - corner.top);
}

function onDown(event: PointerEvent): void {
  if (event.button !== 0) return;
  settle();
  const original = operationAt(event.target) ?? null;
  const edge = event.target instanceof Element ? event.target.getAttribute('data-edge') : null;
  const from = placeOf(event);
  if (original === null && (from.lane < 0 || from.lane >= props.timeLine.lanes.length)) return;
  drag = {
    mode: original === null ? 'draw' : edge === 'start' || edge === 'end' ? edge : 'move',
    original,
    from,
    hasMoved: false,
  };
  if (original !== null || event.pointerType === 'mouse') box.value!.setPointerCapture(event.pointerId);
  if (original !== null) emit('select', original.id);
}

const bounded = (time: number): number => Math.max(0, Math.min(MAX_TIME, Math.round(time)));

function onMove(event: PointerEvent): void {
  if (drag === null) return;
  const { time, lane } = placeOf(event);
  const { original, from, mode } = drag;
  if (mode === 'draw') {
    if (event.pointerType !== 'mouse') return;
    const [start, end] = [from.time, time].sort((a, b) => a - b) as [number, number];
    if (end - start < 0.6 && !drag.hasMoved) return;
    drag.hasMoved = true;
    sketch.value = {
      client: Math.floor(from.lane),
      start: bounded(start),
      end: Math.max(bounded(start) + 1, bounded(end)),
    };
    return;
  }
  const by = Math.round(time - from.time);
  const up = mode === 'move' ? Math.floor(lane) - Math.floor(from.lane) : 0;
  if (by === 0 && up === 0 && !drag.hasMoved) return;
  if (!drag.hasMoved) frozen.value = { horizon: props.timeLine.horizon, lanes: props.timeLine.lanes };
  drag.hasMoved = true;
  emit('try', shifted(original!, mode, by, up));
}

function shifted(original: Drawn, mode: 'move' | 'start' | 'end', by: number, up: number): Drawn {
  const { start, end } = original;
  const max = frozen.value?.horizon ?? props.timeLine.horizon;
  if (mode === 'start') return { ...original, start: Math.max(0, Math.min(end - 1, start + by)) };
  if (mode === 'end') return { ...original, end: Math.max(start + 1, Math.min(max, end + by)) };
  const kept = Math.max(-start, Math.min(Math.max(max, end) - end, by));
  const client = Math.max(0, Math.min(shown.value.lanes.length - 1, original.client + up));
  return { ...original, start: start + kept, end: end + kept, client };
}

function onUp(event: PointerEvent): void {
  if (drag === null) return;
  const { mode, hasMoved, original, from } = drag;
  drag = null;
  frozen.value = null;
  if (mode !== 'draw') {
    if (hasMoved) emit('commit');
    else focusOn(original!.id);
    return;
  }
  const place = sketch.value;
  sketch.value = null;
  if (place !== null) emit('add', place);
  else if (event.pointerType !== 'mouse')
    emit('add', { client: Math.floor(from.lane), start: bounded(from.time), end: bounded(from.time) + 3 });
  else emit('select', null);
}

function onCancel(): void {
  drag = null;
  frozen.value = null;
  sketch.value = null;
  emit('commit');
}

const focusOn = (id: number): void =>
  box.value?.querySelector<SVGElement>(`[data-bar="${id}"]`)?.focus({ preventScroll: true });

/** Arrow keys: a row of presses is one event of the run. */
let timer: ReturnType<typeof setTimeout> | undefined;
function settle(): void {
  if (timer === undefined) return;
  clearTimeout(timer);
  timer = undefined;
  emit('commit');
}

function onKey(event: KeyboardEvent): void {
  const operation = operationAt(event.target);
  if (operation === undefined || event.altKey || event.metaKey) return;
  const change = changeBy(event, operation);
  if (change !== null) {
    emit('try', change);
    clearTimeout(timer);
    timer = setTimeout(settle, 800);
  } else if (event.key === 'Enter' || event.key === ' ') {
    settle();
    emit('select', operation.id);
    emit('edit');
  } else if (event.key === 'Delete' || event.key === 'Backspace') {
    settle();
    emit('remove', operation.id);
  } else return;
  event.preventDefault();
}

function changeBy({ key, shiftKey, ctrlKey }: KeyboardEvent, operation: Drawn): Drawn | null {
  const by = key === 'ArrowLeft' ? -1 : key === 'ArrowRight' ? 1 : 0;
  const up = key === 'ArrowUp' ? -1 : key === 'ArrowDown' ? 1 : 0;
  if (by !== 0) return shifted(operation, shiftKey ? 'end' : ctrlKey ? 'start' : 'move', by, 0);
  return up === 0 || shiftKey || ctrlKey ? null : shifted(operation, 'move', 0, up);
}

function onFocus(event: FocusEvent): void {
  const operation = operationAt(event.target);
  if (operation !== undefined && operation.id !== props.selected && drag === null) emit('select', operation.id);
}

const sketched = computed(() => {
  if (sketch.value === null) return null;
  const { left, unit } = layout.value;
  const { client, start, end } = sketch.value;
  return { left: `${left + start * unit}px`, width: `${(end - start) * unit}px`, top: `${8 + client * 54 + 24}px` };
});

defineExpose({ focusOn, settle, reveal: () => revealRefused(box.value!) });
</script>

<template>
  <div
    ref="box"
    class="check-board"
    role="group"
    aria-label="Operations on a time line"
    @pointerdown="onDown"
    @pointermove="onMove"
    @pointerup="onUp"
    @pointercancel="onCancel"
    @keydown="onKey"
    @focusin="onFocus"
    @focusout="settle"
  >
    <Drawing :shape="drawing" :css="TIME_LINE_CSS" />
    <div v-if="sketched" class="check-sketch" :style="sketched" />
  </div>
</template>
